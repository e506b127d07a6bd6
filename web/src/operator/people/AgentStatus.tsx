import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { clientOf } from '../../api/client';
import { AgentState, ShopFloorService } from '../../gen/millpool/v1/shopfloor_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Pill } from '../../ui/Pill';

const shopFloorService = clientOf(ShopFloorService);

export function AgentStatus({ plantId }: { plantId: string }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { data, isError } = useQuery({
    queryKey: ['operator', 'agent', plantId],
    queryFn: () => shopFloorService.getAgentStatus({ plantId }),
    refetchInterval: 15_000,
  });
  if (isError) return <Pill tone="neutral">{t('Agent status unknown', '代理状态未知')}</Pill>;
  if (!data) return null;
  if (data.state === AgentState.NONE) return <Pill tone="neutral">{t('Manual reports', '手动报工')}</Pill>;
  if (data.state === AgentState.CONNECTED) {
    const faults = data.faults.length;
    if (faults === 0) return <Pill tone="good">{t('Agent connected', '代理在线')}</Pill>;
    return <Pill tone="warning">{t(`Agent faults: ${faults}`, `代理有 ${faults} 项故障`)}</Pill>;
  }
  const since = format.dateTime(data.offlineSinceS);
  return (
    <>
      <Pill tone="bad">{t('Agent offline', '代理离线')}</Pill>
      {data.offlineSinceS > 0 && <span className="small-print">{t(`since ${since}`, `${since} 起`)}</span>}
    </>
  );
}
