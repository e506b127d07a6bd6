import type { Translate } from '../../i18n';
import { PERCENT, scaled, signed, yuan } from '../../lib/units';
import type { PolicyField, PolicyGroup } from './policyFields';

const DAY_S = 86_400;

export function workingHoursGroup(t: Translate): PolicyGroup {
  const hour = { unit: scaled(t('o’clock', '点'), 3600), max: DAY_S };
  return {
    title: t('Working hours', '工作时间'),
    hint: t(
      'Deadlines to answer, send and inspect count these hours. Plants set their own shifts.',
      '答复、发货和验收的时限按此计算；设备班次由各工厂自行设置。',
    ),
    fields: [
      {
        path: 'fulfilment.workdays',
        label: t('Working days a week', '每周工作日'),
        help: t('Counted from Monday.', '从周一算起。'),
        unit: scaled(t('days', '天'), 1),
        min: 1,
        max: 7,
      },
      {
        ...hour,
        path: 'fulfilment.workday_start_s',
        label: t('Working day starts', '上班时间'),
        help: t('8.5 is 08:30.', '8.5 表示 08:30。'),
      },
      { ...hour, path: 'fulfilment.workday_end_s', label: t('Working day ends', '下班时间') },
    ],
  };
}

/** The other numbers of the policy's fulfilment rules. */
export function fulfilmentFields(t: Translate): PolicyField[] {
  const working = { unit: scaled(t('working h', '工作小时'), 3600), max: 200 * 3600 };
  const days = { unit: scaled(t('days', '天'), DAY_S), max: 3660 * DAY_S };
  const share = { unit: PERCENT, max: 10_000 };
  const degrees = (most: number): Omit<PolicyField, 'path' | 'label'> => ({
    unit: signed(scaled('°', 1e6)),
    min: -most * 1e6,
    max: most * 1e6,
  });
  const fields: PolicyField[] = [
    {
      ...share,
      path: 'service_level_bp',
      label: t('Service level', '目标按期率'),
      help: t(
        'Reserves are sized to keep this share of promises: 50 to 99.9, or 0 for a flat buffer.',
        '按此比例为每个订单计算交期余量，可填 50 至 99.9；填 0 则使用固定余量。',
      ),
      max: 9990,
    },
    {
      ...share,
      path: 'time_spread_bp',
      label: t('Assumed time spread', '初始工时波动'),
      help: t('How far actual times vary, until finished work shows it.', '完工记录不足时，假定实际工时的波动幅度。'),
    },
    {
      path: 'overtime_limit_fen',
      label: t('Overtime limit per order', '每单保交期加班费上限'),
      help: t(
        'What the member at fault or the alliance may pay to keep a promise. 0 buys none.',
        '为保交期而加班时，责任企业或联盟最多承担的金额；填 0 则不安排。',
      ),
      unit: yuan(t),
      max: 10_000_000,
    },
    {
      ...working,
      path: 'offer_ahead_s',
      label: t('Offer ahead', '派单提前量'),
      help: t('Before material must leave, plus the plant’s notice.', '在发料前多久派单，另加工厂的提前通知期。'),
    },
    {
      ...working,
      path: 'review_s',
      label: t('Time to review a job', '接单时限'),
      help: t('Silence declines.', '超时视为拒单。'),
    },
    {
      ...working,
      path: 'answer_s',
      label: t('Time to answer', '答复时限'),
      help: t('For a counter, a rejection or a notice.', '适用于议价、拒收和变更通知。'),
    },
    {
      ...working,
      path: 'material_transit_s',
      label: t('Material in transit', '来料在途时间'),
      help: t('Planned when the buyer sends it.', '需求方发料时计入排产。'),
    },
    {
      ...working,
      path: 'first_article_s',
      label: t('First-article approval', '首件确认时限'),
      help: t('Planned and priced as setup. Silence approves.', '按调机时间排产计价，超时视为合格。'),
    },
    { ...days, path: 'receipt_s', label: t('Automatic receipt after', '自动签收期限') },
    { ...days, path: 'acceptance_s', label: t('Automatic acceptance after', '自动验收期限') },
    { ...days, path: 'backdate_s', label: t('Backdate or withdraw within', '补录与撤回期限') },
    { ...days, path: 'timeline_keep_s', label: t('Keep timelines for', '动态与留言保留期') },
    {
      ...share,
      path: 'stand_in_limit_bp',
      label: t('Stand-in limit', '转厂差价上限'),
      help: t('Above this share of the job’s price, the buyer is asked.', '差价超过任务价格的此比例时，由需求方决定。'),
    },
    {
      ...share,
      path: 'early_overrun_bp',
      label: t('Early overrun', '超时提前申报范围'),
      help: t(
        'An overrun reported within this share of the lot becomes a counter.',
        '完成数量在此比例内申报的超时按议价处理。',
      ),
    },
    {
      ...share,
      path: 'duration_min_bp',
      label: t('Shortest plausible run', '最短合理工时'),
      help: t('Of the planned time. A quicker finish needs confirmation.', '实际工时低于计划的此比例时需核实。'),
    },
    {
      path: 'plant_change_fen',
      label: t('Saving to change plants', '换厂所需节省额'),
      help: t('For provisional jobs.', '仅适用于暂定任务。'),
      unit: yuan(t),
      max: 100_000_000,
    },
    {
      path: 'assumed_power_w',
      label: t('Assumed power', '默认功率'),
      help: t('For the carbon of machines without power figures.', '用于估算未填功率设备的碳排放。'),
      unit: scaled('kW', 1000),
      max: 1_000_000,
    },
    { ...degrees(90), path: 'grid_origin.latitude_e6', label: t('Latitude of the origin', '联盟原点纬度') },
    { ...degrees(180), path: 'grid_origin.longitude_e6', label: t('Longitude of the origin', '联盟原点经度') },
  ];
  return fields.map((field) => ({ ...field, path: `fulfilment.${field.path}` }));
}
