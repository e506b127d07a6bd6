import { BookingService } from '../src/gen/millpool/v1/booking_pb';
import { choose } from './support/buyer';
import { Cluster } from './support/cluster';
import { sample } from './support/files';
import { book, openAs, seedAlliance, tokenOf } from './support/seed';
import { expect, test } from './support/test';

let cluster: Cluster;

test.beforeAll(async () => {
  cluster = await Cluster.start();
  await seedAlliance(cluster);
});
test.afterAll(() => cluster.stop());

const file = (name: string, text: string) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });

test('a model and a program fill in the order, and the plant sees the model', async ({ page, request }) => {
  const [main, subprogram] = sample('mill.nc').split('O2001');
  await openAs(page, cluster, 'buyer@yubei.example', '/purchases/new');
  const drop = page.getByLabel('Drop drawings');
  await drop.setInputFiles([file('套筒.step', sample('tube.step')), file('O1001', main)]);
  await expect(page.getByLabel('Diameter')).toHaveValue('44');
  await expect(page.getByText('Line 11: The subprogram or macro O2001 is missing')).toBeVisible();
  await page.getByLabel('Attach files').setInputFiles(file('cut.stp', sample('tube.step').slice(0, 900)));
  await expect(page.getByRole('group', { name: 'cut.stp' })).toContainText('damaged or cut off');
  await expect(page.getByLabel('Time per piece')).toHaveValue('');

  await drop.setInputFiles(file('O2001.txt', subprogram));
  await expect(page.getByLabel('Time per piece')).toHaveValue('3.05');
  await expect(page.getByText('Times from an NC program')).toBeVisible();
  await page.getByLabel('Allowance per side').fill('3');
  await expect(page.getByLabel('Length', { exact: true })).toHaveValue('66');
  await page.getByLabel('Material', { exact: true }).fill('6061');
  await page.getByLabel('Quantity').fill('20');
  await expect(page.getByLabel('Mass each')).toHaveValue('0.296');
  await choose(page);
  await page.getByLabel('Phone or email').fill('023-6800 0000');
  await page.getByLabel('Delivery address').fill('渝北区');
  await page.getByRole('button', { name: 'Book for' }).click();
  await expect(page).toHaveURL(/orders\//);

  const token = await tokenOf(cluster, 'buyer@yubei.example');
  const [{ id, order }] = (await cluster.client(BookingService, token).listBookings({})).bookings;
  expect(order).toMatchObject({
    route: [{ axesMin: 3 }],
    options: { programs: [{ name: 'O1001', travel: { xMm: 100, yMm: 40 } }] },
  });
  expect(order!.details!.drawings).toHaveLength(4);
  await expect(book(cluster, token, { options: { programs: [{ travel: { xMm: 9000 } }] } })).rejects.toThrow(/travel/);

  const { sha256, name, bytes } = order!.details!.drawings.find((drawing) => drawing.name === '套筒.step')!;
  const headers = { authorization: `Bearer ${await tokenOf(cluster, 'buyer@nanan.example')}` };
  const data = { drawings: [{ sha256, name, bytes: Number(bytes) }] };
  expect((await request.post(`${cluster.url}/inspections`, { headers, data })).status()).toBe(404);
  expect((await request.get(`${cluster.url}/inspections/${id}/${sha256}`, { headers })).status()).toBe(404);

  await openAs(page, cluster, 'planner@jialing.example', `/jobs/${id}`);
  await expect(page.getByRole('img', { name: '3D view of 套筒.step' }).locator('canvas')).toBeVisible();
  await expect(page.getByText('Φ40 × 60 mm')).toBeVisible();
});

test('the buyer settles a doubtful unit and control', async ({ page }) => {
  await openAs(page, cluster, 'buyer@yubei.example', '/purchases/new');
  await page
    .getByLabel('Drop drawings')
    .setInputFiles([
      file('pin.nc', 'T0101\nG21 G99 G97 S1000 M3\nG0 X12000 Z1000\nG1 Z-15000 F0.1\nG4 P60\nM30\n'),
      file('pin.stp.gz', 'PK'),
    ]);
  const [programs, time] = [page.getByRole('group', { name: 'NC programs' }), page.getByLabel('Time per piece')];
  await expect(page.getByText('This file is compressed')).toBeVisible();
  await expect(programs).toContainText('may be micrometres');
  await expect(time).toHaveValue('');

  await programs.getByRole('combobox', { name: 'Coordinates in' }).selectOption('um');
  await expect(page.getByText('pin.nc needs 16 mm of travel')).toBeVisible();
  await expect(programs).toContainText('read as seconds');
  await expect(time).toHaveValue('1.85');

  await programs.getByRole('combobox', { name: 'Control' }).selectOption('fanuc');
  await expect(time).toHaveValue('0.8');
  await expect(programs).not.toContainText('read as seconds');
});
