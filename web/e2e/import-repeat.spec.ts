/** A table with a part that a plant has priced. */

import { listPrices, seedMill } from './support/basket';
import { midMonthClock } from './support/cluster';
import { plantSide, seedPurchase } from './support/enquiry';
import { csv } from './support/files';
import { drop } from './support/import';
import { BUYER, region } from './support/jobs';
import { bookButton, orderLinks } from './support/purchase';
import { expect, test, visit } from './support/screens';
import { openAs } from './support/seed';
import { button } from './support/shop';

test('a table repeats a priced part at its last price, under the table’s number', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedMill(cluster);
  await listPrices(cluster);
  const path = await seedPurchase(cluster, ['压板'], ['jialing']);
  await (await plantSide(cluster, 'jialing')).answer();

  await openAs(page, cluster, BUYER, path);
  await button(page, 'Review and book').click();
  await bookButton(page).click();
  await expect(orderLinks(page)).toHaveCount(1);

  await visit(page, '/purchases/new?view=table');
  await drop(page, csv('复购.csv', '订单号,图号,数量,交期', 'PO-2702,压板,22,+30d'));
  await expect(page.getByRole('row', { name: 'PO-2702' })).toContainText('Repeat');
  await expect(page.getByRole('button', { name: 'Quote selected' })).toHaveCount(0);
  await button(page, 'Add repeats to the purchase (1)').click();

  // ¥25.00 for the machining, and 0.8 kg at ¥30.
  await expect(region(page, '压板')).toContainText('Unit price ¥49.00Amount ¥1,078.00');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Purchase PO-2702');
});
