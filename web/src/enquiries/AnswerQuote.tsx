import { toJsonString } from '@bufbuild/protobuf';
import { useQuery } from '@tanstack/react-query';
import { Alert, Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useNavigate } from 'react-router';
import { type BookResponse, Objective, type Option, type Order, OrderSchema } from '../gen/millpool/v1/booking_pb';
import type { AskedPlant } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { bookingService } from '../orders/api';
import type { JustBooked } from '../orders/OrderPage';
import { PriceFacts } from '../orders/PriceFacts';
import { Scope } from '../orders/Scope';
import { Terms } from '../orders/Terms';
import { unitPriceFen } from '../orders/unitPrice';
import { OvertimeNote } from '../overtime/OvertimeNote';
import { Facts } from '../ui/Facts';
import { FormDialog } from '../ui/FormDialog';
import { Loaded } from '../ui/Loaded';

const REFRESH_MS = 30_000;

interface Offer {
  order: Order;
  option: Option;
}

const oneOffOf = (order: Order): number => Number(order.options?.answer?.oneOffFen ?? 0);
const totalOf = ({ option }: Offer): number => Number(option.price?.totalFen);

function OfferFacts(offer: Offer): ReactNode {
  const [t, format, { order, option }] = [useT(), useFormat(), offer];
  return (
    <>
      {' '}
      <Facts
        large
        items={[
          [
            oneOffOf(order) ? t('Total with one-off cost', '总价（含一次性费用）') : t('Total', '总价'),
            format.money(totalOf(offer)),
          ],
          [t('Unit price', '单价'), format.money(unitPriceFen(option.price!, order.quantity))],
          [t('Promised by', '承诺交期'), format.dateTime(option.promisedByS)],
          [
            t('After your due date', '晚于期望交期'),
            option.promisedByS > order.dueS && format.duration(option.promisedByS - order.dueS),
          ],
        ]}
      />
      <OvertimeNote option={option} />
    </>
  );
}

/** A plant's answer as a quote on the live schedule. */
export function AnswerQuote({ plant }: { plant: AskedPlant }): ReactNode {
  // The buyer chooses by price and date, so the limits that it set before asking must not hide an answer.
  const order = { ...plant.order!, budgetFen: 0n, deadlineS: 0n };
  const [t, format, navigate, [chosen, setChosen]] = [useT(), useFormat(), useNavigate(), useState<Offer>()];
  const quote = useQuery({
    queryKey: ['answer-quote', toJsonString(OrderSchema, order), `${plant.fenPerPiece}`, plant.leadDays],
    queryFn: ({ signal }) => bookingService.quote({ order }, { signal }),
    refetchInterval: ({ state }) => (state.data?.options.length && !state.error ? REFRESH_MS : false),
    enabled: !chosen,
    gcTime: 0,
  });
  const isShown = ({ bestFor }: Option): boolean => bestFor.some((objective) => objective !== Objective.GREENEST);
  function done({ booking, notes }: BookResponse): void {
    void navigate(`/orders/${booking?.id}`, {
      state: { revision: `${booking?.revision}`, notes } satisfies JustBooked,
    });
  }
  const oneOff = chosen && oneOffOf(chosen.order) > 0 && format.money(oneOffOf(chosen.order));
  return (
    <>
      <Loaded query={quote}>
        {({ options }) =>
          options.length === 0 ? (
            <Alert
              type="warning"
              showIcon
              title={t('The plant has no machine time on offer now.', '该工厂目前没有可用的共享时段。')}
            />
          ) : (
            options.filter(isShown).map((option, index) => (
              <div key={index} className="draft-fields">
                <OfferFacts order={order} option={option} />
                <Button type="primary" onClick={() => setChosen({ order, option })}>
                  {t('Choose', '选择此方案')}
                </Button>
              </div>
            ))
          )
        }
      </Loaded>
      {chosen && (
        <FormDialog
          title={t('Review and book', '确认订单')}
          action={t(`Book for ${format.money(totalOf(chosen))}`, `确认下单 ${format.money(totalOf(chosen))}`)}
          send={(_, requestId) => bookingService.book({ requestId, ...chosen })}
          onDone={done}
          onClose={() => setChosen(undefined)}
        >
          <div className="stack">
            <OfferFacts {...chosen} />
            {oneOff && (
              <div>
                {t(
                  `The one-off cost of ${oneOff} is also due if you cancel.`,
                  `如取消订单，仍须支付一次性费用 ${oneOff}。`,
                )}
              </div>
            )}
            <PriceFacts price={chosen.option.price} />
            <Scope order={chosen.order} />
            <Terms terms={chosen.option.commercialTerms} />
            <p>
              {t(
                'The price rises only if you agree. Booking ends the enquiry.',
                '未经您同意不会加价。下单后本次询价即结束。',
              )}
            </p>
          </div>
        </FormDialog>
      )}
    </>
  );
}
