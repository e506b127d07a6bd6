import type { ReactNode } from 'react';
import { useFulfilmentRules } from '../../api/policy';
import { useSeesMoney } from '../../auth/rights';
import type { Fulfilment } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { fixedPriceText } from '../../orders/priceLines';
import { jobOf, type Task } from './tasks';

/** The preset's share of the planned time, below which a reported time is no measurement. */
const DURATION_MIN_BP = 2000;

/** How a finish is paid, under the rules for fair outcomes. */
export function PayRule({ task, fulfilment }: { task: Task; fulfilment: Fulfilment }): ReactNode {
  const t = useT();
  const format = useFormat();
  const share = format.percent((useFulfilmentRules()?.durationMinBp ?? DURATION_MIN_BP) / 10_000);
  const job = jobOf(task, fulfilment);

  function rule(): string {
    if (job?.fenPerPiece)
      return fixedPriceText(job.fenPerPiece, t, format) + t(', however long it took.', '，与用时无关。');
    if (job?.payLines.length)
      return t(
        `Pay follows the time taken, up to the agreed price. At least ${share} of the planned run time counts.`,
        `按实际工时计费，不超过约定价；至少按计划加工时间的 ${share} 计。`,
      );
    return t(
      `Pay follows the time taken, up to the agreed price. Below ${share} of the planned run time, the planned setup and run are paid instead.`,
      `按实际工时计费，不超过约定价；不足计划加工时间的 ${share} 时，改按计划的调机和加工时间计费。`,
    );
  }

  return useSeesMoney() && <p className="small-print">{rule()}</p>;
}
