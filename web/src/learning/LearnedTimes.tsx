import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import type { GetLearnedTimesResponse, TimeRatio } from '../gen/millpool/v1/learning_pb';
import { useT } from '../i18n';
import { useMachineName } from '../orders/api';
import { Loaded } from '../ui/Loaded';
import { PlainTable } from '../ui/PlainTable';
import { Section } from '../ui/Section';
import { learningService } from './api';

interface RatiosProps {
  title: string;
  hint: string;
  rows: TimeRatio[];
  nameOf: (row: TimeRatio) => string;
}

function Ratios({ title, hint, rows, nameOf }: RatiosProps): ReactNode {
  const t = useT();
  const difference = ({ ratioPermille }: TimeRatio): string => {
    const percent = Math.round(ratioPermille / 10) - 100;
    if (percent === 0) return t('As expected', '相符');
    return percent > 0 ? t(`${percent}% longer`, `多 ${percent}%`) : t(`${-percent}% shorter`, `少 ${-percent}%`);
  };
  if (rows.length === 0) return null;
  return (
    <Section title={title} hint={hint}>
      <PlainTable
        label={title}
        rows={rows}
        columns={[
          { title: t('Name', '名称'), cell: nameOf },
          { title: t('Measured', '实测次数'), isFigure: true, cell: (row) => row.operations },
          { title: t('Actual time', '实际工时'), isFigure: true, cell: difference },
        ]}
      />
    </Section>
  );
}

function Machines({ rows }: { rows: TimeRatio[] }): ReactNode {
  const [t, machineName] = [useT(), useMachineName()];
  return (
    <Ratios
      title={t('Machines', '按设备')}
      hint={t(
        'Against what the same buyers’ work usually takes. If a machine is always slower, correct its speed.',
        '与同一需求方的订单通常所需工时相比。如某台设备持续偏慢，请修正其速度系数。',
      )}
      rows={rows}
      nameOf={(row) => machineName(row.subject)}
    />
  );
}

/** Actual against stated times, as far as the caller may see them. `buyerName` is for those who see all buyers. */
export function LearnedTimes({ buyerName }: { buyerName?: (id: string) => string }): ReactNode {
  const [t, { className }] = [useT(), useCatalogue()];
  const query = useQuery({ queryKey: ['learning', 'times'], queryFn: () => learningService.getLearnedTimes({}) });
  const show = ({ buyers, parts, programs, machines, isApplied }: GetLearnedTimesResponse): ReactNode => (
    <div className="stack">
      <div className="muted">
        {isApplied
          ? t(
              'New dates allow for these times. Prices use the stated times.',
              '新订单的交期会参考实际工时，价格仍按填报工时计算。',
            )
          : t('The alliance plans with the stated times only.', '联盟目前仅按填报工时排产。')}
      </div>
      {!programs && buyers.length + parts.length + machines.length === 0 && (
        <div className="panel empty-note">
          {t('No work with stated times has been finished yet.', '暂无按填报工时下单的完工记录。')}
        </div>
      )}
      <Ratios
        title={t('Stated times', '填报工时')}
        hint={t('The last 64 operations, without outliers.', '最近 64 道工序，已剔除异常值。')}
        rows={buyers}
        nameOf={(row) => buyerName?.(row.subject) ?? t('All your orders', '本企业全部订单')}
      />
      <Ratios
        title={t('NC programs', '数控程序')}
        hint={t('Time per piece with loading, against the estimate.', '单件工时（含装夹）与程序估算值相比。')}
        rows={programs ? [programs] : []}
        nameOf={() => t('All your programs', '本企业全部程序')}
      />
      <Ratios
        title={t('Parts', '按零件')}
        hint={t(
          'The last 16 lots of each, against the times that you stated.',
          '各零件最近 16 批，与当时填报的工时相比。',
        )}
        rows={parts}
        nameOf={(row) =>
          `${row.subject} · ${t('operation', '工序')} ${row.operation + 1} · ${className(row.className)}`
        }
      />
      {machines.length > 0 && <Machines rows={machines} />}
    </div>
  );
  return <Loaded query={query}>{show}</Loaded>;
}
