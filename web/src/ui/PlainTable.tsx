import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useT } from '../i18n';
import './table.css';

export interface Column<R> {
  title: string;
  cell(row: R): ReactNode;
  /** Its cell in the footer, from all rows, shown or not. */
  total?(rows: R[]): ReactNode;
  /** Right-aligned. */
  isFigure?: boolean;
  /** Left out on a phone. */
  isExtra?: boolean;
}

interface Props<R> {
  label: string;
  columns: Column<R>[];
  rows: R[];
  /** How many rows are shown before the reader asks for more. */
  rowsAtFirst?: number;
}

const ROWS_AT_FIRST = 100;
const ROWS_PER_STEP = 1000;

/** A plain table that scrolls sideways by touch or keyboard when it must. */
export function PlainTable<R>({ label, columns, rows, rowsAtFirst = ROWS_AT_FIRST }: Props<R>): ReactNode {
  const t = useT();
  const [limit, setLimit] = useState(rowsAtFirst);
  const classOf = (column: Column<R>): string => `${column.isFigure ? 'number' : ''} ${column.isExtra ? 'extra' : ''}`;
  return (
    <div className="plain-table" role="group" aria-label={label} tabIndex={0}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.title} scope="col" className={classOf(column)}>
                {column.title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, limit).map((row, index) => (
            <tr key={index}>
              {columns.map((column) => (
                <td key={column.title} className={classOf(column)}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
        {columns.some((column) => column.total) && (
          <tfoot>
            <tr>
              {columns.map((column) => (
                <td key={column.title} className={classOf(column)}>
                  {column.total?.(rows)}
                </td>
              ))}
            </tr>
          </tfoot>
        )}
      </table>
      {rows.length > limit && (
        <Button type="link" onClick={() => setLimit(limit + ROWS_PER_STEP)}>
          {rows.length > limit + ROWS_PER_STEP
            ? t(`Show more of ${rows.length} rows`, `显示更多（共 ${rows.length} 行）`)
            : t(`Show all ${rows.length} rows`, `显示全部 ${rows.length} 行`)}
        </Button>
      )}
    </div>
  );
}
