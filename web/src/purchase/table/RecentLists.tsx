import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';
import { NEW_PURCHASE } from '../paths';
import { statusText, useRecentLists } from './lists';

export function RecentLists(): ReactNode {
  const [t, format, lists] = [useT(), useFormat(), useRecentLists()];
  if (lists.length === 0) return null;
  const title = t('Recent imports', '最近的导入');
  return (
    <Section title={title}>
      <PlainTable
        label={title}
        rows={lists}
        columns={[
          {
            title: t('File', '文件'),
            cell: ({ id, name }) => (
              <Link to={`${NEW_PURCHASE}?view=table&${new URLSearchParams({ list: id })}`}>{name || id}</Link>
            ),
          },
          { title: t('Time', '时间'), cell: ({ createdAtS }) => format.dateTime(createdAtS), isExtra: true },
          { title: t('Status', '状态'), cell: (list) => statusText(list, t) },
        ]}
      />
    </Section>
  );
}
