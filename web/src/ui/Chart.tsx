import { BarChart, LineChart } from 'echarts/charts';
import { GridComponent, LegendComponent, TooltipComponent } from 'echarts/components';
import { type EChartsCoreOption, type EChartsType, init, use as register } from 'echarts/core';
import { CanvasRenderer } from 'echarts/renderers';
import { type ReactNode, useEffect, useRef } from 'react';
import { SERIES_COLORS } from '../shell/theme';

register([BarChart, LineChart, GridComponent, LegendComponent, TooltipComponent, CanvasRenderer]);

interface Props {
  option: EChartsCoreOption;
  /** What the chart shows, for screen readers. */
  label: string;
  height?: number;
}

/** A line or bar chart. Tooltips are drawn on the canvas, so names in them cannot become markup. */
export function Chart({ option, label, height = 300 }: Props): ReactNode {
  const element = useRef<HTMLDivElement>(null);
  const chart = useRef<EChartsType>(undefined);
  useEffect(() => {
    const drawn = (chart.current = init(element.current));
    const observer = new ResizeObserver(() => drawn.resize());
    observer.observe(element.current!);
    return () => {
      observer.disconnect();
      drawn.dispose();
    };
  }, []);
  useEffect(() => {
    const tooltip = { trigger: 'axis', confine: true, ...(option.tooltip as object), renderMode: 'richText' };
    chart.current?.setOption(
      { color: SERIES_COLORS, animation: false, ...option, tooltip },
      { replaceMerge: ['series'] },
    );
  }, [option]);
  return <div ref={element} role="img" aria-label={label} style={{ height, minWidth: 0 }} />;
}
