import type { Indicators } from '../../gen/millpool/v1/plan_pb';
import type { Translate } from '../../i18n';

export interface Measure {
  key: 'oee' | 'allocation' | 'utilisation' | 'availability' | 'effectiveness' | 'quality';
  name: string;
  /** The definition in a few words. */
  short: string;
  meaning: string;
}

/** The indicators of ISO 22400-2, in plain words. */
export function measures(t: Translate): Measure[] {
  return [
    {
      key: 'oee',
      name: t('OEE', '综合效率 OEE'),
      short: t('Lent time that became good pieces', '共享时间中产出合格品的比例'),
      meaning: t(
        'Overall equipment effectiveness: availability × performance × quality. Lent time without orders lowers it too.',
        '设备综合效率 = 时间开动率 × 性能开动率 × 合格率。已共享但没有订单的时间也会拉低该值。',
      ),
    },
    {
      key: 'allocation',
      name: t('Load', '负荷率'),
      short: t('Lent time with a job on the machine', '共享时间中有任务的比例'),
      meaning: t(
        'Time with a job on the machine ÷ lent time. A low figure means that there is room for more orders.',
        '有任务的时间 ÷ 共享时间。数值低说明还能接更多订单。',
      ),
    },
    {
      key: 'utilisation',
      name: t('Utilisation', '利用率'),
      short: t('Job time spent producing', '任务时间中实际加工的比例'),
      meaning: t(
        'Producing time ÷ time with a job on the machine. Setups, waits and faults lower it. Without an agent, all time from start to finish counts as producing, unless the machine is down.',
        '加工时间 ÷ 有任务的时间。调机、等待和故障会拉低该值。未接入采集代理时，开工到完工之间除停机外均计为加工时间。',
      ),
    },
    {
      key: 'availability',
      name: t('Availability', '时间开动率'),
      short: t('Lent time spent producing', '共享时间中实际加工的比例'),
      meaning: t(
        'Producing time ÷ lent time. Maintenance does not count as lent.',
        '加工时间 ÷ 共享时间。保养时间不计入共享时间。',
      ),
    },
    {
      key: 'effectiveness',
      name: t('Performance', '性能开动率'),
      short: t('Planned against actual run time', '定额工时与实际工时之比'),
      meaning: t(
        'Planned run time of the pieces made ÷ producing time. Pieces count when their operation ends, so performance and OEE can exceed 100% in a short period.',
        '产出件数的定额工时 ÷ 加工时间。件数在工序完工时计入，因此短期内性能开动率和 OEE 可能超过 100%。',
      ),
    },
    {
      key: 'quality',
      name: t('Quality', '合格率'),
      short: t('Good pieces among all made', '合格件数占总件数的比例'),
      meaning: t('Good pieces ÷ good and scrapped pieces.', '合格件数 ÷（合格件数 + 报废件数）。'),
    },
  ];
}

/** Lent hours by use: producing, setup, the rest of the time with a job, and time without one. */
export function hoursByUse(of: Pick<Indicators, 'plannedBusyS' | 'busyS' | 'productionS' | 'setupS'>): number[] {
  const seconds = [of.productionS, of.setupS, of.busyS - of.productionS - of.setupS, of.plannedBusyS - of.busyS];
  return seconds.map((value) => Math.max(0, Number(value)) / 3600);
}
