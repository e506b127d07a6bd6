import { Action } from '../../src/gen/millpool/v1/fulfilment_pb';
import { BUYER, OPERATOR, PLANNER, region, seedRules, trackedOrder } from '../support/jobs';
import { bookSupplied } from '../support/profile';
import { audit, test, visit } from '../support/screens';
import { addPlant, book, openAs } from '../support/seed';
import { button, confirm } from '../support/shop';

test('a plant’s prices and page', async ({ page, start }) => {
  const [cluster, dialog, materials] = [await start(), page.getByRole('dialog'), region(page, 'Material')];
  await seedRules(cluster);
  await bookSupplied(cluster);
  await openAs(page, cluster, PLANNER, '/plants/jialing/prices');
  await button(materials, 'Edit').click();
  await dialog.getByLabel('Per piece').fill('1.5');
  await audit(page, 'price-dialog', 'plant /plants/:plantId/prices', 'The buyer pays ¥550.00');
  await confirm(page, 'Save');
  await button(materials, 'Paste from Excel').click();
  await dialog.getByLabel('Rows').fill('6061\t28\t3\n黄铜\t面议');
  await audit(page, 'price-paste', 'plant /plants/:plantId/prices', 'Row 2');
  await dialog.getByLabel('Rows').fill('6061\t28\t3');
  await confirm(page, 'Save');
  await audit(page, 'price-list', 'plant /plants/:plantId/prices', '¥28.00/kg');
  await button(region(page, 'Delivery'), 'Remove').click();
  await audit(page, 'price-removal', 'plant /plants/:plantId/prices', dialog);
  await confirm(page, 'Cancel');
  await visit(page, '/plants/jialing');
  await audit(page, 'plant-preview', 'plant /plants/:plantId', 'too few jobs');

  // A real record takes many finished jobs, so one is added to the response.
  await page.route('**/GetPlantProfile', async (route) => {
    const json = await (await route.fetch()).json();
    json.profile.record = { jobs: 48, jobsOnTime: 46, pieces: '2150', piecesRejected: '9', jobsGivenBack: 1 };
    json.profile.certificates = ['ISO 9001', 'IATF 16949'];
    await route.fulfill({ json });
  });
  await openAs(page, cluster, OPERATOR, '/plants/jialing');
  await audit(page, 'plant-record', 'operator /plants/:plantId', '95.8%');
});

test('supplies, unread messages and missing addresses', async ({ page, start }) => {
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  await seedRules(cluster);
  const { bookingId, buyer, plant, perform } = await bookSupplied(cluster, '热处理');
  for (const text of ['请附材质证明', '两端倒角 C1']) await perform(buyer, Action.MESSAGE, { text });
  await openAs(page, cluster, PLANNER);
  await button(page, 'Accept').click();
  await audit(page, 'supplied-review', 'plant /work', dialog.getByText('80 kg in all'));
  await confirm(page, 'Accept');
  await audit(page, 'supplied-work', 'plant /work', button(page, 'Start'));
  await button(page, 'Reply').click();
  await audit(page, 'reply', 'plant /work', dialog.getByText('请附材质证明'));
  await confirm(page, 'Cancel');
  await visit(page, `/jobs/${bookingId}`);
  await audit(page, 'supplied-sheet', 'plant /jobs/:id', 'This plant provides it');

  await perform(plant, Action.MESSAGE, { text: '材质证明随货附上' });
  await addPlant(cluster, 'beibei', '北碚机械', ['mill']);
  await book(cluster, buyer, trackedOrder());
  await openAs(page, cluster, BUYER);
  await audit(page, 'buyer-unread', 'buyer /todo', 'Message from');
  await page.getByRole('listitem', { name: 'Send material' }).getByRole('link', { name: 'Delivery note' }).click();
  await audit(page, 'note-without-address', 'shell /delivery-notes/:booking/:id', page.getByRole('article'));
  await openAs(page, cluster, OPERATOR, '/todo');
  await audit(page, 'incomplete-plants', 'operator /todo', 'Missing: address');
});
