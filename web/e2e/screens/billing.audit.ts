import { create } from '@bufbuild/protobuf';
import { AccountingService } from '../../src/gen/millpool/v1/accounting_pb';
import { AdminService, Role } from '../../src/gen/millpool/v1/admin_pb';
import { AccountKind, BillingService, PaymentDirection } from '../../src/gen/millpool/v1/billing_pb';
import { CommercialRulesSchema } from '../../src/gen/millpool/v1/terms_pb';
import { type Cluster, midMonthClock } from '../support/cluster';
import { BUYER, OPERATOR, PLANNER } from '../support/jobs';
import { audit, expect, openTab, row, test, visit } from '../support/screens';
import { addPerson, book, id, inDays, openAs, report, seedAlliance, step, tokenOf } from '../support/seed';
import { button, confirm, showEntries } from '../support/shop';

const BUYERS_ACCOUNT = { kind: AccountKind.BUYER, id: 'yubei' };

/** Commercial terms, and a finished order of two members with one corrected line. */
async function seedCharges(cluster: Cluster) {
  await seedAlliance(cluster);
  const admin = cluster.client(AdminService);
  const policy = (await admin.getPolicy({})).policy!;
  policy.commercial = create(CommercialRulesSchema, {
    terms: { feeBp: 500, vatBp: 1300, cancellationFeeBp: 2000, cancellationWindowS: 86_400 },
  });
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy.revision });
  const [buyer, member] = [await tokenOf(cluster, BUYER), await tokenOf(cluster, PLANNER)];
  const route = ['five-axis', 'lathe', 'grinder'].map((className) => step(className));
  const { id: bookingId, assignments } = await book(cluster, buyer, {
    reference: 'PO-2701 <b>叶轮</b>',
    route,
    dueS: inDays(45),
  });
  for (const { machineId, operation } of assignments)
    await report(cluster, machineId, { case: 'finished', value: { bookingId, operation, piecesGood: 20 } });
  const correction = { bookingId, operation: 1, setupS: 900n, runS: 6180n, reason: '按车间记录更正' };
  await cluster.client(BillingService, member).correctUsage({ requestId: id(), ...correction });

  const disputeAndAnswer = async () => {
    const billing = cluster.client(BillingService, buyer);
    const { entryId } = (await billing.getCharges({ bookingId })).lines.at(-1)!;
    await billing.openDispute({ requestId: id(), account: BUYERS_ACCOUNT, entryId, reason: '调机时间重复计算' });
    await cluster.client(AccountingService, member).answerDispute({ requestId: id(), entryId, answer: '只调机一次' });
    return entryId;
  };
  return { bookingId, buyer, disputeAndAnswer };
}

test('the bills of a buyer and a member', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  const { bookingId, buyer, disputeAndAnswer } = await seedCharges(cluster);
  const open = await book(cluster, buyer, { dueS: inDays(45) });
  await openAs(page, cluster, BUYER, `/orders/${bookingId}`);
  await page.getByText('Itemised bill').click();
  await button(row(page, 'Corrected'), 'Details').click();
  await audit(page, 'evidence', 'buyer /orders/:id', page.getByRole('dialog').getByText('1 h 43 min'));
  await visit(page, '/billing');
  await audit(page, 'buyer-statement', 'buyer /billing', row(page, 'PO-2701'));
  await visit(page, `/orders/${open.id}`);
  await button(page, 'Amend').click();
  await page.getByLabel('Quantity').fill('2');
  await button(page, 'Preview change').click();
  await audit(page, 'amend-fee', 'buyer /orders/:id', 'This change costs');

  await openAs(page, cluster, PLANNER, '/billing?tab=bank');
  await button(page, 'Edit').click();
  await page.getByLabel('VAT rate').fill('13');
  await audit(page, 'member-vat', 'plant /billing', page.getByRole('dialog'));
  await confirm(page, 'Save');
  await openTab(page, 'Statement');
  await showEntries(page);
  await expect(row(page, 'Corrected')).toContainText('按车间记录更正');
  await audit(page, 'statement', 'plant /billing', page.getByRole('region', { name: 'To invoice' }).getByText('13%'));
  await disputeAndAnswer();
  await page.getByText('For auditors').click();
  await audit(page, 'own-audit-log', 'plant /billing', row(page, 'Dispute answered'));
});

test('the settlement', async ({ page, start }) => {
  const cluster = await start({ insecureDev: true, args: midMonthClock(2) });
  const { bookingId, disputeAndAnswer } = await seedCharges(cluster);
  const [entryId, billing, account] = [await disputeAndAnswer(), cluster.client(BillingService), BUYERS_ACCOUNT];
  const [{ month }] = (await billing.listMonths({})).months;
  await openAs(page, cluster, OPERATOR, '/billing');
  await button(page, 'Close month').click();
  await audit(page, 'close-month', 'operator /billing', 'Not set yet');
  await billing.closeMonth({ requestId: id(), month, early: true });
  await openAs(page, cluster, OPERATOR, '/billing?tab=ageing');
  await audit(page, 'ageing', 'operator /billing', row(page, '渝北机器人'));

  const { totalFen } = await billing.getCharges({ bookingId });
  const payment = { account, amountFen: totalFen, reference: 'CQ-0001', direction: PaymentDirection.RECEIVED };
  await billing.recordPayment({ requestId: id(), ...payment });
  await visit(page, `/billing/buyer:yubei?month=${month}`);
  await showEntries(page);
  await audit(page, 'account-statement', 'operator /billing/:account', row(page, 'Corrected'));
  await visit(page, `/billing?month=${month}`);
  await audit(page, 'month-end', 'operator /billing', row(page, 'Settled'));

  await billing.resolveDispute({ requestId: id(), account, entryId, creditFen: 2000n, resolution: '免收调机费' });
  await addPerson(cluster, 'auditor', Role.AUDITOR);
  await cluster.restore(cluster.backUp(), 'restored');
  await openAs(page, cluster, 'auditor', '/billing?tab=audit');
  await expect(page.getByText('Fork after record')).toBeVisible();
  await audit(page, 'audit-log', 'operator /billing', row(page, 'Restored from a backup'));
});
