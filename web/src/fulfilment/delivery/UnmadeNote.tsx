import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Cargo, type Todo, TodoKind } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { POLL_MS } from '../api';
import { linesOf } from './api';
import { unmadeText, unmadeWith } from './lines';

/** Tells a plant that is about to send parts which others should travel with them. */
export function UnmadeNote({ todo: { kind, isWaiting, reference, bookingId, transfer } }: { todo: Todo }): ReactNode {
  const t = useT();
  const enabled = kind === TodoKind.SEND && !isWaiting && reference !== '' && transfer?.cargo === Cargo.PARTS;
  // Not `useLines`, whose dialogs must start without cached lines.
  const { data = [] } = useQuery({
    queryKey: ['unmade-lines', bookingId],
    queryFn: () => linesOf(bookingId),
    refetchInterval: POLL_MS,
    enabled,
  });

  const unmade = enabled ? unmadeWith(data, [transfer]) : [];
  return unmade.length > 0 && <b>{unmadeText(unmade, t)}</b>;
}
