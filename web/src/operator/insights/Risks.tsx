import type { ReactNode } from 'react';
import type { LearnedRisks } from '../../gen/millpool/v1/learning_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Figures } from '../../ui/Figures';
import { Section } from '../../ui/Section';

export function Risks({ risks }: { risks: LearnedRisks }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const factor = (permille: number): string => format.number(permille / 1000, 2) + t('×', ' 倍');
  const [hasBreakdowns, length] = [risks.breakdownIntervalS > 0, format.duration(risks.breakdownS)];
  return (
    <Section
      title={t('Learned risks', '交期风险估计')}
      hint={t('The reserves of new promises allow for these.', '新订单的交期余量已计入以下因素。')}
    >
      <Figures
        figures={[
          {
            label: t('Long overruns', '严重超时'),
            value: factor(risks.tailPermille),
            note: t(
              '2.3% of operations exceed this multiple of their planned time',
              '2.3% 的工序，实际工时与计划之比高于此值',
            ),
          },
          {
            label: t('Time between breakdowns', '平均故障间隔'),
            value: hasBreakdowns ? format.duration(risks.breakdownIntervalS) : '–',
            note: hasBreakdowns
              ? t(`Per machine. One lasts ${length} on average`, `按单台设备计，平均每次停机 ${length}`)
              : t('None on record', '暂无故障记录'),
          },
          {
            label: t('Correction', '延期风险修正'),
            value: factor(risks.correctionPermille),
            note: t(
              'Above 1, more promises were missed than forecast, and reserves grow',
              '大于 1 表示延期多于预测，余量随之加大',
            ),
          },
        ]}
      />
    </Section>
  );
}
