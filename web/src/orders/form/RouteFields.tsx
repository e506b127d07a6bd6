import { ArrowUpOutlined, DeleteOutlined, PlusOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { machineStep, type Step } from './draft';
import { useDraftForm } from './Field';
import { MachineStepFields, OutsideStepFields } from './StepFields';
import { OutsideSupplyField } from './SupplyFields';

const OPERATIONS_MAX = 16;

function countOperations(steps: Step[]): number {
  return steps.filter(({ kind }) => kind === 'machine').length;
}

/** The route's operations and outside steps, in order. */
export function RouteFields(): ReactNode {
  const [t, { draft, change }] = [useT(), useDraftForm()];
  const { steps } = draft;
  const operations = countOperations(steps);
  const splice = (index: number, count: number, ...added: Step[]): void =>
    change({ steps: [...steps.slice(0, index), ...added, ...steps.slice(index + count)] });
  return (
    <div className="draft-fields">
      {steps.map((step, index) => {
        const number = countOperations(steps.slice(0, index + 1));
        const title =
          step.kind === 'machine' ? t(`Operation ${number}`, `工序 ${number}`) : t('Outside step', '外协工序');
        const common = { at: `steps.${index}`, onChange: (next: Step) => splice(index, 1, next) };
        return (
          <div key={index} role="group" aria-label={title} className={`draft-step ${step.kind}`}>
            <div className="step-head">
              <strong>{title}</strong>
              {index > 0 && (
                <Button
                  type="text"
                  size="small"
                  icon={<ArrowUpOutlined aria-hidden />}
                  aria-label={t('Move up', '上移')}
                  onClick={() => splice(index - 1, 2, step, steps[index - 1]!)}
                />
              )}
              {(step.kind === 'outside' || operations > 1) && (
                <Button
                  type="text"
                  size="small"
                  icon={<DeleteOutlined aria-hidden />}
                  aria-label={t('Remove', '删除')}
                  onClick={() => splice(index, 1)}
                />
              )}
            </div>
            {step.kind === 'machine' ? (
              <MachineStepFields {...common} step={step} />
            ) : (
              <OutsideStepFields {...common} step={step} />
            )}
          </div>
        );
      })}
      <OutsideSupplyField />
      <div className="row">
        <Button
          icon={<PlusOutlined aria-hidden />}
          disabled={operations >= OPERATIONS_MAX}
          onClick={() => splice(steps.length, 0, machineStep())}
        >
          {t('Add operation', '添加工序')}
        </Button>
        <Button
          icon={<PlusOutlined aria-hidden />}
          onClick={() => splice(steps.length, 0, { kind: 'outside', name: '', waitHours: '48' })}
        >
          {t('Add outside step', '添加外协工序')}
        </Button>
      </div>
    </div>
  );
}
