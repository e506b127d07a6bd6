import { Tabs } from 'antd';
import type { ReactNode } from 'react';
import { useSearchParams } from 'react-router';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { useCalendar, useMachines } from '../common/data';
import { NextStep } from '../setup/NextStep';
import { BoardTab } from './BoardTab';
import { OffersTab } from './OffersTab';
import { ShiftsTab } from './ShiftsTab';
import './calendar.css';

export default function CalendarPage(): ReactNode {
  const [t, machines, query] = [useT(), useMachines(), useCalendar()];
  const [search, setSearch] = useSearchParams();
  const board = (calendar: Calendar): ReactNode => (
    <Loaded query={machines}>
      {(all) => (all.length > 0 ? <BoardTab machines={all} calendar={calendar} /> : <NextStep />)}
    </Loaded>
  );
  return (
    <Page
      wide
      title={t('Calendar', '产能日历')}
      hint={t(
        'Drag across the board to lend time, or to block it. Own orders are on the planning board.',
        '在看板上横向拖选，即可共享或占用时段。自有订单请到排产看板安排。',
      )}
    >
      <Loaded query={query}>
        {(calendar) => (
          <Tabs
            destroyOnHidden
            activeKey={['shifts', 'offers'].find((tab) => tab === search.get('tab')) ?? 'board'}
            onChange={(tab) => setSearch({ tab }, { replace: true })}
            items={[
              { key: 'board', label: t('Board', '看板'), children: board(calendar) },
              {
                key: 'shifts',
                label: t('Shifts and holidays', '班次与节假日'),
                children: <ShiftsTab calendar={calendar} />,
              },
              { key: 'offers', label: t('Offers', '共享与加班'), children: <OffersTab calendar={calendar} /> },
            ]}
          />
        )}
      </Loaded>
    </Page>
  );
}
