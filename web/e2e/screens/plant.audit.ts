import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { CapacityService } from '../../src/gen/millpool/v1/capacity_pb';
import { RemoteService } from '../../src/gen/millpool/v1/remote_pb';
import { startFaultyAgent } from '../support/agent';
import { drag, pointAt } from '../support/board';
import type { Cluster } from '../support/cluster';
import { photo } from '../support/files';
import { answer } from '../support/import';
import { BUYER, CONTACT, insist, PLANNER, region } from '../support/jobs';
import { drawingPdf } from '../support/pdf';
import { fillSite } from '../support/profile';
import { audit, expect, invalid, openTab, row, test, visit } from '../support/screens';
import {
  addPerson,
  addPlant,
  book,
  id,
  inDays,
  openAs,
  report,
  seedAlliance,
  step,
  tokenOf,
  upload,
} from '../support/seed';
import { button, chinaTime, chooseCsv, confirm, nextWeek, stayInOneWeek } from '../support/shop';

test('a new plant and its machine list', async ({ page, start }) => {
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  await cluster.client(CapacityService).putMember({ requestId: id(), member: { id: 'jialing', name: '嘉陵精密' } });
  await addPerson(cluster, PLANNER, Role.MEMBER, 'jialing');
  await openAs(page, cluster, PLANNER, '/work');
  await page.getByLabel('Plant name').fill('沙坪坝一厂');
  await fillSite(page, '沙坪坝');
  await audit(page, 'first-run', 'plant /work', 'Enter two numbers');
  await page.getByLabel('Position').fill('106.45, 29.6');
  await button(page, 'Create plant').click();
  await audit(page, 'setup-machines', 'plant /work', 'Which machines do you lend?');
  await visit(page, '/machines');

  const [header, mill] = ['设备编号,设备名称,设备类型,行程,单价', 'FX_01,一号立加,加工中心,800x500x500,120'];
  const lathe = 'CK_02,二号数车,数控车床,Φ320x750,90';
  await button(page, 'Import from Excel').click();
  await chooseCsv(page, [header, mill, 'CK_02,二号数车,数控车床,很大,面议']);
  await audit(page, 'import-errors', 'plant /machines', dialog.getByRole('table', { name: 'Problems' }));
  await chooseCsv(page, [header, mill, lathe]);
  await confirm(page, 'Import');
  await audit(page, 'setup-shifts', 'plant /machines', 'Start lending');
  await button(page, 'Import from Excel').click();
  await chooseCsv(page, [header, mill.replace(',120', ',135'), lathe]);
  await audit(page, 'import-preview', 'plant /machines', row(page, /Updated.*一号立加/));
  await chooseCsv(page, [`${header},班次`, 'BN-1,1号机,甲类,800x500x500,135,周一至周五 8:00-17:00']);
  await answer(page, '甲类', /^grinder$/i);
  await audit(page, 'import-machine-questions', 'plant /machines', 'Confirm and preview');

  await visit(page, '/calendar?tab=shifts');
  await button(page.getByRole('tabpanel'), 'Set shifts').click();
  await audit(page, 'shifts-dialog', 'plant /calendar', dialog.getByLabel('Ends'));
});

test('machines and plants', async ({ page, start }) => {
  const [cluster, dialog] = [await start({ insecureDev: true }), page.getByRole('dialog')];
  await seedAlliance(cluster);
  await openAs(page, cluster, PLANNER, '/machines');
  await button(page, 'Add a machine').click();
  await dialog.getByLabel('Machine name').fill('外圆磨');
  await dialog.getByLabel('Machine number').fill('jialing-mill-1');
  for (const label of [/Travel X/, /Travel Y/, /Travel Z/, /^Rate/]) await dialog.getByLabel(label).fill('200');
  await dialog.getByLabel('Machine class').fill('grinder');
  await page.getByTitle('Grinder', { exact: true }).click();
  await button(dialog, 'Save').click();
  await audit(page, 'machine-form', 'plant /machines', invalid(page, 'Machine number'));
  await confirm(page, 'Cancel');
  const agent = await startFaultyAgent(cluster, 'jialing');
  try {
    await audit(page, 'machines', 'plant /machines', region(page, 'Agent').getByRole('alert').getByText('MILL 1'));
  } finally {
    agent.kill('SIGKILL');
  }

  await visit(page, '/plants');
  await button(page, 'Add a plant').click();
  await dialog.getByLabel('Plant name').fill('璧山分厂');
  await dialog.getByLabel('Position').fill('106.23, 29.59');
  await dialog.getByLabel('Review above an amount').check();
  await audit(page, 'plant-dialog', 'plant /plants', dialog);
  await confirm(page, 'Save as draft');
  await audit(page, 'plants', 'plant /plants', '璧山分厂 (draft)');
  await visit(page, '/work');
  await audit(page, 'plant-draft', 'plant /work', 'Incomplete plants');
});

/** One plant with one machine of each class. Returns the buyer's token. */
async function seedPlant(cluster: Cluster): Promise<string> {
  await addPlant(cluster, 'jialing', '嘉陵精密', ['mill', 'lathe', 'grinder']);
  await addPerson(cluster, PLANNER, Role.MEMBER, 'jialing');
  await addPerson(cluster, BUYER, Role.BUYER, 'yubei', '渝北机器人');
  return tokenOf(cluster, BUYER);
}

