import { midMonthClock } from '../support/cluster';
import { BUYER, PLANNER, region } from '../support/jobs';
import { bookFastest, quoteLongJob, seedDayShift } from '../support/overtime';
import { audit, test } from '../support/screens';
import { openAs } from '../support/seed';
import { button, confirm } from '../support/shop';

test('overtime', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  await seedDayShift(cluster);
  await openAs(page, cluster, PLANNER, '/calendar?tab=offers');
  await button(page, 'Offer overtime').click();
  await button(page, 'Choose all machines').click();
  await audit(page, 'overtime-dialog', 'plant /calendar', '¥180.00');
  await confirm(page, 'Offer overtime');
  await audit(page, 'overtime-offers', 'plant /calendar', '50% more');

  await openAs(page, cluster, BUYER, '/purchases/new');
  await quoteLongJob(page);
  await audit(page, 'overtime-quote', 'buyer /purchases/:id', 'With overtime');
  await bookFastest(page, 'PO-2703 支架');
  await audit(page, 'overtime-order', 'buyer /orders/:id', region(page, 'Overtime'));

  await openAs(page, cluster, PLANNER, '/work');
  await audit(page, 'overtime-work', 'plant /work', region(page, 'Overtime to staff'));
});
