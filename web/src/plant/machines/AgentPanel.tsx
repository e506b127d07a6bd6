import { useQuery } from '@tanstack/react-query';
import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { AgentState, type GetAgentStatusResponse } from '../../gen/millpool/v1/shopfloor_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { Loaded } from '../../ui/Loaded';
import { POLL_MS, shopFloorService, useMachineName } from '../common/data';
import { Pill } from '../../ui/Pill';
import { usePlant } from '../plants/chosen';

function Connection({ status }: { status: GetAgentStatusResponse }): ReactNode {
  const [t, format, plant] = [useT(), useFormat(), usePlant()];
  if (status.state === AgentState.CONNECTED) {
    return (
      <>
        <Pill tone="good">{t('Connected', '已连接')}</Pill>
        <span className="muted">{status.agentId}</span>
      </>
    );
  }
  if (status.state === AgentState.OFFLINE) {
    const since = format.dateTime(status.offlineSinceS, plant.timeZone);
    return (
      <>
        <Pill tone="bad">{t('Offline', '离线')}</Pill>
        <span>
          {status.offlineSinceS > 0n &&
            t(
              `Since ${since}. The plant keeps its work and gets no new orders. `,
              `自 ${since} 起离线，已派任务保留，但不再接收新订单。`,
            )}
          {t(
            `Check that ${status.agentId} is running and can reach the network.`,
            `请检查 ${status.agentId} 是否在运行、网络是否正常。`,
          )}
        </span>
      </>
    );
  }
  return (
    <>
      <Pill>{t('Manual reporting', '手动报工')}</Pill>
      <span className="muted">
        {t(
          'This plant has no agent and needs none. Machine states follow what you report on the dispatch list.',
          '本厂未接入采集代理，不影响接单；设备状态随人工报工更新。',
        )}
      </span>
    </>
  );
}

/** The agent's connection, and its faults with their remedies. */
export function AgentPanel(): ReactNode {
  const [t, server, machineName, plantId] = [useT(), useServerText(), useMachineName(), usePlant().id];
  const query = useQuery({
    queryKey: ['plant-agent', plantId],
    queryFn: () => shopFloorService.getAgentStatus({ plantId }),
    refetchInterval: POLL_MS,
  });
  return (
    <section className="panel stack" aria-label={t('Agent', '采集代理')}>
      <Loaded query={query}>
        {(status) => (
          <>
            <div className="row">
              <b>{t('Agent', '采集代理')}</b>
              <Connection status={status} />
            </div>
            {status.faults.map(({ machineId, code, message, typedMessage, remedy, typedRemedy }, index) => (
              <Alert
                key={index}
                type="error"
                showIcon
                title={machineId ? machineName(machineId) : t('The agent itself', '采集代理本身')}
                description={
                  <>
                    <div>
                      {code === 'no_connection'
                        ? t('The agent cannot connect.', '采集代理无法连接。')
                        : server.text(message, typedMessage)}
                    </div>
                    <b>{t('What to do: ', '处理方法：')}</b>
                    {server.text(remedy, typedRemedy)}
                    {code === 'no_connection' && (
                      <details className="plant-notes">
                        <summary>{t('Technical details', '技术详情')}</summary>
                        {server.text(message, typedMessage)}
                      </details>
                    )}
                  </>
                }
              />
            ))}
          </>
        )}
      </Loaded>
    </section>
  );
}
