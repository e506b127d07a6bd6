import { EnquiryService } from '../../src/gen/millpool/v1/parts_pb';
import { midMonthClock } from '../support/cluster';
import { addShop, BUYER, CONTACT, drawing, OPERATOR, region, seedRules, trackedOrder } from '../support/jobs';
import { seedOverrun } from '../support/learning';
import { audit, expect, row, test, visit } from '../support/screens';
import { id, openAs, order, step, tokenOf, upload } from '../support/seed';
import { button } from '../support/shop';

test('an enquiry', async ({ page, start }) => {
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  await seedRules(cluster);
  const planner = await tokenOf(cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'mill'));
  const [buyer, { name, buffer }] = [await tokenOf(cluster, BUYER), drawing('A')];
  const details = { ...CONTACT, part: 'ZX-105', drawings: [await upload(cluster, buyer, name, buffer)] };
  const asked = { order: order({ ...trackedOrder(), details, route: [] }), plantIds: ['jialing'] };
  const { enquiry } = await cluster.client(EnquiryService, buyer).openEnquiry({ requestId: id(), ...asked });
  await cluster.client(EnquiryService, planner).answerEnquiry({
    requestId: id(),
    enquiryId: enquiry!.id,
    plantId: 'jialing',
    route: [step('mill')],
    oneOffFen: 18_000n,
    text: '需要软爪',
  });

  await openAs(page, cluster, BUYER, '/purchases');
  await audit(page, 'enquiries', 'buyer /purchases', row(page, 'ZX-105'));
  await row(page, 'ZX-105').locator('.order-link').click();
  await audit(page, 'enquiry', 'buyer /purchases/:id', button(page, 'Choose'));
  await button(page, 'Choose').click();
  await dialog.getByRole('button', { name: 'Book for' }).click();
  await expect(region(page, 'Summary')).toBeVisible();
  await visit(page, '/purchases/new?view=library');
  await audit(page, 'parts', 'buyer /purchases/:id', region(page, 'ZX-105'));
  await button(page, 'Edit').click();
  await dialog.getByLabel('Time per piece').fill('12');
  await audit(page, 'part-edit', 'buyer /purchases/:id', 'Edit the part');
  await button(page, 'Save').click();
  await expect(region(page, 'ZX-105')).toContainText('12 min');

  const own = { order: order({ details: { note: '按图加工' }, route: [] }), plantIds: ['jialing'] };
  const opened = await cluster
    .client(EnquiryService, await tokenOf(cluster, OPERATOR))
    .openEnquiry({ requestId: id(), ...own });
  await openAs(page, cluster, OPERATOR, `/enquiries/${opened.enquiry!.id}`);
  await audit(page, 'enquiry-operator', 'operator /enquiries/:id', '按图加工');
});

test('learned times', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  const { costlier } = await seedOverrun(cluster);
  await openAs(page, cluster, BUYER, '/times');
  await audit(page, 'times', 'buyer /times', '50% longer');
  await openAs(page, cluster, costlier, '/reports?tab=lost');
  await audit(
    page,
    'lost-hours',
    'plant /reports',
    page.getByRole('group', { name: 'Lost on price' }).filter({ hasText: '2 h' }),
  );
  await openAs(page, cluster, OPERATOR, '/insights?tab=promises');
  await audit(page, 'promises', 'operator /insights', '1 / 1');
});
