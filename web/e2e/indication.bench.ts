/** From dropping ten public models to their price indications. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { seedMill } from './support/basket';
import { BUYER } from './support/jobs';
import { fill, parts } from './support/purchase';
import { expect, test } from './support/screens';
import { openAs } from './support/seed';
import { button } from './support/shop';

const MODELS = 10;
const TARGET_MS = 5000;
const DATA = process.env.MILLPOOL_DATA ?? '';

function robotParts() {
  const folder = join(DATA, 'estimates');
  const names = readdirSync(folder).filter((name) => name.startsWith('roboto-'));

  return names.sort().map((name) => ({
    name: name.replace('.gz', ''),
    mimeType: 'application/octet-stream',
    buffer: gunzipSync(readFileSync(join(folder, name))),
  }));
}

test('ten models get their indications', async ({ page, start }) => {
  test.skip(!DATA, 'needs public data: make bench-web DATA=DIR');
  const files = robotParts().slice(0, MODELS);
  const cluster = await start();
  await seedMill(cluster, ['mill', 'lathe']);
  await openAs(page, cluster, BUYER, '/purchases/new');

  // The page's own clock leaves out the time that the test needs to hand it the files.
  await page.evaluate(() => addEventListener('change', () => performance.mark('drop'), { capture: true, once: true }));
  await page.getByLabel('Drop drawings').setInputFiles(files);
  await expect(parts(page)).toHaveCount(MODELS);
  await fill(parts(page).first(), { Material: '6061', Quantity: '20' });
  await button(page, 'Use for the parts that are still empty').click();
  await page.waitForFunction((count) => document.querySelectorAll('.indication strong').length === count, MODELS);
  const tookMs = await page.evaluate(() => performance.measure('indications', 'drop').duration);

  const megabytes = files.reduce((sum, file) => sum + file.buffer.length, 0) / 1e6;
  console.log(`Indications for ${MODELS} models of ${megabytes.toFixed(1)} MB in all: ${Math.round(tookMs)} ms`);
  expect(tookMs).toBeLessThan(TARGET_MS);
});
