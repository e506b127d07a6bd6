import { useQuery } from '@tanstack/react-query';
import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { request } from '../api/http';
import { useWrite } from '../api/useWrite';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { adminService } from '../operator/data';
import { Figures } from '../ui/Figures';
import { ProblemAlert } from '../ui/ProblemAlert';

/** The response of deploy/demo/src/gateway.rs, which comes once the killed node has caught up. */
interface Outage {
  killedNode: number;
  newLeader: number;
  takeoverMs: number;
  bookings: number;
  bookingsLost: number;
}

async function killLeader(): Promise<Outage> {
  const response = await request('/demo/failover', { method: 'POST' });
  return (await response.json()) as Outage;
}

function Result({ outage }: { outage: Outage }): ReactNode {
  const t = useT();
  const format = useFormat();
  const { killedNode, newLeader, takeoverMs, bookings, bookingsLost } = outage;
  const node = (id: number): string => t(`Node ${id}`, `节点 ${id}`);

  return (
    <Figures
      figures={[
        { label: t('Killed', '被终止'), value: node(killedNode), note: t('Back, and up to date', '已重启并同步') },
        {
          label: t('Took over', '接任'),
          value: node(newLeader),
          note: t(`After ${format.number(takeoverMs / 1000, 1)} s`, `用时 ${format.number(takeoverMs / 1000, 1)} 秒`),
        },
        {
          label: t('Bookings lost', '丢失订单'),
          value: format.number(bookingsLost),
          note: t(`Of ${bookings} confirmed to the buyers`, `已核对全部 ${bookings} 个模拟订单`),
          isAlarming: bookingsLost > 0,
        },
      ]}
    />
  );
}

/** Has the demo program kill the leading coordinator while buyers book. */
export default function Failover({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  const [outage, setOutage] = useState<Outage>();
  const status = useQuery({ queryKey: ['demo', 'status'], queryFn: () => adminService.getStatus({}), gcTime: 0 });
  const kill = useWrite(async () => {
    setOutage(undefined);
    setOutage(await killLeader());
  });

  const leader = outage?.newLeader ?? status.data?.leaderId;
  return (
    <Modal open title={t('Kill the leader', '终止主节点')} width={640} footer={null} onCancel={onClose}>
      <div className="stack">
        <div>
          {t('Three servers hold every booking.', '每笔订单都保存在三台服务器上。')}
          {Boolean(leader) && t(` Node ${leader} leads.`, `当前主节点是节点 ${leader}。`)}
        </div>
        <div role="status">
          {kill.pending && t('The others are taking over…', '其余节点正在接管…')}
          {outage && <Result outage={outage} />}
        </div>
        <ProblemAlert problem={kill.problem} />
        <Button type="primary" danger loading={kill.pending} onClick={() => void kill.run(undefined)}>
          {t('Kill it while buyers book', '在下单过程中强制终止它')}
        </Button>
      </div>
    </Modal>
  );
}
