import { create, toBinary } from '@bufbuild/protobuf';
import type { Page } from '@playwright/test';
import { GetOrderListResponseSchema, OrderListStatus } from '../../src/gen/millpool/v1/order_list_pb';
import { csv } from './files';
import { button, nextWeek } from './shop';
import { expect } from './test';

export const drop = (page: Page, ...files) => page.getByLabel('Drop tables').setInputFiles(files);

export async function answer(page: Page, subject: string, option: string | RegExp, box = 0) {
  await page.getByRole('group', { name: subject }).getByRole('combobox').nth(box).click();
  await page.getByRole('option', { name: option, exact: true }).last().click();
}

export async function quoteAndBook(page: Page, count: number) {
  await button(page, `Quote selected (${count})`).click();
  await button(page, `Book (${count})`).click();
  await expect(page.getByText(`Orders booked: ${count} of ${count}`)).toBeVisible();
}

/** Shows the list as still being planned, however quick the server is. */
export async function showAsPlanning(page: Page) {
  const list = { name: '二月订单.csv', status: OrderListStatus.PLANNING, orders: 3, progressPercent: 40 };
  const body = Buffer.from(toBinary(GetOrderListResponseSchema, create(GetOrderListResponseSchema, { list })));
  await page.route(/GetOrderList/, (route) => route.fulfill({ contentType: 'application/proto', body }));
}

/** Read once, so that two exports agree even if a week ends between them. */
const DUE = nextWeek(14);

/** A plant's export. Each line has its number, step, machines, minutes, pieces done and parent. */
export const workOrders = (...lines: string[]) =>
  csv(
    '工单.csv',
    '生产单号,工序名称,可选机台,每件用时（分钟）,完工数,上级单号,计划数,交期,单价',
    ...lines.map((line) => `${line},60,${DUE},12.5`),
  );

export const FIRST_EXPORT = [
  'MO-1,下料,锯床,2,0,MO-2',
  'MO-1,粗车,数车1、数车2,6,0,MO-2',
  'MO-2,装配,钳台,5,0,',
  'MO-3,下料,锯床,1,0,',
  'MO-4,下料,锯床,待定,0,',
];
