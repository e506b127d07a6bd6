import { defineConfig } from '@playwright/test';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { delimiter, join } from 'node:path';

// The headless shell comes first because it opens a page without building a browser window around it.
const onPath = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'].flatMap((name) =>
  (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name)),
);

export default defineConfig({
  timeout: 180_000,
  expect: { timeout: 20_000 },
  workers: Math.min(availableParallelism(), 4),
  forbidOnly: true,
  reporter: 'list',
  projects: [
    { name: 'e2e', testDir: 'e2e', testMatch: '*.spec.ts' },
    { name: 'screens', testDir: 'e2e/screens', testMatch: '*.audit.ts', fullyParallel: true },
    { name: 'bench', testDir: 'e2e', testMatch: '*.bench.ts', workers: 1 },
  ],
  use: {
    actionTimeout: 20_000,
    locale: 'en-GB',
    timezoneId: 'Asia/Shanghai',
    viewport: { width: 1360, height: 860 },
    screenshot: 'only-on-failure',
    launchOptions: {
      executablePath: process.env.CHROMIUM ?? onPath.find((path) => existsSync(path)),
      args: ['--disable-gpu', '--disable-quic'],
    },
  },
});
