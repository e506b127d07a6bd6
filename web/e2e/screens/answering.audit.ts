import { addStep, answerEnquiry, showMore } from '../support/answering';
import { seedEnquiry } from '../support/enquiry';
import { addShop, PLANNER, region } from '../support/jobs';
import { audit, test, visit } from '../support/screens';
import { openAs } from '../support/seed';
import { button } from '../support/shop';

test('a plant’s answer', async ({ page, start }) => {
  const cluster = await start();
  const [enquiryId] = await seedEnquiry(cluster, [{ className: 'lathe' }]);
  await addShop(cluster, 'beibei', '北碚机械', 'mill');
  await openAs(page, cluster, PLANNER, `/enquiries/${enquiryId}`);
  await audit(page, 'answer-form', 'plant /enquiries/:id', 'rough guess');

  await addStep(page, 'Mill', region(page, '轴套'));
  await region(page, '轴套').getByLabel('Material per piece').fill('5');
  await page.getByLabel('Heat treatment per piece').fill('2');
  await showMore(region(page, '挡圈'));
  await page.getByText('Other terms').click();
  await button(region(page, '销轴'), 'Ask the buyer').click();
  await page.getByLabel('Ask the buyer').fill('两端倒角多大？');
  await button(page, 'Send').click();
  await audit(page, 'answer-details', 'plant /enquiries/:id', page.getByRole('list', { name: 'Messages' }));

  await answerEnquiry(page, { piecePrice: 25 });
  await audit(page, 'answer-sent', 'plant /enquiries/:id', 'Holds until');
  await visit(page, '/work?stage=enquiries');
  await audit(page, 'past-enquiries', 'plant /work', 'Answered');

  await openAs(page, cluster, 'planner@beibei.example', `/enquiries/${enquiryId}`);
  await page.getByLabel('Price of a delivery').fill('60');
  await audit(page, 'answer-rest', 'plant /enquiries/:id', 'Your share');
});
