import { Alert } from 'antd';
import type { ReactNode } from 'react';
import type { Note } from '../gen/millpool/v1/booking_pb';
import { useServerText } from '../i18n/server';

/** Notes about the chosen plants, which the buyer must see again before booking. */
export const PLANT_NOTES = ['PLANT_INCOMPLETE', 'DELIVERY_AREA'];
/** Notes that pages replace: `Scope` says what is included, and estimated carbon is not shown. */
export const REPLACED_NOTES = ['SCOPE', 'CARBON_ESTIMATED'];

/** The server's notes on a quote or a booking. */
export function Notes({ notes }: { notes: Note[] }): ReactNode {
  const server = useServerText();
  return notes.map(({ code, text, typedText }) => (
    <Alert
      key={text}
      role="note"
      showIcon
      type={['LATE', 'TIMES_TOO_SHORT', 'PLANT_INCOMPLETE'].includes(code) ? 'warning' : 'info'}
      title={server.text(text, typedText)}
    />
  ));
}
