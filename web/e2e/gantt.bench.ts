/** The operator's Gantt chart on a large pool, whose size GANTT_BARS and GANTT_MACHINES set, and a full planning board. */

import type { Page } from '@playwright/test';
import { Role } from '../src/gen/millpool/v1/admin_pb';
import { Cluster } from './support/cluster';
import { ownOrder, ownWork, PLANNER, plantId } from './support/own';
import { addPerson, addPlant, book, inDays, openAs, order, tokenOf } from './support/seed';
import { expect, test } from './support/test';

const CLASSES = ['lathe', 'mill', 'five-axis', 'grinder', 'cmm'];
const [OPERATIONS, PLANT_SIZE, RUNS, FRAMES] = [8, 10, 5, 180];
const bookings = Math.ceil(Number(process.env.GANTT_BARS ?? 10_000) / OPERATIONS);
const plants = Math.ceil(Number(process.env.GANTT_MACHINES ?? 300) / PLANT_SIZE);
const [bars, machines] = [bookings * OPERATIONS, plants * PLANT_SIZE];

async function seed(cluster: Cluster) {
  for (let plant = 1; plant <= plants; plant++) {
    await addPlant(cluster, `plant-${plant}`, `Plant ${plant}`, [...CLASSES, ...CLASSES]);
  }
  await addPerson(cluster, 'operator', Role.OPERATOR);
  await addPerson(cluster, 'buyer', Role.BUYER, 'buyer');
  const token = await tokenOf(cluster, 'buyer');
  for (let k = 0; k < bookings; k++) {
    const route = Array.from({ length: OPERATIONS }, (_, step) => ({
      ...order().route![0],
      className: CLASSES[(k + step) % CLASSES.length],
      runSPerPiece: 180 + 60 * ((7 * k + 3 * step) % 11),
    }));
    // The due dates rise with the load, so that the work spreads over all machines.
    const dueS = inDays(2 + (0.15 * k * OPERATIONS) / machines);
    await book(cluster, token, { reference: `PO-${k}`, details: { part: `减速箱盖 ${k}` }, route, dueS });
  }
}

/** Records the time from the start of the navigation to the end of the first frame that has bars. */
function recordOpening() {
  const observer = new MutationObserver(() => {
    if (!Number(document.querySelector('canvas')?.dataset.drawn)) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => (document.body.dataset.openedMs = `${performance.now()}`)));
  });
  observer.observe(document, { subtree: true, attributeFilter: ['data-drawn'] });
}

async function openingMs(page: Page): Promise<number> {
  return Math.round(Number(await page.locator('body[data-opened-ms]').getAttribute('data-opened-ms')));
}

/** Pans back and forth with one wheel event per frame, and counts the frames in which the chart moved. */
async function framesPerSecond(page: Page): Promise<string> {
  const { moved, seconds } = await page.getByRole('application').evaluate(async (canvas, frames) => {
    const began = performance.now();
    let moved = 0;
    for (let frame = 0; frame < frames; frame++) {
      const [before, delta] = [canvas.dataset.start, Math.floor(frame / 5) % 2 ? -2 : 2];
      canvas.dispatchEvent(new WheelEvent('wheel', { deltaX: delta, deltaY: 4 * delta, cancelable: true }));
      await new Promise(requestAnimationFrame);
      if (canvas.dataset.start !== before) moved++;
    }
    return { moved, seconds: (performance.now() - began) / 1000 };
  }, FRAMES);
  expect(moved).toBe(FRAMES);
  return (moved / seconds).toFixed(1);
}

test(`the Gantt chart with ${machines} machines and ${bars} bars`, async ({ page }) => {
  test.setTimeout(30 * 60_000);
  const cluster = await Cluster.start({ optimiseForMs: 0 });
  try {
    await seed(cluster);
    await page.addInitScript(recordOpening);
    await openAs(page, cluster, 'operator', '/plan');
    const cold = await openingMs(page);
    const warm: number[] = [];
    for (let run = 0; run < RUNS; run++) {
      await page.goto(`${cluster.url}/plan`);
      warm.push(await openingMs(page));
    }
    warm.sort((a, b) => a - b);
    console.log(`Navigation to drawn chart, empty cache: ${cold} ms`);
    console.log(`Navigation to drawn chart, cached app: median ${warm[RUNS >> 1]} ms (${warm.join(', ')})`);

    const chart = page.getByRole('application');
    await expect(chart).toHaveAccessibleName(new RegExp(`Machines: ${machines}\\. Operations: ${bars}\\.`));
    const inView = await chart.getAttribute('data-drawn');
    console.log(`Panning at the default zoom, ${inView} bars in view: ${await framesPerSecond(page)} frames/s`);
    await page.getByRole('button', { name: 'Fit all' }).click();
    await expect(chart).toHaveAttribute('data-drawn', `${bars}`);
    console.log(`Panning with all ${bars} bars in view: ${await framesPerSecond(page)} frames/s`);
  } finally {
    await cluster.stop();
  }
});

test('the planning board with 50 machines and 5,000 bars', async ({ page }) => {
  const cluster = await Cluster.start({ optimiseForMs: 0 });
  try {
    await addPlant(cluster, plantId, 'Plant', Array(50).fill('mill'));
    await addPerson(cluster, PLANNER, Role.MEMBER, plantId);
    const orders = Array.from({ length: 1000 }, (_, k) =>
      ownOrder(`MO-${k}`, Array(5).fill(`MILL ${(k % 50) + 1}`), 1.5, 9),
    );
    await (await ownWork(cluster)).change({ orders });
    await page.addInitScript(recordOpening);
    await openAs(page, cluster, PLANNER, '/planning');
    console.log(`Navigation to drawn board, empty cache: ${await openingMs(page)} ms`);
    const chart = page.getByRole('application');
    await expect(chart).toHaveAccessibleName(/Steps: 5000\./);
    // The whole period is in view at first, which leaves no room to pan.
    for (const name of ['Zoom in', 'Fit all']) {
      await page.getByRole('button', { name }).click();
      const rate = await framesPerSecond(page);
      console.log(`Panning with ${await chart.getAttribute('data-drawn')} bars in view: ${rate} frames/s`);
    }
  } finally {
    await cluster.stop();
  }
});