test('the calendar', async ({ page, start }) => {
  await stayInOneWeek();
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  const releaseS = chinaTime(nextWeek(3), '09:00');
  await book(cluster, await seedPlant(cluster), { reference: 'PO-法兰', quantity: 100, releaseS, dueS: inDays(20) });
  await openAs(page, cluster, PLANNER, '/calendar');
  await button(page, 'Next week').click();
  await expect(page.getByRole('link', { name: /operation 1 · Wed .* 09:00/ })).toBeVisible();
  await drag(page, await pointAt(page, 'MILL 1', 48 + 8.5), await pointAt(page, 'MILL 1', 48 + 19.5));
  await dialog.getByLabel('Reason').fill('主轴保养');
  await audit(page, 'block-dialog', 'plant /calendar', dialog.getByRole('list', { name: 'Displaced work' }));
  await confirm(page, 'Block and reschedule');
  await audit(page, 'board', 'plant /calendar', page.getByRole('button', { name: /^Blocked · 主轴保养/ }));
  await openTab(page, 'Offers');
  await audit(page, 'offers', 'plant /calendar', row(page, 'Every day 00:00–24:00'));

  await openTab(page, 'Shifts');
  await button(page, 'Import from Excel').click();
  await chooseCsv(page, [
    '类型,名称,星期,时段,日期,结束日期,按星期',
    '班次,白班,周一至周五,0:00-24:00,,,',
    `放假,设备检修,,,${nextWeek(1)},,`,
    `补班,调休,,,${nextWeek(7)},,周一`,
  ]);
  await confirm(page, 'Import');
  await audit(page, 'shifts', 'plant /calendar', row(page, 'Works as Mon'));
});

test('the shop floor', async ({ page, start }) => {
  const [cluster, dialog] = [await start(), page.getByRole('dialog')];
  const token = await seedPlant(cluster);
  const drawings = [
    await upload(cluster, token, '照片.png', await photo(page)),
    await upload(cluster, token, '法兰盘.pdf', drawingPdf()),
    await upload(cluster, token, '法兰盘.step', Buffer.from('ISO-10303-21;\nEND-ISO-10303-21;\n')),
  ];
  const first = await book(cluster, token, {
    reference: 'PO-2027-011 法兰盘',
    details: { ...CONTACT, drawings, note: '锐边倒钝\n单件包装' },
    route: [
      { ...step('mill'), outsideStep: '热处理', waitS: 86_400 },
      { ...step('lathe'), toleranceUm: 20 },
    ],
  });
  const second = await book(cluster, token, { reference: 'PO-2027-012 电机座', route: [step('mill', 1800)] });
  await book(cluster, token, { reference: 'PO-2027-015 端盖', quantity: 120 });
  await openAs(page, cluster, PLANNER, `/jobs/${first.id}`);
  await expect(page.getByRole('img', { name: /法兰盘\.pdf, page 1/ })).toHaveAttribute('aria-busy', 'false');
  await audit(page, 'job', 'plant /jobs/:id', page.getByRole('img', { name: '照片.png' }));

  for (const { id: bookingId } of [first, second])
    await report(cluster, 'jialing-mill-1', { case: 'started', value: { bookingId } });
  await report(cluster, 'jialing-mill-1', { case: 'progress', value: { bookingId: second.id, piecesGood: 8 } });
  await cluster.client(RemoteService, token).openSession({ requestId: id(), bookingId: second.id });
  await visit(page, '/work');
  await expect(page.getByRole('alert')).toContainText('MILL 1');
  await audit(page, 'work', 'plant /work', 'Paused, 0 of 20 made');
  const task = region(page, 'MILL 1').getByRole('listitem').filter({ hasText: '电机座' });
  await button(task, 'Finish').click();
  await button(dialog, 'Scrapped pieces: one more').click();
  await audit(page, 'finish-dialog', 'plant /work', 'Only 19 of 20 pieces are good.');
  await insist(dialog);
  await confirm(page, 'Finish 1 short');

  const { id: bookingId } = await book(cluster, token, { reference: 'PO-支架', route: [step('grinder')] });
  await report(cluster, 'jialing-grinder-3', { case: 'started', value: { bookingId } });
  await visit(page, '/reports');
  await audit(
    page,
    'reports',
    'plant /reports',
    page.getByRole('img', { name: 'Efficiency by machine' }).locator('canvas'),
  );

  await visit(page, '/work');
  const grinder = region(page, 'GRINDER 3');
  await button(grinder, 'Scrap').click();
  await dialog.getByLabel('Scrapped pieces', { exact: true }).fill('20');
  await button(dialog, 'Broken tool').click();
  await confirm(page, 'Scrap and redo');
  await button(grinder, 'Machine down').click();
  await button(dialog, 'Spindle fault').click();
  await button(dialog, 'In 4 h').click();
  await audit(page, 'down-dialog', 'plant /work', grinder.getByText('Redo'));
});
