import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { clientOf } from '../../api/client';
import { type PlanProof, ProofService, ProofStatus } from '../../gen/millpool/v1/proof_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Loaded } from '../../ui/Loaded';
import { Pill } from '../../ui/Pill';
import { PlainTable } from '../../ui/PlainTable';
import { Section } from '../../ui/Section';
import { namer, usePlants } from '../data';

const proofService = clientOf(ProofService);

function Result({ status }: { status: ProofStatus }): ReactNode {
  const t = useT();
  if (status === ProofStatus.OPTIMAL) return <Pill tone="good">{t('Proven optimal', '已证明最优')}</Pill>;
  if (status === ProofStatus.IMPROVABLE) return <Pill tone="warning">{t('Can be improved', '仍可改进')}</Pill>;
  return (
    <>
      <Pill>{t('Not proven', '未能证明')}</Pill>
      <div className="small-print">
        {status === ProofStatus.TOO_LARGE && t('Too large', '规模过大')}
        {status === ProofStatus.FAILED && t('Solver error', '求解出错')}
      </div>
    </>
  );
}

function Parts({ title, hint, rows }: { title: string; hint: string; rows: PlanProof[] }): ReactNode {
  const [t, format, plantName] = [useT(), useFormat(), namer(usePlants().data)];
  const score = (fen: bigint): string => format.number(Number(fen) / 100);

  return (
    <Section title={title} hint={hint}>
      {rows.length === 0 ? (
        <div className="empty-note">{t('No work can be moved.', '没有可调整的工序。')}</div>
      ) : (
        <PlainTable
          label={title}
          rows={rows}
          columns={[
            { title: t('Plants', '工厂'), cell: (row) => row.plantIds.map(plantName).join(t(', ', '、')) },
            { title: t('Result', '结论'), cell: (row) => <Result status={row.status} /> },
            { title: t('Operations', '工序数'), isFigure: true, isExtra: true, cell: (row) => row.operations },
            {
              title: t('Score can fall by', '评分可降低'),
              isFigure: true,
              isExtra: true,
              cell: (row) => score(row.savingFen),
            },
            {
              title: t('At most by', '最多可降低'),
              isFigure: true,
              cell: ({ savingMaxFen }) => (savingMaxFen === undefined ? '–' : score(savingMaxFen)),
            },
          ]}
        />
      )}
    </Section>
  );
}

/** What is proven about the live plan. Proving takes seconds of the coordinator's time, so it runs only on request. */
export function Proofs(): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const query = useQuery({
    queryKey: ['proofs'],
    queryFn: () => proofService.provePlan({}),
    enabled: false,
    gcTime: 0,
  });
  const until = format.dateTime(query.data?.untilS ?? 0);
  return (
    <div className="stack">
      <Section
        title={t('Is the plan optimal?', '当前排产是否最优')}
        actions={
          <Button type="primary" loading={query.isFetching} onClick={() => void query.refetch()}>
            {t('Check the plan', '开始验证')}
          </Button>
        }
      >
        {t(
          'An integer program solves parts of the plan and changes nothing. Fixed in every proof: planned durations, started and frozen work, the plants of offered and accepted jobs, and promised dates with their reserves and prices.',
          '用整数规划对排产的各部分精确求解，不会改动计划。所有结论均以下列条件不变为前提：计划工时、已开工和已锁定的工序、已派单和已接单任务的承制工厂，以及承诺的交期、余量和价格。',
        )}
      </Section>
      {query.isFetched && (
        <Loaded query={query}>
          {({ plants, components }) => (
            <>
              <Parts
                title={t('Each plant’s next day', '各工厂未来一天')}
                hint={t(
                  `Its work until ${until} may change machine and start within the plant. All other work is fixed.`,
                  `${until} 前的工序可在厂内调整设备和开工时间，其余工序保持不变。`,
                )}
                rows={plants}
              />
              <Parts
                title={t('Independent groups of orders', '相互独立的订单组')}
                hint={t(
                  'They share no machine, and nothing more is fixed. If all are optimal, so is the plan.',
                  '各组不争用设备，且无其他前提。各组均为最优时，整体排产即为最优。',
                )}
                rows={components}
              />
            </>
          )}
        </Loaded>
      )}
    </div>
  );
}
