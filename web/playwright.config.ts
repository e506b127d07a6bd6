import { defineConfig } from '@playwright/test';
import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { STEP_MS, TEST_MS } from './e2e/support/patience';

/** Without an installed browser, Playwright tries its own. */
function findBrowser(): string | undefined {
  const script = join(import.meta.dirname, '../deploy/find-browser');
  const { status, stdout } = spawnSync(script, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
  return status === 0 ? stdout.trim() : process.env.CHROMIUM;
}

// A tag in the title divides the specs, so each of their tests is in exactly one tier.
const SPECS = { testDir: 'e2e', testMatch: '*.spec.ts' };
const FIRST_TAG = /@first\b/;
const MAIN_TAG = /@main\b/;

export default defineConfig({
  timeout: TEST_MS,
  expect: { timeout: STEP_MS },
  workers: Math.min(availableParallelism(), 4),
  forbidOnly: true,
  reporter: 'list',
  projects: [
    { name: 'first', ...SPECS, grep: FIRST_TAG },
    { name: 'main', ...SPECS, grep: MAIN_TAG },
    { name: 'rest', ...SPECS, grepInvert: [FIRST_TAG, MAIN_TAG] },
    { name: 'screens', testDir: 'e2e/screens', testMatch: '*.audit.ts', fullyParallel: true },
    { name: 'bench', testDir: 'e2e', testMatch: '*.bench.ts', workers: 1 },
    { name: 'readme', testDir: 'e2e', testMatch: 'readme.picture.ts' },
  ],
  use: {
    actionTimeout: STEP_MS,
    locale: 'en-GB',
    timezoneId: 'Asia/Shanghai',
    viewport: { width: 1360, height: 860 },
    screenshot: 'only-on-failure',
    launchOptions: {
      executablePath: findBrowser(),
      args: ['--disable-gpu', '--disable-quic'],
    },
  },
});
