import type { ReactNode } from 'react';
import { useT } from '../i18n';

export type Compared = [label: string, before: string, after: string];

/** Values before and after a change; those that differ are bold. */
export function Comparison({
  rows,
  titles,
}: {
  rows: Compared[];
  titles?: [before: string, after: string];
}): ReactNode {
  const t = useT();
  return (
    <table className="comparison">
      <thead>
        <tr>
          <td />
          <th scope="col">{titles?.[0] ?? t('Now', '当前')}</th>
          <th scope="col">{titles?.[1] ?? t('After the change', '修改后')}</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(([label, before, after]) => (
          <tr key={label}>
            <th scope="row">{label}</th>
            <td>{before}</td>
            <td>{before === after ? after : <strong>{after}</strong>}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
