import type { ReactNode } from 'react';
import { useFulfilmentRules } from '../../api/policy';
import { useSeesMoney } from '../../auth/rights';
import type { Fulfilment } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { fixedPriceText } from '../../orders/priceLines';
import { jobOf, type Task } from './tasks';

/** The least share of the planned run time that is paid, until the policy has loaded. */
const DURATION_MIN_BP = 2000;

/** How a finish is paid. */
export function PayRule({ task, fulfilment }: { task: Task; fulfilment: Fulfilment }): ReactNode {
  const t = useT();
  const format = useFormat();
  const share = format.percent((useFulfilmentRules()?.durationMinBp ?? DURATION_MIN_BP) / 10_000);
  const job = jobOf(task, fulfilment);

  function rule(): string {
    if (job?.fenPerPiece)
      return fixedPriceText(job.fenPerPiece, t, format) + t(', however long it took.', '，与用时无关。');

    return t(
      `Pay follows the time worked, up to the agreed price. Closed hours, breakdowns and pauses are left out. At least ${share} of the planned run time counts.`,
      `按实际工时计费（不含休息、停机和暂停），不超过约定价；至少按计划加工时间的 ${share} 计。`,
    );
  }

  return useSeesMoney() && <p className="small-print">{rule()}</p>;
}
