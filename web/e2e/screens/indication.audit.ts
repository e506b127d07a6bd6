import { BillingService } from '../../src/gen/millpool/v1/billing_pb';
import { BookingService } from '../../src/gen/millpool/v1/booking_pb';
import { EnquiryService } from '../../src/gen/millpool/v1/parts_pb';
import { fillContact, make, seedMill } from '../support/basket';
import { choose, unfold } from '../support/buyer';
import { BUYER, OPERATOR, PLANNER } from '../support/jobs';
import { plate } from '../support/models';
import { bookButton, fill } from '../support/purchase';
import { audit, expect, row, test } from '../support/screens';
import { id, openAs, order, step, tokenOf, upload } from '../support/seed';

const HOUSING = plate('壳体.step', 96, 96, 96);

test('an indication, and a time far below it', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new');
  await page.getByLabel('Drop drawings').setInputFiles(HOUSING);
  await fill(page, { Material: '6061', Quantity: '10' });
  await audit(page, 'indication', 'buyer /purchases/:id', '¥69–280 each, ¥690–2,800 for 10');

  await page.getByLabel('Cut from solid').uncheck();
  await expect(page.getByText('No price indication: the blank is not solid')).toBeVisible();

  await unfold(page, 'Blank');
  await page.getByLabel('Time per piece').fill('0.1');
  await audit(page, 'short-time', 'buyer /purchases/:id', 'takes roughly 41 min');
  await expect(page.getByRole('article')).toContainText('If your times are right');
  await expect(page.getByText('confidence')).toHaveCount(0);
  await choose(page);
  await expect(page.getByRole('dialog')).toContainText('the plant reviews the job');
  await fillContact(page);
  await bookButton(page).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);

  await openAs(page, cluster, PLANNER, '/jobs/b000001');
  await audit(page, 'short-time-review', 'plant /jobs/:id', 'the whole route has 6 s a piece');
});

test('the accuracy of indications', async ({ page, start }) => {
  const cluster = await start();
  await seedMill(cluster);
  const buyer = await tokenOf(cluster, BUYER);
  const plant = await tokenOf(cluster, PLANNER);
  const drawings = [await upload(cluster, buyer, HOUSING.name, HOUSING.buffer)];
  const asked = order({ quantity: 10, size: { xMm: 100, yMm: 100, zMm: 100 }, massG: 2700n, details: { drawings } });

  const enquiries = cluster.client(EnquiryService, buyer);
  const enquiryId = (await enquiries.openEnquiry({ requestId: id(), order: asked })).enquiry!.id;
  const answer = { requestId: id(), enquiryId, plantId: 'jialing', route: [step('mill', 1800)], fenPerPiece: 9200n };
  await cluster.client(EnquiryService, plant).answerEnquiry(answer);

  const [answered] = (await enquiries.getEnquiry({ enquiryId })).enquiry!.plants;
  const { booking } = await cluster.client(BookingService, buyer).book({ requestId: id(), order: answered.order });
  const bookingId = booking!.id;
  await make(cluster, bookingId, 10);
  await cluster
    .client(BillingService, plant)
    .correctUsage({ requestId: id(), bookingId, runS: 21_000n, reason: 'log' });

  await openAs(page, cluster, OPERATOR, '/insights?tab=times');
  await page.getByText('Latest parts').click();
  await expect(row(page, bookingId).getByRole('cell')).toHaveText([
    bookingId,
    '¥1,380.00',
    '¥920.00',
    '40.5',
    '30',
    '35',
  ]);
  await audit(page, 'indication-accuracy', 'operator /insights', '1 of 1. Median error 1.5×');
});
