/** Files for the upload fields. */

import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { drawingPdf } from './pdf';

export const file = (name: string, content: string) => ({
  name,
  mimeType: 'application/octet-stream',
  buffer: Buffer.from(content),
});

export const csv = (name: string, ...lines: string[]) => ({
  name,
  mimeType: 'text/csv',
  buffer: Buffer.from(lines.join('\r\n')),
});

export const pdf = (name: string) => ({ name, mimeType: 'application/pdf', buffer: drawingPdf() });

/** The text of a sample model or NC program. */
export const sample = (name: string) =>
  readFileSync(new URL(`../../../support/parts/tests/data/${name}`, import.meta.url), 'utf8');

/** Four orders, of which nobody can make the last. `quantity` is that of the first. */
export const orderSheet = (quantity: string) =>
  file(
    '一月订单.csv',
    [
      '订单号,数量,材料,毛坯尺寸（mm）,单重（kg）,交期,工序名称,准备时间（分钟）,单件工时（分钟）',
      `PO-11,${quantity},6061-T6,150x80x25,0.8,+14d,加工中心,30,7.5`,
      'PO-12,20,40Cr,Φ60x180,4,+21d,数控车床,20,15',
      'PO-13,10,45,100x50x20,1,+21d,加工中心,20,5',
      'PO-14,10,45,100x50x20,1,+21d,滚齿机,20,5',
    ].join('\n'),
  );

/** A PNG of 280 by 280 pixels. Drawing it replaces the content of `page`. */
export async function photo(page: Page): Promise<Buffer> {
  await page.setContent('<div style="width: 200px; height: 200px; border: 30px solid #789; border-radius: 50%">');
  return page.screenshot({ clip: { x: 0, y: 0, width: 280, height: 280 } });
}
