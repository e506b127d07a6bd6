import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import { clientOf } from '../api/client';
import type { Order } from '../gen/millpool/v1/booking_pb';
import type { TypedMessage } from '../gen/millpool/v1/message_pb';
import { PlanService } from '../gen/millpool/v1/plan_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { Loaded } from '../ui/Loaded';
import { obstacleText } from './advice';
import './orders.css';

const planService = clientOf(PlanService);

interface Props {
  about: { bookingId: string } | { order: Order };
  /** Differs whenever the subject does. */
  version: string;
  /** Leaves out the reasons, where the page gives them already. */
  remediesOnly?: boolean;
  /** What to do if no other requirement would help. */
  remedy?: ReactNode;
}

/** A missed promise says enough, so the missed due date is then left out. */
function isRedundant(reason: TypedMessage | undefined, all: TypedMessage[]): boolean {
  return reason?.id === 'note-late' && all.some(({ id }) => id === 'explain-after-promise');
}

/** Why a booking or an order is late or cannot be placed, and what would help. */
export default function Explanation({ about, version, remediesOnly, remedy }: Props): ReactNode {
  const [t, format, server, names] = [useT(), useFormat(), useServerText(), useCatalogue()];
  const query = useQuery({
    queryKey: ['explain', version],
    queryFn: ({ signal }) => planService.explain(about, { signal }),
    refetchOnWindowFocus: false,
  });
  return (
    <Loaded query={query}>
      {({ reasons, typedReasons, obstacles, relaxations }) => (
        <div className="explanation">
          {!remediesOnly && (
            <ul>
              {reasons.map((reason, index) =>
                isRedundant(typedReasons[index], typedReasons) ? null : (
                  <li key={reason}>{server.text(reason, typedReasons[index])}</li>
                ),
              )}
              {obstacles.map((obstacle, index) => (
                <li key={index}>{obstacleText(obstacle, t, names)}</li>
              ))}
            </ul>
          )}
          <h3>{t('What would help', '改进建议')}</h3>
          {relaxations.length === 0 && remedy}
          {relaxations.length === 0 && !remedy && (
            <p className="muted">
              {t(
                'Relaxing a single requirement would not improve the date or the price. The alliance’s operator may be able to find more capacity.',
                '单独放宽某一项要求不能改善交期或价格。如需更多产能，请联系联盟运营方。',
              )}
            </p>
          )}
          {relaxations.map(({ what, typedWhat, completesAtS, priceFen }) => (
            <div key={what} className="remedy">
              <strong>{server.text(what, typedWhat)}</strong>
              <span>
                {t(`Done ${format.dateTime(completesAtS)}`, `${format.dateTime(completesAtS)} 完工`)} ·{' '}
                {format.money(priceFen)}
              </span>
            </div>
          ))}
        </div>
      )}
    </Loaded>
  );
}
