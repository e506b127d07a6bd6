import { listPrices, seedMill } from './support/basket';
import { csv } from './support/files';
import { answer, drop, quoteAndBook } from './support/import';
import { BUYER } from './support/jobs';
import { expect, test } from './support/screens';
import { openAs } from './support/seed';
import { button, nextWeek } from './support/shop';

const DUE = nextWeek(21);

const orders = (handover: string) =>
  csv(
    '订单.csv',
    '订单号,图号,数量,材料,毛坯尺寸（mm）,单重（kg）,交期,工序名称,单件工时（分钟）,联系人,电话,收货地址,交货方式',
    ...['FL-10', 'ZJ-20'].map(
      (part) => `SO-1,${part},10,6061,80x60x30,1,${DUE},加工中心,6,采购部,023-67000000,渝北区工业园,${handover}`,
    ),
  );

test('a re-import that adds delivery to two lines shows its minimum once', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true });
  await seedMill(cluster, ['mill']);
  await listPrices(cluster);
  await openAs(page, cluster, BUYER, '/purchases/new?view=table');
  await drop(page, orders('自提'));
  await answer(page, '交货方式', /handover/i);
  await button(page, 'Confirm and preview').click();
  await quoteAndBook(page, 2);
  await button(page, 'Back').click();

  await drop(page, orders('送货'));
  await button(page, 'Preview changes (2)').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText('You collect → Included');
  await expect(dialog).toContainText('Each change is priced alone');

  await button(page, 'Amend (2)').click();
  await expect(dialog).toContainText('Orders amended: 2');
  await expect(async () => {
    const changes = [...(await dialog.innerText()).matchAll(/¥([\d.]+) → ¥([\d.]+)/g)];
    expect(changes.reduce((sum, [, before, after]) => sum + Number(after) - Number(before), 0)).toBeCloseTo(60);
  }).toPass({ timeout: 10_000 });
});
