import { MinusOutlined, PlusOutlined } from '@ant-design/icons';
import { Button, Space } from 'antd';
import { type ReactNode, useEffect, useId, useMemo, useRef, useState } from 'react';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { BarTip, Selection } from './BarDetails';
import { GanttCanvas, type Point } from './GanttCanvas';
import { Legend } from './Legend';
import type { Bar, Model } from './model';
import { AXIS_HEIGHT, ROW_HEIGHT } from './viewport';

interface Props {
  model: Model;
  /** The booking that the plan is filtered by; it is highlighted and brought into view. */
  booking: string;
  toolbar: ReactNode;
}

export function Gantt({ model, booking, toolbar }: Props): ReactNode {
  const [t, now, helpId] = [useT(), useNow(1000), useId()];
  const canvas = useRef<HTMLCanvasElement>(null);
  const chart = useRef<GanttCanvas>(undefined);
  const fitted = useRef('');
  const [hover, setHover] = useState<Point & { bar: Bar }>();
  const [selectedKey, setSelectedKey] = useState<string>();
  const selected = useMemo(() => model.bars.find((bar) => bar.key === selectedKey), [model, selectedKey]);
  const highlightedId = selected?.bookingId ?? booking;
  const highlighted = useMemo(
    () =>
      model.bars
        .filter((bar) => bar.bookingId === highlightedId)
        .sort((a, b) => a.subLot - b.subLot || a.operation - b.operation),
    [model, highlightedId],
  );

  useEffect(() => {
    const created = new GanttCanvas(canvas.current!, {
      onHover: setHover,
      onSelect: (bar) => setSelectedKey(bar?.key),
    });
    chart.current = created;
    fitted.current = '';
    return () => created.stop();
  }, []);
  useEffect(() => {
    chart.current?.show({ model, highlighted, selected, now, t });
    if (booking && fitted.current !== booking)
      chart.current?.fit(model.bars.filter((bar) => bar.bookingId === booking));
    fitted.current = booking;
  }, [model, highlighted, selected, now, t, booking]);

  const hoveredRow = hover && model.rows[hover.bar.row];
  const [machines, bars] = [model.machines, model.bars.length];
  return (
    <>
      <div className="gantt-toolbar">
        {toolbar}
        <Space.Compact>
          <Button aria-label={t('Zoom out', '缩小')} icon={<MinusOutlined />} onClick={() => chart.current?.zoom(-1)} />
          <Button aria-label={t('Zoom in', '放大')} icon={<PlusOutlined />} onClick={() => chart.current?.zoom(1)} />
          <Button onClick={() => chart.current?.showNow()}>{t('Now', '现在')}</Button>
          <Button onClick={() => chart.current?.fit()}>{t('Fit all', '全览')}</Button>
        </Space.Compact>
      </div>
      <div className="gantt-stage">
        <canvas
          ref={canvas}
          role="application"
          tabIndex={0}
          aria-label={t(
            `Gantt chart. Machines: ${machines}. Operations: ${bars}. The table view lists the same plan.`,
            `甘特图：${machines} 台设备，${bars} 道工序。表格视图列出相同内容。`,
          )}
          aria-describedby={helpId}
          style={{ maxHeight: AXIS_HEIGHT + Math.max(4, model.rows.length) * ROW_HEIGHT }}
        />
        {machines === 0 && (
          <div className="gantt-nothing muted">{t('No machine matches the filters.', '没有符合筛选条件的设备。')}</div>
        )}
        {hoveredRow && <BarTip {...hover} row={hoveredRow} width={canvas.current?.clientWidth ?? 0} />}
      </div>
      <div aria-live="polite">
        {selected && (
          <Selection bar={selected} row={model.rows[selected.row]!} onClear={() => setSelectedKey(undefined)} />
        )}
      </div>
      <div className="gantt-foot">
        <Legend />
        <details className="small-print">
          <summary>{t('Mouse and keys', '操作说明')}</summary>
          <span id={helpId}>
            {t(
              'Drag, scroll or use the arrow keys to pan. Pinch, Ctrl+scroll or + and − zoom. F fits all, Home returns to now. N and P select the next and previous operation; Esc clears the selection.',
              '拖动、滚轮或方向键平移；双指捏合、Ctrl+滚轮或 +、− 键缩放；F 键全览，Home 键回到现在；N、P 键选择下一道、上一道工序，Esc 键取消选择。',
            )}
          </span>
        </details>
      </div>
    </>
  );
}
