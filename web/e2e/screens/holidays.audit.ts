import { HolidayService } from '../../src/gen/millpool/v1/holidays_pb';
import { addShop, BUYER, OPERATOR, region, seedRules } from '../support/jobs';
import { audit, expect, row, test } from '../support/screens';
import { book, openAs, tokenOf } from '../support/seed';
import { button, chinaTime, confirm, nextWeek, stayInOneWeek } from '../support/shop';

test('the alliance’s holidays, which a plant inherits and a buyer drops', async ({ page, start }) => {
  await stayInOneWeek();
  const [cluster, dialog] = [await start({ insecureDev: true }), page.getByRole('dialog')];
  await seedRules(cluster);
  await openAs(page, cluster, OPERATOR);
  await page.getByRole('link', { name: 'Enter the holidays' }).click();
  const planner = await addShop(cluster, 'jialing', '嘉陵精密', 'mill');
  const [releaseS, dueS] = [chinaTime(nextWeek(2), '09:00'), chinaTime(nextWeek(7), '18:00')];
  const { id: bookingId } = await book(cluster, await tokenOf(cluster, BUYER), { releaseS, dueS });
  await button(page, 'Add a holiday').click();
  await dialog.getByLabel('First day').fill(nextWeek(2));
  await dialog.getByLabel('Last day').fill(nextWeek(4));
  await dialog.getByLabel('Name').fill('春节');
  await audit(page, 'holiday-dialog', 'operator /settings', dialog.getByText(bookingId));
  await confirm(page, 'Save and reschedule');
  await audit(page, 'holidays', 'operator /settings', row(page, '春节'));

  await openAs(page, cluster, planner, '/calendar?tab=shifts');
  await expect(row(page, '春节')).toContainText('From the alliance');
  await openAs(page, cluster, BUYER, '/company');
  await audit(page, 'holidays-inherited', 'shell /company', 'From the alliance');
  await button(region(page, 'Holidays'), 'Remove').click();
  await confirm(page, 'Remove');
  const { holidays, allianceDays } = await cluster.client(HolidayService).getHolidays({ buyerId: 'yubei' });
  expect([holidays!.days.length, allianceDays.length]).toEqual([0, 3]);
});
