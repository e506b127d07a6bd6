import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { useServerText } from '../i18n/server';

/** The server's notes on a quote or a booking. */
export function Notes({ notes }: { notes: { code: string; text: string }[] }): ReactNode {
  const server = useServerText();
  return notes.map(({ code, text }) => (
    <Alert key={text} role="note" showIcon type={code === 'LATE' ? 'warning' : 'info'} title={server.text(text)} />
  ));
}
