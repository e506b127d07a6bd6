import { Button } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { Action, Cargo } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { useOpenDialog } from '../ui/DialogHost';
import { stepOf, type Subject } from './steps';

const ActDialog = lazy(() => import('./ActDialog'));
const SendDialog = lazy(() => import('./delivery/SendDialog'));
const MoreMenu = lazy(() => import('../ui/MoreMenu'));

interface Props {
  subject: Subject;
  actions: Action[];
  /** Highlights the first action. */
  isDue?: boolean;
  /** Replaces the action's own label. */
  label?: string;
}

function useOpenAction(subject: Subject): (action: Action) => void {
  const open = useOpenDialog();
  const { transfer } = subject;

  return (action) => {
    if (action === Action.SEND && transfer?.cargo === Cargo.PARTS && !transfer.sentAtS)
      open((close) => <SendDialog transfer={transfer} onClose={close} />);
    else open((close) => <ActDialog action={action} subject={subject} onClose={close} />);
  };
}

/** A button for each action, which opens its dialog. */
export function Actions({ subject, actions, isDue, label }: Props): ReactNode {
  const [t, open] = [useT(), useOpenAction(subject)];
  return actions.map((action, index) => {
    const step = stepOf(action, t, subject);
    return (
      step && (
        <Button
          key={action}
          type={isDue && index === 0 && !step.isDangerous ? 'primary' : 'default'}
          danger={step.isDangerous}
          onClick={() => open(action)}
        >
          {label ?? step.label}
        </Button>
      )
    );
  });
}

/** The same in a menu, for rare actions. */
export function MoreActions({ subject, actions }: Pick<Props, 'subject' | 'actions'>): ReactNode {
  const [t, open] = [useT(), useOpenAction(subject)];
  const items = actions.flatMap((action) => {
    const step = stepOf(action, t, subject);
    return step ? [{ key: action, label: step.label, onClick: () => open(action) }] : [];
  });
  return <Suspense>{items.length > 0 && <MoreMenu items={items} />}</Suspense>;
}
