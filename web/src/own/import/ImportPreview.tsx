import { Alert, Checkbox } from 'antd';
import { type ReactNode, useEffect, useState } from 'react';
import type { OwnChange } from '../../gen/millpool/v1/own_order_pb';
import type { WorkedOrder } from '../../gen/millpool/web/v1/import_pb';
import { useT } from '../../i18n';
import { Section } from '../../ui/Section';
import { ApplyButton } from '../draft/ApplyButton';
import { DraftPreview } from '../draft/DraftPreview';
import { useOwnDraft } from '../draft/useOwnDraft';
import { Warnings } from '../draft/Warnings';
import { WorkedExample } from './WorkedExample';

/** More work than this on one machine suggests a misread time or missing shifts. */
const WEEKS_MAX = 13;

interface Props {
  change: OwnChange;
  examples: WorkedOrder[];
  onApplied(): void;
}

/** Sample orders and the plan that an import would give. */
export function ImportPreview({ change, examples, onApplied }: Props): ReactNode {
  const [t, drafting] = [useT(), useOwnDraft()];
  const { plan, draft } = drafting;
  // Another language reads the same files again, which needs no new plan.
  const [first] = useState(change);
  useEffect(() => void plan(first), [plan, first]);
  const overloaded =
    draft?.demand.filter(({ workS, weeklyS }) => Number(workS) > WEEKS_MAX * Number(weeklyS)).length ?? 0;

  const doubts = draft?.doubts ?? [];
  const [confirmedDraftId, setConfirmedDraftId] = useState<string>();
  const isConfirmed = confirmedDraftId === draft?.id;

  return (
    <>
      <Warnings title={t('Is this the right export?', '请确认表格是否有误')} notes={doubts} />
      {examples.length > 0 && (
        <Section
          title={t(
            `Check these of your ${change.orders.length} orders`,
            `共读取 ${change.orders.length} 张订单，请核对示例`,
          )}
          hint={t(
            'They have the most, the median and the least work. If one is wrong, change the mapping.',
            '分别是工作量最大、居中和最小的订单。如有不对，请调整对应关系。',
          )}
        >
          <div className="stack">
            {examples.map(({ index, workS }) => (
              <WorkedExample key={index} order={change.orders[index]!} workS={workS} />
            ))}
          </div>
        </Section>
      )}
      <Section title={t('The plan after the import', '导入后的排产')}>
        <div className="stack">
          {overloaded > 0 && (
            <Alert
              type="warning"
              showIcon
              title={t(
                `Machines with more than ${WEEKS_MAX} weeks of work: ${overloaded}. Are the times, units and shifts right?`,
                `有 ${overloaded} 台设备的工作量超过 ${WEEKS_MAX} 周，请核对工时、单位和班次。`,
              )}
            />
          )}
          <DraftPreview drafting={drafting} showsLoad />
        </div>
        <div className="import-actions at-end">
          {doubts.length > 0 && (
            <Checkbox
              checked={isConfirmed}
              onChange={({ target }) => setConfirmedDraftId(target.checked ? draft?.id : undefined)}
            >
              {t(
                'I have read the warning above. This export is current and complete',
                '已核对上方提示，这份表格是最新且完整的',
              )}
            </Checkbox>
          )}
          <ApplyButton
            drafting={drafting}
            action={t('Import', '确认导入')}
            isDangerous={doubts.length > 0}
            disabled={doubts.length > 0 && !isConfirmed}
            onApplied={onApplied}
          />
        </div>
      </Section>
    </>
  );
}
