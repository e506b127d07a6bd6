/** An answer's route as a row of buttons, each with a menu. */

import { Dropdown, type MenuProps } from 'antd';
import type { ReactNode } from 'react';
import { type Names, useCatalogue } from '../../api/catalogue';
import { type Translate, useT } from '../../i18n';
import { AddStep } from './AddStep';
import type { AnswerStep } from './steps';

const OPERATIONS_MAX = 16;

type Items = NonNullable<MenuProps['items']>;

interface Props {
  steps: AnswerStep[];
  /** The classes of the plant's machines. */
  classIds: string[];
  /** Another plant has answered for this route. */
  isFixed: boolean;
  onChange(steps: AnswerStep[]): void;
}

export function operationName(name: string, isOpen: boolean | undefined, t: Translate): string {
  return isOpen ? t(`${name} (another plant)`, `${name}（他厂）`) : name;
}

export function stepName(step: AnswerStep, names: Names, t: Translate): string {
  if (step.kind === 'machine') return operationName(names.className(step.className), step.isOpen, t);
  return names.outsideStepName(step.name) || t('Outside step', '外协工序');
}

function Menu({ items, children }: { items: Items; children: ReactNode }): ReactNode {
  return (
    <Dropdown trigger={['click']} rootClassName="enquiry-menu" menu={{ items }}>
      {children}
    </Dropdown>
  );
}

/** The plant keeps at least one operation. */
function actionsOf(index: number, { steps, classIds, isFixed, onChange }: Props, t: Translate): Items {
  const step = steps[index]!;
  const others = steps.filter((other) => other !== step);
  const hasOtherOwn = others.some(({ kind, isOpen }) => kind === 'machine' && !isOpen);

  const toggle = (): void => onChange(steps.map((one) => (one === step ? { ...step, isOpen: !step.isOpen } : one)));
  const moveUp = (): void => onChange([...others.slice(0, index - 1), step, ...others.slice(index - 1)]);
  const mayTake = step.kind === 'machine' && step.isOpen && classIds.includes(step.className);
  const mayLeave = step.kind === 'machine' && !step.isOpen && hasOtherOwn;

  return [
    mayTake && { key: 'take', label: t('We do this', '由本厂加工'), onClick: toggle },
    mayLeave && { key: 'leave', label: t('Leave it to another plant', '交给他厂'), onClick: toggle },
    !isFixed && index > 0 && { key: 'up', label: t('Move earlier', '前移'), onClick: moveUp },
    !isFixed && hasOtherOwn && { key: 'remove', label: t('Remove', '删除'), onClick: () => onChange(others) },
  ].flatMap((item) => item || []);
}

function StepButton({ index, ...props }: Props & { index: number }): ReactNode {
  const t = useT();
  const names = useCatalogue();
  const step = props.steps[index]!;
  const items = actionsOf(index, props, t);
  const isOwn = step.kind === 'machine' && !step.isOpen;
  const className = isOwn ? 'enquiry-step own' : 'enquiry-step';
  const name = `${index + 1}. ${stepName(step, names, t)}`;

  if (items.length === 0) return <div className={className}>{name}</div>;
  return (
    <Menu items={items}>
      <button type="button" className={className} aria-haspopup="menu">
        {name}
      </button>
    </Menu>
  );
}

export function StepList(props: Props): ReactNode {
  const t = useT();
  const { steps, isFixed } = props;
  const hasRoom = steps.filter(({ kind }) => kind === 'machine').length < OPERATIONS_MAX;

  return (
    <div role="group" aria-label={t('Steps', '工序')} className="enquiry-steps">
      {steps.map((_, index) => (
        <StepButton key={index} index={index} {...props} />
      ))}
      {!isFixed && hasRoom && <AddStep {...props} />}
    </div>
  );
}
