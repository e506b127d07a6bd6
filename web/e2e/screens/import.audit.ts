import { Role } from '../../src/gen/millpool/v1/admin_pb';
import { csv, orderSheet, pdf } from '../support/files';
import { answer, drop, FIRST_EXPORT, quoteAndBook, showAsPlanning, workOrders } from '../support/import';
import { BUYER } from '../support/jobs';
import { audit, expect, row, test } from '../support/screens';
import { addPerson, addPlant, openAs, seedAlliance } from '../support/seed';
import { button, nextWeek } from '../support/shop';

test('an order list’s problems, questions and quotes', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new?view=table');
  await drop(page, orderSheet('很多'));
  await audit(page, 'import-problems', 'buyer /purchases/:id', row(page, 'row 2 · column B'));
  await drop(page, orderSheet('60'));
  await page.getByRole('checkbox', { name: 'PO-13' }).uncheck();
  await showAsPlanning(page);
  await button(page, 'Quote selected (3)').click();
  await audit(page, 'import-progress', 'buyer /purchases/:id', page.locator('[role=progressbar][aria-valuenow="40"]'));
  await page.unrouteAll({ behavior: 'wait' });
  await audit(page, 'import-promises', 'buyer /purchases/:id', row(page, 'No member lends'));

  await page.goto(`${cluster.url}/purchases/new?view=table`);
  await drop(
    page,
    csv(
      'SO-1.csv',
      '订单号,数量,毛坯尺寸（mm）,单重（kg）,交期,工序名称,准备时间（分钟）,单件工时（分钟）',
      'SO-1,30,Φ40x90,1,+20d,粗车外圆,45,10',
      'SO-1,30,Φ40x90,1,+20d,二号线,15,2',
    ),
  );
  await answer(page, '二号线', /^mill$/i);
  await page.getByRole('textbox', { name: 'material' }).fill('40Cr');
  await audit(page, 'import-questions', 'buyer /purchases/:id', 'Confirm and preview');
  await button(page, 'Confirm and preview').click();
  await button(page, 'Change the mapping').click();
  await audit(page, 'import-mapping', 'buyer /purchases/:id', page.getByRole('group', { name: '单件工时' }));
});

test('an order list that is imported again', async ({ page, start }) => {
  const cluster = await start();
  await seedAlliance(cluster);
  const due = nextWeek(21);
  const orders = (...lines: string[]) =>
    csv(
      '订单.csv',
      '订单号,图号,数量,材料,毛坯尺寸（mm）,单重（kg）,交期',
      ...lines.map((line) => `${line},45钢,80x60x30,1,${due}`),
    );
  const routings = csv(
    '工艺.csv',
    '图号,工序名称,准备时间（分钟）,单件工时（分钟）',
    'FL-10,数控车床,20,6',
    'FL-10,加工中心,30,4',
    'ZJ-20,加工中心,10,3',
  );
  await openAs(page, cluster, BUYER, '/purchases/new?view=table');
  await drop(
    page,
    orders('SO-1,FL-10,10', 'SO-2,FL-10,20', 'SO-3,ZJ-20,30', 'SO-4,ZJ-20,40'),
    pdf('FL-10.pdf'),
    pdf('XX-99.pdf'),
  );
  await page.getByLabel('Add a table').setInputFiles(routings);
  await expect(page.getByText('match no order: 1')).toBeVisible();
  await quoteAndBook(page, 4);
  await button(page, 'Back').click();
  await drop(page, orders('SO-5,ZJ-20,50', 'SO-2,FL-10,20', 'SO-1,FL-10,15', 'SO-3,ZJ-20,30'), pdf('ZJ-20.pdf'));
  await audit(page, 'import-again', 'buyer /purchases/:id', 'Preview changes (2)');
  await page.getByRole('radio', { name: 'Missing' }).check();
  await button(page, 'Preview changes (2)').click();
  await audit(
    page,
    'import-amend',
    'buyer /purchases/:id',
    page.getByRole('button', { name: 'Amend (2)', disabled: false }),
  );
});

test('a plant’s own export', async ({ page, start }) => {
  const cluster = await start();
  await addPlant(cluster, 'banan', '巴南机械', ['cmm']);
  await addPerson(cluster, 'planner@banan.example', Role.MEMBER, 'banan');
  await openAs(page, cluster, 'planner@banan.example', '/planning/import');
  await drop(page, workOrders(...FIRST_EXPORT));
  await audit(page, 'own-import-questions', 'plant /planning/import', 'Confirm and preview');
  await answer(page, 'no longer listed', 'Finished');
  await button(page, 'Confirm and preview').click();
  await audit(page, 'own-import-preview', 'plant /planning/import', 'Load against capacity');
});
