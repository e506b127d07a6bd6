import type { ReactNode } from 'react';
import { IndicatorGroup } from '../../gen/millpool/v1/plan_pb';
import { useT } from '../../i18n';
import { Page } from '../../ui/Page';
import { usePlant } from '../plants/chosen';
import IndicatorsView from './IndicatorsView';

export default function ReportsPage(): ReactNode {
  const [t, plant] = [useT(), usePlant()];
  return (
    <Page
      title={t('Reports', '效率报表')}
      hint={t('How the time that you lent to the alliance was used.', '统计共享给联盟的设备时间的使用情况。')}
    >
      <IndicatorsView plantId={plant.id} group={IndicatorGroup.MACHINE} zone={plant.timeZone} />
    </Page>
  );
}
