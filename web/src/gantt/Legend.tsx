import type { ReactNode } from 'react';
import { useT } from '../i18n';
import { STATES } from './palette';

export interface LegendItem {
  name: string;
  fill: string;
  mark?: string;
}

interface Props {
  /** The chart's colours. The entry for pauses is added. */
  items: LegendItem[];
  /** The chart's other marks, and its own keys. */
  help: string;
  helpId: string;
}

/** The colours under a chart. The rarer marks and the keys are folded. */
export function Legend({ items, help, helpId }: Props): ReactNode {
  const t = useT();
  const pause: LegendItem = { name: t('Paused', '暂停时段'), fill: STATES.planned.pale };

  return (
    <div className="gantt-foot">
      <ul className="gantt-legend" aria-label={t('Legend', '图例')}>
        {[...items, pause].map(({ name, fill, mark }) => (
          <li key={name}>
            <i aria-hidden style={{ background: fill }}>
              {mark}
            </i>
            {name}
          </li>
        ))}
      </ul>
      <details className="small-print">
        <summary>{t('Marks and keys', '标记与操作')}</summary>
        <div id={helpId}>
          <div>{help}</div>
          {t(
            'Drag, scroll or use the arrow keys to pan. Pinch, Ctrl+scroll or + and − zoom. F fits all, Home returns to now. N and P select the next and previous operation; Esc clears the selection.',
            '拖动、滚轮或方向键平移；双指捏合、Ctrl+滚轮或 +、− 键缩放；F 键全览，Home 键回到现在；N、P 键选择下一道、上一道工序，Esc 键取消选择。',
          )}
        </div>
      </details>
    </div>
  );
}
