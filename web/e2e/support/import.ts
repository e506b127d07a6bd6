import { create, toBinary } from '@bufbuild/protobuf';
import type { Page } from '@playwright/test';
import { GetOrderListResponseSchema, OrderListStatus } from '../../src/gen/millpool/v1/order_list_pb';
import { button } from './shop';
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
