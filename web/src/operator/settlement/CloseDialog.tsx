import { Alert, Checkbox, Form } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { usePolicy } from '../../api/policy';
import { accountKey } from '../../billing/accounts';
import { billingService, ISSUER, useProfile } from '../../billing/api';
import { monthName } from '../../billing/dates';
import { missingFields } from '../../billing/profileFields';
import { AccountKind, type IncompleteMember, type Settlement } from '../../gen/millpool/v1/billing_pb';
import { type Translate, useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Facts } from '../../ui/Facts';
import { FormDialog } from '../../ui/FormDialog';

interface Props {
  settlement: Settlement;
  hasEnded: boolean;
  onClose: () => void;
}

function lacksText({ name, lacksBankAccount, lacksVatRate }: IncompleteMember, t: Translate): string {
  const lacks = [
    lacksBankAccount && t('bank account', '银行账号'),
    lacksVatRate && t('VAT rate (it would be paid no VAT)', '开票税率（未填则不付税额）'),
  ];
  return name + t(': ', '：') + lacks.filter(Boolean).join(t(', ', '、'));
}

/** What the month's statements would lack. */
function Missing({ members, onLeave }: { members: IncompleteMember[]; onLeave: () => void }): ReactNode {
  const [t, issuer, policy] = [useT(), useProfile(ISSUER).data, usePolicy().data];
  if (!issuer || !policy) return null;
  const [fields, terms] = [missingFields(issuer, t).join(t(', ', '、')), policy.commercial?.terms];
  const item = (to: string, text: string): ReactNode => (
    <li key={text}>
      <Link to={to} onClick={onLeave}>
        {text}
      </Link>
    </li>
  );
  const items = [
    fields && item('/billing?tab=bank', t(`The alliance’s ${fields.toLowerCase()}`, `联盟的${fields}`)),
    !terms?.vatBp && item('/settings?tab=policy', t('VAT, which is 0%', '增值税税率（目前为 0%）')),
    !terms?.feeBp && item('/settings?tab=policy', t('The alliance’s fee, which is 0%', '联盟服务费（目前为 0%）')),
    ...members.map((member) =>
      item(`/billing/${accountKey({ kind: AccountKind.MEMBER, id: member.memberId })}?tab=bank`, lacksText(member, t)),
    ),
  ].filter(Boolean);
  if (items.length === 0) return null;
  return (
    <Alert
      type="warning"
      role="note"
      showIcon
      style={{ marginBottom: 16 }}
      title={t('Not set yet', '以下内容尚未设置')}
      description={<ul style={{ margin: 0, paddingLeft: 20 }}>{items}</ul>}
    />
  );
}

export function CloseDialog({
  settlement: { month, totalFen, openDisputes, incompleteMembers },
  hasEnded,
  onClose,
}: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const message = t('The month has not ended. Tick this to close it early.', '本月尚未结束，如需提前结账请勾选。');
  return (
    <FormDialog
      danger
      title={t(`Close ${monthName(month, t)}?`, `确定对 ${monthName(month, t)}结账？`)}
      action={t('Close month', '结账')}
      send={({ early }: { early?: boolean }, requestId) => billingService.closeMonth({ requestId, month, early })}
      onClose={onClose}
    >
      <div className="billing-box">
        <Facts
          items={[
            [t('Charged to buyers', '本期应收需求方'), format.money(totalFen)],
            [t('Open disputes', '待处理异议'), openDisputes],
          ]}
        />
      </div>
      <p>
        {t(
          'Its statements become final, and it cannot be reopened. Later corrections and dispute credits are posted in the open month.',
          '结账后对账单即为定稿，不能反结账。此后的更正和异议调整计入未结账的当期。',
        )}
      </p>
      <Missing members={incompleteMembers} onLeave={onClose} />
      {!hasEnded && (
        <Form.Item
          name="early"
          valuePropName="checked"
          rules={[{ required: true, type: 'enum', enum: [true], message }]}
        >
          <Checkbox>
            {t('Close early, and post the remaining days in the next month', '提前结账，本月剩余日期的业务计入下月')}
          </Checkbox>
        </Form.Item>
      )}
    </FormDialog>
  );
}
