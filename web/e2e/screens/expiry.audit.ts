import { AccountingService } from '../../src/gen/millpool/v1/accounting_pb';
import { AccountKind } from '../../src/gen/millpool/v1/billing_pb';
import { answerEnquiry, ASKED_FOR } from '../support/answering';
import { seedMill } from '../support/basket';
import { midMonthClock } from '../support/cluster';
import { pdf } from '../support/files';
import { addShop, BUYER, PLANNER, region, todo } from '../support/jobs';
import { askPlants, bookButton, fill, openDetails, orderLinks } from '../support/purchase';
import { audit, expect, row, test } from '../support/screens';
import { id, openAs } from '../support/seed';
import { button, confirm } from '../support/shop';

const DAY_S = 86_400;

test('an answer expires, is renewed and booked, and the order is late', async ({ page, newPage, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  const plant = await newPage();
  const part = region(page, '压板');
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await page.getByLabel('Drop drawings').setInputFiles(pdf('压板.pdf'));
  await fill(part, { Material: '6061', Quantity: '20' });
  await page.getByLabel('With material').check();
  await page.getByLabel('With delivery').check();
  await askPlants(page, 1);
  await openAs(plant, cluster, PLANNER);
  await answerEnquiry(plant, { piecePrice: 25 });

  await test.step('the buyer is told, and asks again', async () => {
    await cluster.skipAhead(8 * DAY_S);
    await openAs(page, cluster, BUYER, '/purchases');
    await expect(row(page, '压板')).toContainText('Price expired');
    await (await todo(page, 'Answers have expired')).getByRole('link').click();
    await audit(page, 'answer-expired', 'buyer /purchases/:id', 'The last answer expired on');
    await button(part, 'Ask 嘉陵精密 again').click();
    await expect(part).toContainText('Waiting for plants');
  });

  await test.step('the plant starts from its last answer, and is warned until it has a VAT rate', async () => {
    await plant.evaluate(() => sessionStorage.clear());
    await openAs(plant, cluster, PLANNER);
    await (await todo(plant, 'Answer an enquiry')).getByRole('link').click();
    await expect(plant.getByLabel('Price of a delivery')).toHaveValue(ASKED_FOR['Price of a delivery']);
    await expect(region(plant, '压板')).toContainText('¥740.00 in all · ¥654.87 net of VAT');
    await audit(plant, 'answer-again', 'plant /enquiries/:id', 'has set no VAT rate');

    const profile = { account: { kind: AccountKind.MEMBER, id: 'jialing' }, legalName: '嘉陵精密', vatBp: 1300 };
    await cluster.client(AccountingService).putBillingProfile({ requestId: id(), profile });
    await expect(plant.getByText('has set no VAT rate')).toHaveCount(0);
    await button(plant, 'Send the answer').click();
    await audit(plant, 'answer-renewed', 'plant /enquiries/:id', 'Delivery: ¥60.00');
  });

  await test.step('asking another plant keeps that answer in view', async () => {
    await addShop(cluster, 'beibei', '北碚机械', 'mill');
    await openDetails(part);
    await button(part, 'Ask more plants').click();
    await confirm(page, 'Send the enquiry');
    await expect(part).toContainText(/北碚机械.*Answers by/);
    await expect(part.getByRole('radiogroup', { name: 'Answers' })).toContainText(/嘉陵精密.*¥800\.00/);
  });

  await button(page, 'Review and book').click();
  await bookButton(page).click();
  await expect(orderLinks(page)).toBeVisible();
  await cluster.skipAhead(8 * DAY_S);
  await openAs(page, cluster, BUYER, '/purchases');
  await audit(page, 'purchase-late', 'buyer /purchases', row(page, /\d days late/));
});
