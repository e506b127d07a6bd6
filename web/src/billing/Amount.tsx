import type { ReactNode } from 'react';
import { useFormat } from '../lib/format';
import type { Column } from '../ui/PlainTable';
import { sum } from './money';
import './billing.css';

/** An amount in a ledger's column: red if it is negative, and a dash for nothing. */
export function Amount({ fen }: { fen: bigint }): ReactNode {
  const format = useFormat();
  return <span className={fen < 0 ? 'figure red-ink' : 'figure'}>{fen ? format.money(fen) : '–'}</span>;
}

/** A column of amounts, with their total in the table's footer. */
export function amountColumn<R>(title: string, fenOf: (row: R) => bigint, isExtra = false): Column<R> {
  return {
    title,
    isExtra,
    isFigure: true,
    cell: (row) => <Amount fen={fenOf(row)} />,
    total: (rows) => <Amount fen={sum(rows, fenOf)} />,
  };
}
