import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import { RowRefusal } from '../api/problem';
import type { OrderRefusal } from '../gen/millpool/v1/order_list_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { obstacleText } from './advice';

/** Why one order of several has no price or booking. */
export function Refusal({ refusal }: { refusal: OrderRefusal }): ReactNode {
  const [t, server, names, [obstacle]] = [useT(), useServerText(), useCatalogue(), refusal.obstacles];
  return (
    <span className="import-error">
      {obstacle ? obstacleText(obstacle, t, names) : server.problem(new RowRefusal(refusal))}
    </span>
  );
}
