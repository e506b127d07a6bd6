import { useQuery } from '@tanstack/react-query';
import { Alert, Segmented } from 'antd';
import { type ReactNode, useState } from 'react';
import { listAll } from '../../api/client';
import { IndicatorGrain, IndicatorGroup, type Indicators } from '../../gen/millpool/v1/plan_pb';
import { useT } from '../../i18n';
import { browserZone, useFormat } from '../../lib/format';
import { Loaded } from '../../ui/Loaded';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { capacityService, listMachines, planService } from '../common/data';
import { HoursChart, type Row, SharesChart } from './IndicatorCharts';
import { measures } from './measures';
import { type Period, PeriodPicker, rangeOf } from './PeriodPicker';
import './reports.css';

interface Props {
  /** The whole alliance without it. */
  plantId?: string;
  /** What is compared. */
  group: IndicatorGroup;
  /** The time zone of dates; the browser's by default. */
  zone?: string;
}

interface Report {
  total: Indicators | undefined;
  days: Indicators[];
  groups: Row[];
}

function namesOf(group: IndicatorGroup, plantId: string): Promise<{ id: string; name: string }[]> {
  if (group === IndicatorGroup.MACHINE) return listMachines(plantId);
  if (group === IndicatorGroup.PLANT) {
    return listAll(
      (page) => capacityService.listPlants({ page }),
      (response) => response.plants,
    );
  }
  return listAll(
    (page) => capacityService.listMembers({ page }),
    (response) => response.members,
  );
}

async function loadReport({ plantId = '', group, zone }: Props & { zone: string }, period: Period): Promise<Report> {
  const filter = { plantId, ...rangeOf(period, zone) };
  const [total, days, groups, named] = await Promise.all([
    planService.getIndicators(filter),
    planService.getIndicators({ ...filter, grain: IndicatorGrain.DAY }),
    planService.getIndicators({ ...filter, group }),
    namesOf(group, plantId),
  ]);
  const names = new Map(named.map(({ id, name }) => [id, name]));
  return {
    total: total.indicators[0],
    days: days.indicators,
    groups: groups.indicators.map((figures) => ({ name: names.get(figures.groupId) ?? figures.groupId, figures })),
  };
}

function hours(seconds: bigint): string {
  return (Number(seconds) / 3600).toFixed(1);
}

function Headline({ total }: { total: Indicators }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const energyKwh = Number(total.energyMeasuredWh + total.energyModelledWh) / 1000;
  const shares = measures(t).filter(({ key }) => key !== 'availability' && key !== 'effectiveness');
  const figures = [
    ...shares.map(({ key, name, short }) => [
      name,
      (total[key] ?? 0) > 1 ? '> 100%' : format.percent(total[key]),
      short,
    ]),
    [
      t('Good pieces', '合格件数'),
      format.number(total.piecesGood),
      t(`${format.number(total.piecesScrapped)} scrapped`, `报废 ${format.number(total.piecesScrapped)} 件`),
    ],
    [
      t('Own work', '自有订单工时'),
      `${hours(total.ownS)} ${t('h', '小时')}`,
      t('Reported or assumed; part of no ratio', '按报工或计划推定，不计入各项比率'),
    ],
    [t('Energy', '能耗'), `${format.number(energyKwh, 1)} kWh`, format.carbon(total.carbonG)],
  ];
  return (
    <dl className="report-headline">
      {figures.map(([name, value, note]) => (
        <div key={name} className="panel">
          <dt>{name}</dt>
          <dd className="figure">{value}</dd>
          <dd className="muted">{note}</dd>
        </div>
      ))}
    </dl>
  );
}

