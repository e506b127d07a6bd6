import { AdminService } from '../../src/gen/millpool/v1/admin_pb';
import { freePorts } from '../support/cluster';
import { addShop, BUYER, region, seedRules } from '../support/jobs';
import { audit, expect, invalid, test } from '../support/screens';
import { id, openAs } from '../support/seed';
import { button, confirm } from '../support/shop';

test('the settings of a plant and a buyer', async ({ page, start }) => {
  const [cluster, dialog] = [await start({ insecureDev: true }), page.getByRole('dialog')];
  await seedRules(cluster);
  // Nothing listens there, so a channel's messages go nowhere.
  const origin = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const admin = cluster.client(AdminService);
  const policy = (await admin.getPolicy({})).policy!;
  policy.fulfilment!.webhookOrigins = [origin];
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy.revision });

  await openAs(page, cluster, await addShop(cluster, 'jialing', '嘉陵精密', 'mill'), '/company');
  await button(page, 'Add a channel').click();
  await page.getByLabel('Name').fill('生产群');
  await page.getByLabel('Webhook URL').fill(origin.replace('http', 'https'));
  await button(page, 'Save').click();
  await audit(page, 'channel-dialog', 'shell /company', invalid(page, 'Webhook URL'));
  await dialog.getByRole('radio', { name: 'Feishu' }).check();
  await dialog.getByLabel('Webhook URL').fill(`${origin}/open-apis/bot/v2/hook/key`);
  await dialog.getByLabel('Signing secret').fill('secret');
  await audit(page, 'channel-feishu', 'shell /company', dialog);
  await confirm(page, 'Save');
  await audit(page, 'company-plant', 'shell /company', `${origin}/…`);

  await openAs(page, cluster, BUYER, '/company');
  await button(region(page, 'Your address'), 'Edit').click();
  await page.getByLabel('Position').fill('106.45，29.6');
  await audit(page, 'site-dialog', 'shell /company', dialog);
  await confirm(page, 'Save');
  await button(region(page, 'Who may make'), 'Edit').click();
  await dialog.getByLabel('Excluded companies').fill('嘉陵');
  await expect(page.locator('.ant-select-item-option-active')).toContainText('嘉陵精密');
  await page.keyboard.press('Enter');
  await confirm(page, 'Save');
  await audit(page, 'company-buyer', 'shell /company', region(page, 'Who may make').getByText('嘉陵精密'));
});
