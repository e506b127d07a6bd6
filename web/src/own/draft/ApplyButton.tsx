import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import type { Drafting } from './useOwnDraft';

interface Props {
  drafting: Drafting;
  action: string;
  isDangerous?: boolean;
  disabled?: boolean;
  onApplied(): void;
}

/** Confirms a preview. Its label says so if that takes time back from the pool. */
export function ApplyButton({
  drafting: { phase, draft, apply },
  action,
  isDangerous,
  disabled,
  onApplied,
}: Props): ReactNode {
  const [t, takesBack] = [useT(), Boolean(draft?.takenBack.length)];
  return (
    <Button
      type="primary"
      danger={isDangerous || takesBack}
      disabled={disabled || (phase !== 'ready' && phase !== 'applying')}
      loading={phase === 'applying'}
      onClick={() => void apply().then((isApplied) => isApplied && onApplied())}
    >
      {takesBack ? t(`${action} and take back time`, `${action}并收回时间`) : action}
    </Button>
  );
}
