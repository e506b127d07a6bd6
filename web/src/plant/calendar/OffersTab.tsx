import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Offer } from '../../gen/millpool/v1/capacity_pb';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { Loaded } from '../../ui/Loaded';
import { PlainTable } from '../../ui/PlainTable';
import { useMachineName, useOffers } from '../common/data';
import { period } from '../common/period';
import { useZone } from '../plants/chosen';
import { WeeklyOfferDialog, WithdrawDialog } from './OfferDialogs';
import { shiftsText } from './shifts';

const WINDOWS_NAMED = 3;

export function OffersTab({ calendar }: { calendar: Calendar }): ReactNode {
  const [t, format, zone, machineName, offers] = [useT(), useFormat(), useZone(), useMachineName(), useOffers()];
  const [dialog, setDialog] = useState<'new' | Offer>();
  const close = (): void => setDialog(undefined);

  function when({ shifts, standing, windows }: Offer): string {
    const more = windows.length - WINDOWS_NAMED;
    const parts = [
      shiftsText(t, shifts) || (standing && t("The plant's shifts", '按工厂班次')),
      ...windows.slice(0, WINDOWS_NAMED).map((window) => period(format, window, zone)),
      more > 0 && t(`and ${more} more`, `另有 ${more} 个时段`),
    ];
    return parts.filter(Boolean).join(t('; ', '；'));
  }

  function show(all: Offer[]): ReactNode {
    const current = all.filter(({ standing, open }) => standing || open.some(({ endS }) => endS > nowS()));
    if (current.length === 0) {
      return (
        <div className="plant-empty">
          {t(
            'Nothing is lent. Lend machines every week, or drag across the board to lend a single period.',
            '尚未共享任何设备。可设置长期共享，或在看板上拖选单个时段。',
          )}
        </div>
      );
    }
    return (
      <PlainTable
        label={t('Offers', '共享时段')}
        rows={current}
        columns={[
          { title: t('Machine', '设备'), cell: (offer) => <b>{machineName(offer.machineId)}</b> },
          { title: t('Lent', '共享时间'), cell: when },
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
            cell: (offer) => <Button onClick={() => setDialog(offer)}>{t('Withdraw', '撤回')}</Button>,
          },
        ]}
      />
    );
  }

  return (
    <section className="panel">
      <div className="plant-head">
        <h2>{t('Offers', '共享时段')}</h2>
        <Button type="primary" onClick={() => setDialog('new')}>
          {t('Lend every week', '长期共享')}
        </Button>
      </div>
      <Loaded query={offers}>{show}</Loaded>
      {dialog === 'new' && <WeeklyOfferDialog calendar={calendar} onClose={close} />}
      {dialog && dialog !== 'new' && (
        <WithdrawDialog offer={dialog} summary={`${machineName(dialog.machineId)} · ${when(dialog)}`} onClose={close} />
      )}
    </section>
  );
}
