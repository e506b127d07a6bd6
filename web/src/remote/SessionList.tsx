import { Table, type TableColumnsType } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { Session } from '../gen/millpool/v1/remote_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { useMachineName } from '../orders/api';
import { Loaded } from '../ui/Loaded';
import { Pill } from '../ui/Pill';
import { useSessions } from './api';
import { HolderName } from './CompanyName';

interface Props {
  bookingId?: string;
  /** How many sub-lots that booking has. */
  subLots?: number;
}

/** The remote sessions that the caller may see. */
export default function SessionList({ bookingId = '', subLots = 1 }: Props): ReactNode {
  const [t, format, machineName] = [useT(), useFormat(), useMachineName()];
  const query = useSessions(bookingId, subLots);
  const columns: TableColumnsType<Session> = [
    { title: t('Session', '会话'), render: (_, { id }) => <Link to={`/sessions/${id}`}>{id}</Link> },
    {
      title: t('Machine and order', '设备与订单'),
      render: (_, session) => (
        <>
          {machineName(session.machineId)}
          <div className="muted">
            {session.bookingId} · {t(`operation ${session.operation + 1}`, `工序 ${session.operation + 1}`)}
          </div>
        </>
      ),
    },
    {
      title: t('Buyer', '需求方'),
      render: (_, session) => <HolderName session={session} />,
      responsive: ['md'],
      hidden: bookingId !== '',
    },
    { title: t('Opened', '开始时间'), responsive: ['md'], render: (_, { openedAtS }) => format.dateTime(openedAtS) },
    {
      title: t('Status', '状态'),
      render: (_, { closedAtS }) =>
        closedAtS ? <Pill>{t('Closed', '已结束')}</Pill> : <Pill tone="good">{t('Open', '进行中')}</Pill>,
    },
  ];
  const empty = t(
    'No remote sessions yet. A buyer opens one from an order, during an operation’s time on the machine.',
    '暂无远程操作。需求方可在工序的加工时段内，从订单页面发起。',
  );
  return (
    <Loaded query={query}>
      {(sessions) => (
        <Table
          rowKey="id"
          size="middle"
          columns={columns}
          dataSource={sessions}
          locale={{ emptyText: <p className="muted">{empty}</p> }}
          pagination={{ pageSize: 20, hideOnSinglePage: true, showSizeChanger: false }}
        />
      )}
    </Loaded>
  );
}
