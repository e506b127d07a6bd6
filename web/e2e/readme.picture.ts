/** Takes the README's picture: the pool's plan in a running millpool-demo. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BIN } from './support/cluster';
import { picture } from './support/picture';
import { visit } from './support/screens';
import { expect, test } from './support/test';

const WAIT_MS = 240_000;
const START_LINK = /http:\S+demo=start/;

test('the demo’s plan', async ({ page }) => {
  test.setTimeout(3 * WAIT_MS);
  const folder = mkdtempSync(join(tmpdir(), 'millpool-picture-'));
  const demo = spawn(join(BIN, 'millpool-demo'), ['--data', join(folder, 'demo')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(demo, 'exit');
  let output = '';
  demo.stdout.on('data', (text) => (output += text));

  try {
    await expect.poll(() => output, { timeout: WAIT_MS }).toMatch(START_LINK);
    await page.goto(START_LINK.exec(output)![0]);
    await expect(page.getByRole('button', { name: 'Operator', pressed: true })).toBeVisible();

    await visit(page, '/plan?view=table');
    await expect(page.getByRole('cell', { name: 'Running' }).first()).toBeVisible({ timeout: WAIT_MS });
    await page.getByText('Chart', { exact: true }).click();
    await expect(page.getByRole('application')).toHaveAttribute('data-drawn', /^[1-9]/);
    await picture('plan', page.locator('.page'), 1280, 860);
  } finally {
    demo.kill('SIGINT');
    await ended;
    rmSync(folder, { recursive: true, force: true });
  }
});
