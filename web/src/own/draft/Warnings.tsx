import { Alert } from 'antd';
import type { ReactNode } from 'react';
import type { Note } from '../../gen/millpool/v1/booking_pb';
import { useServerText } from '../../i18n/server';

/** The server's notes under one title; nothing if there are none. */
export function Warnings({ title, notes }: { title: string; notes: Note[] }): ReactNode {
  const server = useServerText();
  if (notes.length === 0) return null;

  return (
    <Alert
      type="warning"
      showIcon
      title={title}
      description={
        <ul className="plant-displaced" tabIndex={0} aria-label={title}>
          {notes.map(({ text, typedText }, index) => (
            <li key={index}>{server.text(text, typedText)}</li>
          ))}
        </ul>
      }
    />
  );
}
