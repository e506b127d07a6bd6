import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { INK, STATES } from './palette';

export function Legend(): ReactNode {
  const t = useT();
  const { planned, frozen, running, finished, held, atRisk } = STATES;
  const items = [
    ...[planned, frozen, running, finished, held, atRisk].map(({ fill, name }) => [fill, name(t)]),
    [INK.changeover, t('Changeover', '换型')],
    [INK.open, t('Lent', '共享时段')],
    [INK.closed, t('Not lent, or down', '未共享或停机')],
  ];
  return (
    <ul className="gantt-legend" aria-label={t('Legend', '图例')}>
      {items.map(([background, name]) => (
        <li key={background}>
          <i style={{ background }} />
          {name}
        </li>
      ))}
      <li>
        <i style={{ background: INK.now, width: 2, boxShadow: 'none' }} />
        {t('Now', '当前时间')}
      </li>
    </ul>
  );
}
