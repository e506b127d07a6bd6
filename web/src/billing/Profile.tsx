import { Button, Form, Input, Select } from 'antd';
import { type ReactNode, useState } from 'react';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import { AccountKind, type BillingProfile } from '../gen/millpool/v1/billing_pb';
import { type Translate, useT } from '../i18n';
import { PERCENT } from '../lib/units';
import { type Fact, Facts } from '../ui/Facts';
import { FormDialog } from '../ui/FormDialog';
import { Loaded } from '../ui/Loaded';
import { NumberField } from '../ui/NumberField';
import { Section } from '../ui/Section';
import { useConfirmation } from '../ui/useConfirmation';
import type { AccountRef } from './accounts';
import { accountingService, useMonths, useProfile } from './api';
import { monthName } from './dates';
import { profileFields, type TextField } from './profileFields';

type Values = Record<TextField | 'days', string> & { vat?: string; vatFromMonth?: string };

const DEFAULT_DAYS = 30;
const FIELDS: Record<string, keyof Values> = {
  'profile.tax_number': 'taxNumber',
  'profile.bank_account': 'bankAccount',
  'profile.payment_days': 'days',
  'profile.vat_bp': 'vat',
  vat_from_month: 'vatFromMonth',
};

const daysLabel = (t: Translate): string => t('Days to pay after a close', '结账后付款天数');

const vatLabel = (t: Translate): string => t('VAT rate', '开票税率');

const vatText = ({ vatBp }: BillingProfile): string => (vatBp === undefined ? '' : PERCENT.show(vatBp));

/** A member's own rate, and when it changes, the month from which it applies. */
function VatFields({ profile }: { profile: BillingProfile }): ReactNode {
  const [t, typed] = [useT(), Form.useWatch<string | undefined>('vat')];
  const open = useMonths().data?.months.filter(({ closedAtS }) => !closedAtS) ?? [];
  const isOptional = profile.vatBp === undefined;
  return (
    <>
      <NumberField
        name="vat"
        isOptional={isOptional}
        field={{
          label: vatLabel(t),
          help: t(
            'On your invoices to the alliance; usually 13, 6, 3, 1 or 0.',
            '向联盟开票的税率，通常为 13、6、3、1 或 0。',
          ),
          unit: PERCENT,
          max: 10_000,
        }}
      />
      {open.length > 1 && typed !== vatText(profile) && (
        <Form.Item name="vatFromMonth" label={t('Applies from', '起始账期')}>
          <Select
            placeholder={t('The present month', '当前账期')}
            options={open.map(({ month }) => ({ value: month, label: monthName(month, t) }))}
          />
        </Form.Item>
      )}
    </>
  );
}

function ProfileForm({ profile, onClose }: { profile: BillingProfile; onClose: () => void }): ReactNode {
  const [t, [confirmable, question]] = [useT(), useConfirmation()];
  const addressHint =
    profile.account?.kind === AccountKind.BANK &&
    t('Enter both. Quotations show them to buyers.', '地址和电话都请填写，将打印在报价单上。');
  return (
    <FormDialog
      title={t('Bank and tax details', '开户及税务信息')}
      action={t('Save', '保存')}
      initialValues={{ ...profile, days: `${profile.paymentDays || DEFAULT_DAYS}`, vat: vatText(profile) }}
      send={({ days, vat = '', vatFromMonth, ...texts }: Values, requestId) => {
        // An absent rate keeps the present one, with its first month.
        const vatBp = vat.trim() && vat !== vatText(profile) ? PERCENT.read(vat) : undefined;
        const changed = { ...profile, ...texts, paymentDays: Number(days) || 0, vatBp };
        return confirmable(requestId, (attempt) =>
          accountingService.putBillingProfile({ ...attempt, profile: changed, vatFromMonth }),
        );
      }}
      fieldOf={({ field }) => FIELDS[field]}
      onClose={onClose}
    >
      {profileFields(t).map(([name, label]) => (
        <Form.Item key={name} name={name} label={label} extra={name === 'address' && addressHint}>
          <Input autoComplete="off" />
        </Form.Item>
      ))}
      {profile.account?.kind === AccountKind.MEMBER && <VatFields profile={profile} />}
      {profile.account?.kind === AccountKind.BANK && (
        <Form.Item
          name="days"
          label={daysLabel(t)}
          rules={[{ pattern: /^[1-9]\d{0,2}$/, message: t('Enter 1 to 365.', '请填写 1 至 365。') }]}
        >
          <Input inputMode="numeric" autoComplete="off" />
        </Form.Item>
      )}
      {question}
    </FormDialog>
  );
}

/** What statements show of a company, or for the clearing account of their issuer. */
export function Profile({ account }: { account: AccountRef }): ReactNode {
  const [t, { role }, [editing, edit]] = [useT(), usePerson(), useState<BillingProfile>()];
  const query = useProfile(account);
  return (
    <Section
      title={t('Bank and tax details', '开户及税务信息')}
      hint={t(
        'They are printed on statements. The audit log names who changes them.',
        '将打印在对账单上。每次修改及修改人都会记入审计日志。',
      )}
      actions={
        role !== Role.AUDITOR && (
          <Button disabled={!query.data} onClick={() => edit(query.data)}>
            {t('Edit', '编辑')}
          </Button>
        )
      }
    >
      <Loaded query={query}>
        {(profile) => (
          <Facts
            items={[
              ...profileFields(t).map(([name, label]): Fact => [label, profile[name] || '–']),
              [
                vatLabel(t),
                account.kind === AccountKind.MEMBER &&
                  (profile.vatBp === undefined
                    ? '–'
                    : t(
                        `${vatText(profile)}%, from ${monthName(profile.vatSinceMonth, t)}`,
                        `${vatText(profile)}%，自 ${monthName(profile.vatSinceMonth, t)}起`,
                      )),
              ],
              [daysLabel(t), account.kind === AccountKind.BANK && (profile.paymentDays || DEFAULT_DAYS)],
            ]}
          />
        )}
      </Loaded>
      {editing && <ProfileForm profile={editing} onClose={() => edit(undefined)} />}
    </Section>
  );
}