function Figures({ days, groups, groupName }: { days: Row[]; groups: Row[]; groupName: string }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const [isByDay, setByDay] = useState(false);
  const figure = (title: string, of: (figures: Indicators) => string): Column<Row> => ({
    title,
    isFigure: true,
    cell: ({ figures }) => of(figures),
  });
  return (
    <section className="panel">
      <div className="report-head">
        <h2>{t('Figures', '明细数据')}</h2>
        <Segmented
          aria-label={t('Rows', '统计维度')}
          value={isByDay}
          onChange={setByDay}
          options={[
            { value: false, label: groupName },
            { value: true, label: t('Day', '日期') },
          ]}
        />
      </div>
      <PlainTable
        label={t('Figures', '明细数据')}
        rows={isByDay ? days : groups}
        columns={[
          { title: isByDay ? t('Day', '日期') : groupName, cell: ({ name }) => <span className="figure">{name}</span> },
          figure(t('Lent (h)', '共享（小时）'), (of) => hours(of.plannedBusyS)),
          figure(t('Producing (h)', '加工（小时）'), (of) => hours(of.productionS)),
          figure(t('Own work (h)', '自有订单（小时）'), (of) => hours(of.ownS)),
          figure(t('No data (h)', '无数据（小时）'), (of) => hours(of.unknownS)),
          ...measures(t).map(({ key, name }) => figure(name, (of) => format.percent(of[key]))),
          figure(t('Good', '合格'), (of) => format.number(of.piecesGood)),
          figure(t('Scrapped', '报废'), (of) => format.number(of.piecesScrapped)),
        ]}
      />
    </section>
  );
}

/** Utilisation and OEE of a plant or of the alliance, by day and by `group`. */
export default function IndicatorsView({ plantId, group, zone = browserZone }: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const [period, setPeriod] = useState<Period>(7);
  const report = useQuery({
    queryKey: ['indicators', plantId, group, zone, period],
    queryFn: () => loadReport({ plantId, group, zone }, period),
    refetchInterval: 30_000,
  });
  const firstDay = report.data?.days[0];
  const dayStart = format.time(firstDay?.startS ?? 0, zone);
  const groupName =
    group === IndicatorGroup.MACHINE
      ? t('Machine', '设备')
      : group === IndicatorGroup.PLANT
        ? t('Plant', '工厂')
        : t('Member', '成员企业');

  function show({ total, days, groups }: Report): ReactNode {
    if (!total) {
      return (
        <div className="panel report-empty muted">
          {t(
            'There are no figures for this period. They appear once machines are lent and work is reported.',
            '该时段暂无数据。设备共享并报工后，这里会显示统计结果。',
          )}
        </div>
      );
    }
    const dayRows = days.map((figures) => ({ name: format.date(figures.startS, zone), figures }));
    return (
      <>
        <Headline total={total} />
        {(total.oee ?? 0) > 1 && (
          <Alert
            type="info"
            showIcon
            title={t(
              'More work was reported as finished than fits into the lent time of this period, so OEE says little. Choose a longer period, and report starts and finishes when they happen.',
              '该时段报完工的定额工时超过了共享时间，OEE 暂无参考意义。请选择更长的统计周期，并及时报开工、完工。',
            )}
          />
        )}
        <div className="report-pair">
          <SharesChart kind="line" title={t('Efficiency by day', '每日效率')} rows={dayRows} />
          <HoursChart title={t('Use of lent hours by day', '每日共享工时构成')} rows={dayRows} />
        </div>
        <SharesChart
          kind="bar"
          title={t(`Efficiency by ${groupName.toLowerCase()}`, `各${groupName}效率`)}
          rows={groups}
        />
        <Figures days={dayRows} groups={groups} groupName={groupName} />
      </>
    );
  }

  return (
    <div className="stack">
      <PeriodPicker period={period} zone={zone} onChange={setPeriod} />
      <Loaded query={report}>{show}</Loaded>
      <section className="panel">
        <h2>{t('What the measures mean', '指标说明')}</h2>
        <dl className="report-meanings">
          {measures(t).map(({ key, name, meaning }) => (
            <div key={key}>
              <dt>{name}</dt>
              <dd className="muted">{meaning}</dd>
            </div>
          ))}
        </dl>
        {firstDay && (
          <p className="muted report-days">
            {t(
              `A day is the alliance's day, which begins at ${dayStart}.`,
              `按联盟的统计日划分，每日从 ${dayStart} 起算。`,
            )}
          </p>
        )}
      </section>
    </div>
  );
}
