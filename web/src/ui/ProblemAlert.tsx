import { Alert, Button } from 'antd';
import type { CSSProperties, ReactNode } from 'react';
import type { Problem } from '../api/problem';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';

interface Props {
  problem: Problem | undefined;
  onRetry?: () => void;
  /** The time zone of any time in the message. */
  zone?: string;
  style?: CSSProperties;
}

/** A refusal or failure that belongs to no single field. */
export function ProblemAlert({ problem, onRetry, zone, style }: Props): ReactNode {
  const [t, server] = [useT(), useServerText()];
  if (!problem) return null;
  const retry = onRetry && (
    <Button size="small" onClick={onRetry}>
      {t('Try again', '重试')}
    </Button>
  );
  return (
    <Alert
      type="error"
      showIcon
      title={server.problem(problem, { zone })}
      action={retry}
      style={{ marginBottom: 16, ...style }}
    />
  );
}
