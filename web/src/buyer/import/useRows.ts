/** Quoting and booking the orders of a spreadsheet. */

import { useQueryClient } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { isTransient, type Problem, problemOf } from '../../api/problem';
import type { Booking, Objective, QuoteResponse } from '../../gen/millpool/v1/booking_pb';
import type { CommercialTerms } from '../../gen/millpool/v1/terms_pb';
import type { OrderRow } from '../../gen/millpool/web/v1/web_pb';
import { bookingService } from '../../orders/api';

export interface RowState {
  quote?: QuoteResponse;
  booking?: Booking;
  /** Of the last quote or attempt to book. */
  problem?: Problem;
}

export interface Rows {
  states: ReadonlyMap<OrderRow, RowState>;
  isBooking: boolean;
  /** Booking stopped because the commercial terms had changed, and the rows were quoted again. */
  termsChanged: boolean;
  book(rows: OrderRow[], objective: Objective, commercialTerms?: CommercialTerms): Promise<void>;
}

function quoteRow({ order }: OrderRow, signal?: AbortSignal): Promise<RowState> {
  return bookingService.quote({ order }, { signal }).then(
    (quote) => ({ quote, problem: undefined }),
    (error: unknown) => ({ quote: undefined, problem: problemOf(error) }),
  );
}

export function useRows(orders: OrderRow[]): Rows {
  const queries = useQueryClient();
  const [states, setStates] = useState<ReadonlyMap<OrderRow, RowState>>(new Map());
  const [isBooking, setBooking] = useState(false);
  const [termsChanged, setTermsChanged] = useState(false);
  const running = useRef(false);
  const update = (row: OrderRow, state: RowState): void =>
    setStates((all) => new Map(all).set(row, { ...all.get(row), ...state }));

  useEffect(() => {
    const stop = new AbortController();
    const { signal } = stop;
    async function quoteAll(): Promise<void> {
      for (const row of orders.filter(({ requestId }) => requestId)) {
        const state = await quoteRow(row, signal);
        if (signal.aborted) return;
        update(row, state);
      }
    }
    void quoteAll();
    return () => stop.abort();
  }, [orders]);

  /** A row's request id is the same in every import, so booking it again cannot double it. */
  async function book(rows: OrderRow[], objective: Objective, commercialTerms?: CommercialTerms): Promise<void> {
    if (running.current) return;
    running.current = true;
    setBooking(true);
    setTermsChanged(false);
    const unbooked = new Set(orders.filter((row) => row.requestId && !states.get(row)?.booking));
    for (const row of rows) {
      try {
        const { booking } = await bookingService.book({
          requestId: row.requestId,
          order: row.order,
          terms: { objective },
          commercialTerms,
        });
        update(row, { booking, problem: undefined });
        unbooked.delete(row);
      } catch (error) {
        const problem = problemOf(error);
        if (problem.reason === 'REVISION_MISMATCH') {
          for (const stale of unbooked) update(stale, await quoteRow(stale));
          setTermsChanged(true);
          break;
        }
        update(row, { problem });
        if (isTransient(problem)) break;
      }
    }
    running.current = false;
    setBooking(false);
    void queries.invalidateQueries();
  }

  return { states, isBooking, termsChanged, book };
}
