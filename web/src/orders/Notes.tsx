import { Alert } from 'antd';
import type { ReactNode } from 'react';
import { messageOf } from '../api/message';
import type { Note } from '../gen/millpool/v1/booking_pb';
import { type Translate, useT } from '../i18n';
import { useServerText } from '../i18n/server';

/** Notes about the chosen plants and what they supply or review, which the buyer must see again before booking. */
export const PLANT_NOTES = ['PLANT_INCOMPLETE', 'DELIVERY_AREA', 'MASS_UNUSUAL', 'TIMES_BELOW_ESTIMATE'];
/** Notes that pages replace: `Scope` says what is included, and estimated carbon is not shown. */
export const REPLACED_NOTES = ['SCOPE', 'CARBON_ESTIMATED'];
const WARNINGS = ['LATE', 'TIMES_TOO_SHORT', 'TIMES_BELOW_ESTIMATE', 'PLANT_INCOMPLETE', 'MASS_UNUSUAL'];

/** Every quote at such a plant has this note, and the first page cannot afford the server's catalogue for it. */
function incompleteText(typedText: Note['typedText'], t: Translate): string | undefined {
  const { id, args } = messageOf(typedText) ?? {};
  const names = [args?.plants].flat();
  if (id !== 'note-plant-incomplete' || !names.every((name) => typeof name === 'string')) return undefined;
  const plants = names.join(t(', ', '、'));
  return t(
    `The address, contact or position of ${plants} is missing. Ask the plant before you send or collect anything.`,
    `${plants}的地址、联系人或位置尚未填写完整，发料或提货前请先向工厂确认。`,
  );
}

/** The server's notes on a quote or a booking. */
export function Notes({ notes }: { notes: Note[] }): ReactNode {
  const [t, server] = [useT(), useServerText()];
  return notes.map(({ code, text, typedText }) => (
    <Alert
      key={text}
      role="note"
      showIcon
      type={WARNINGS.includes(code) ? 'warning' : 'info'}
      title={incompleteText(typedText, t) ?? server.text(text, typedText)}
    />
  ));
}
