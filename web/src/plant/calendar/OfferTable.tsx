import { Button } from 'antd';
import type { ReactNode } from 'react';
import type { Offer } from '../../gen/millpool/v1/capacity_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useOpenDialog } from '../../ui/DialogHost';
import { PlainTable } from '../../ui/PlainTable';
import { useMachineName, useMachines } from '../common/data';
import { period } from '../common/period';
import { useZone } from '../plants/chosen';
import { WithdrawDialog } from './OfferDialogs';
import { overtimeRateFen } from './overtime';
import { shiftsText } from './shifts';

const WINDOWS_NAMED = 3;

export function OfferTable({ label, offers }: { label: string; offers: Offer[] }): ReactNode {
  const [t, format, zone, machineName] = [useT(), useFormat(), useZone(), useMachineName()];
  const [machines, openDialog] = [useMachines().data, useOpenDialog()];

  function when({ shifts, standing, windows }: Offer): string {
    const more = windows.length - WINDOWS_NAMED;
    const parts = [
      shiftsText(t, shifts) || (standing && t("The plant's shifts", '按工厂班次')),
      ...windows.slice(0, WINDOWS_NAMED).map((window) => period(format, window, zone)),
      more > 0 && t(`and ${more} more`, `另有 ${more} 个时段`),
    ];
    return parts.filter(Boolean).join(t('; ', '；'));
  }

  function terms({ machineId, overtime }: Offer): ReactNode {
    const machine = machines?.find(({ id }) => id === machineId);
    if (!overtime || !machine) return null;
    const premium = format.percent(overtime.premiumBp / 10_000);
    const rate = format.money(overtimeRateFen(machine.rateFenPerHour, overtime.premiumBp));
    return (
      <div className="muted">
        {joined(
          t(`${premium} more, ${rate} an hour`, `加价 ${premium}，每小时 ${rate}`),
          overtime.forOwnOrders && t('Also for own orders', '自有订单可用'),
        )}
      </div>
    );
  }

  function withdraw(offer: Offer): void {
    const summary = joined(machineName(offer.machineId), when(offer));
    openDialog((close) => <WithdrawDialog offer={offer} summary={summary} onClose={close} />);
  }

  return (
    <PlainTable
      label={label}
      rows={offers}
      columns={[
        { title: t('Machine', '设备'), cell: (offer) => <b>{machineName(offer.machineId)}</b> },
        {
          title: t('When', '时间'),
          cell: (offer) => (
            <>
              {when(offer)}
              {terms(offer)}
            </>
          ),
        },
        {
          title: t('Ends', '截止'),
          cell: ({ standing, open }) => (standing ? t('No end', '长期') : format.dateTime(open.at(-1)!.endS, zone)),
          isExtra: true,
        },
        {
          title: t('Notice', '提前通知'),
          cell: ({ noticeS }) => (noticeS ? format.duration(noticeS) : '–'),
          isExtra: true,
        },
        {
          title: t('Actions', '操作'),
          isFigure: true,
          cell: (offer) => <Button onClick={() => withdraw(offer)}>{t('Withdraw', '撤回')}</Button>,
        },
      ]}
    />
  );
}
