import { answerEnquiry } from '../support/answering';
import { seedEnquiry } from '../support/enquiry';
import { PLANNER, region } from '../support/jobs';
import { audit, test, visit } from '../support/screens';
import { openAs } from '../support/seed';

test('a plant’s answer', async ({ page, start }) => {
  const cluster = await start();
  const [enquiryId] = await seedEnquiry(cluster);
  await openAs(page, cluster, PLANNER, `/enquiries/${enquiryId}`);
  await region(page, '轴套').getByLabel('Time per piece').fill('9');
  await page.getByLabel('Heat treatment per piece').fill('2');
  await region(page, '挡圈').getByText('Other blank').click();
  await audit(page, 'answer-form', 'plant /enquiries/:id', 'at your rates');

  await answerEnquiry(page);
  await audit(page, 'answer-sent', 'plant /enquiries/:id', 'Holds until');
  await visit(page, '/enquiries');
  await audit(page, 'past-enquiries', 'plant /work', 'Answered');
});
