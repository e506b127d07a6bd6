import { Segmented } from 'antd';
import { type ReactNode, useSyncExternalStore } from 'react';
import { useT } from '../../i18n';
import { useParam } from '../../lib/useParam';
import { DayList } from './DayList';

const PHONE = '(max-width: 767px)';

function onResize(listener: () => void): () => void {
  addEventListener('resize', listener);
  return () => removeEventListener('resize', listener);
}

/** The chart. A phone starts with today's list instead, and can switch to tomorrow or the chart. */
export function BoardViews({ chart }: { chart: ReactNode }): ReactNode {
  const t = useT();
  const isPhone = useSyncExternalStore(onResize, () => matchMedia(PHONE).matches);
  const [view, setView] = useParam('view', 'today');
  const showsList = isPhone && view !== 'chart';

  return (
    <>
      {isPhone && (
        <Segmented
          block
          aria-label={t('View', '视图')}
          value={view}
          onChange={setView}
          options={[
            { value: 'today', label: t('Today', '今天') },
            { value: 'tomorrow', label: t('Tomorrow', '明天') },
            { value: 'chart', label: t('Chart', '甘特图') },
          ]}
        />
      )}
      {showsList && <DayList daysAhead={view === 'tomorrow' ? 1 : 0} />}
      {/* Only hidden, so that it keeps its search and selection when the phone is turned. */}
      <div hidden={showsList}>{chart}</div>
    </>
  );
}
