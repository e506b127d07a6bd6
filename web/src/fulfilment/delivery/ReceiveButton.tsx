import { Button } from 'antd';
import { lazy, type ReactNode } from 'react';
import { useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import type { Anchor } from './lines';

const ReceiveDialog = lazy(() => import('./ReceiveDialog'));

interface Props {
  anchors: Anchor[];
  /** Only the inspection is left. */
  isReceived?: boolean;
  isDue: boolean;
}

export function ReceiveButton({ anchors, isReceived, isDue }: Props): ReactNode {
  const t = useT();
  const open = useOpenDialog();

  return (
    <Button
      type={isDue ? 'primary' : 'default'}
      onClick={() => open((close) => <ReceiveDialog anchors={anchors} onClose={close} />)}
    >
      {isReceived ? t('Accept parts', '验收') : t('Receive and accept', '签收并验收')}
    </Button>
  );
}
