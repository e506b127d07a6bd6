import { Button } from 'antd';
import { type ReactNode, useEffect, useState } from 'react';
import { AccountKind, type StatementLine } from '../gen/millpool/v1/billing_pb';
import { type Booking, OrderStage } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { isOpen } from '../orders/status';
import { type Fact, Facts } from '../ui/Facts';
import { Fold } from '../ui/Fold';
import { Loaded } from '../ui/Loaded';
import { Section } from '../ui/Section';
import { CompanyNames, useAccountName } from './accounts';
import { useCharges } from './api';
import { Lines } from './lines/Lines';
import { netBill, splitOf, standingLines } from './lines/totals';

function MemberSplit({ lines }: { lines: StatementLine[] }): ReactNode {
  const [t, format, accountName] = [useT(), useFormat(), useAccountName()];
  const { members, transportFen, otherFen } = splitOf(lines);
  const title = t('Split across members', '按承制企业汇总');
  return (
    <section className="billing-box" aria-label={title}>
      <h3>{title}</h3>
      <Facts
        items={[
          ...[...members].map(([id, fen]): Fact => [accountName({ kind: AccountKind.MEMBER, id }), format.money(fen)]),
          [t('Transport', '厂间运费'), transportFen !== 0n && format.money(transportFen)],
          [t('Credits from the alliance', '联盟承担的减免'), otherFen !== 0n && format.money(otherFen)],
        ]}
      />
    </section>
  );
}

interface Props {
  booking: Booking;
  lastEvent?: number;
}

/** What a booking has been charged so far, as its buyer sees it. A new timeline event may have changed that. */
export function BookingCharges({ booking, lastEvent }: Props): ReactNode {
  const [t, format, query] = [useT(), useFormat(), useCharges(booking.id)];
  const { refetch } = query;
  const [showsAll, setShowsAll] = useState(false);
  const all = query.data?.lines ?? [];
  const shown = showsAll ? all : standingLines(all);
  useEffect(() => void refetch(), [refetch, booking.revision, lastEvent]);
  const [title, promised] = [t('Charges', '实际费用'), format.money(booking.promise?.price?.totalFen ?? 0)];
  const pending = booking.order?.supplies?.delivery
    ? t('The parts are charged when they are sent.', '零件发货后计费。')
    : t('Each operation is charged when it is finished.', '每道工序完工后计费。');
  const none =
    isOpen(booking) || booking.stage === OrderStage.IN_DELIVERY ? pending : t('Nothing was charged.', '未产生费用。');
  const unbilled = t(
    'It closed before billing began, and has not been billed.',
    '该订单在启用计费前已结束，尚未计费。',
  );
  return (
    <Section
      title={title}
      hint={
        !booking.order?.options?.slot &&
        t(`At most the promised ${promised}. Machining includes setup.`, `不超过承诺价 ${promised}，加工费含调机。`)
      }
    >
      <Loaded query={query}>
        {(charges) =>
          charges.lines.length === 0 ? (
            <div>{charges.unbilled ? unbilled : none}</div>
          ) : (
            <CompanyNames value={charges}>
              <Facts
                items={[
                  ...netBill(all, t).map(([name, fen]): Fact => [name, format.money(fen)]),
                  [t('Total', '合计'), <b>{format.money(charges.totalFen)}</b>],
                ]}
              />
              <Fold title={t('Itemised bill', '费用明细')}>
                <div className="stack">
                  <Lines
                    isNarrow
                    label={title}
                    account={{ kind: AccountKind.BUYER, id: booking.buyer }}
                    lines={shown}
                  />
                  {shown.length < all.length && (
                    <Button type="link" onClick={() => setShowsAll(true)}>
                      {t('Show reversed lines too', '显示已冲销的记录')}
                    </Button>
                  )}
                  <MemberSplit lines={charges.lines} />
                </div>
              </Fold>
            </CompanyNames>
          )
        }
      </Loaded>
    </Section>
  );
}
