/** Questions and replies between a buyer and one plant, before anything is booked. */

import { Button, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { useWrite } from '../api/useWrite';
import { type AskedPlant, type Enquiry, type EnquiryMessage, EnquiryStage } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { load, save } from '../lib/storage';
import { joined } from '../lib/text';
import { ProblemAlert } from '../ui/ProblemAlert';
import { messageService } from './api';
import { passedText, unsharedWith } from './unshared';
import './conversation.css';

const TEXT_CHARS_MAX = 500;

interface Props {
  enquiry: Enquiry;
  plant: AskedPlant;
  isBuyer: boolean;
  onSent: () => void;
}

function Message({ message, author, isOwn }: { message: EnquiryMessage; author: string; isOwn: boolean }): ReactNode {
  const format = useFormat();

  return (
    <li className={isOwn ? 'own' : undefined}>
      <small>{joined(author, format.dateTime(message.sentAtS))}</small>
      {message.text}
    </li>
  );
}

/** Conversations are private, so the buyer decides what a plant's partner learns. */
function PassOn({ name, onPress }: { name: string; onPress: () => void }): ReactNode {
  const t = useT();

  return (
    <div role="note" className="row import-warning">
      {t(`${name} has not seen what you told the other plant.`, `${name}看不到您给另一家工厂的留言。`)}
      <Button size="small" onClick={onPress}>
        {t('Pass it on', '转告')}
      </Button>
    </div>
  );
}

/** A link until it is pressed, unless a reply is due or a text was begun. */
function MessageBox({ enquiry, plant, isBuyer, onSent, storageKey }: Props & { storageKey: string }): ReactNode {
  const t = useT();
  const [text, setText] = useState(() => load<string>('sessionStorage', storageKey) ?? '');
  const [isOpened, setOpened] = useState(false);
  const write = useWrite((message: string, requestId) =>
    messageService.sendEnquiryMessage({ requestId, enquiryId: enquiry.id, plantId: plant.plantId, text: message }),
  );

  function change(typed: string): void {
    setText(typed);
    save('sessionStorage', storageKey, typed || undefined);
  }

  async function send(): Promise<void> {
    if (!(await write.run(text.trim()))) return;

    change('');
    setOpened(false);
    onSent();
  }

  // A side that has the first and not the last word has had its reply.
  const isReplyDue = [plant.messages[0], plant.messages.at(-1)].every((message) => message?.isFromBuyer === !isBuyer);
  const label = isBuyer
    ? t(`Write to ${plant.plantName}`, `给${plant.plantName}留言`)
    : t('Ask the buyer', '向需求方提问');
  const begin = (): void => setOpened(true);

  const unshared = isBuyer && !text ? unsharedWith(enquiry, plant) : [];
  const passOn = unshared.length > 0 && (
    <PassOn name={plant.plantName} onPress={() => change(passedText(unshared, TEXT_CHARS_MAX))} />
  );

  if (!isOpened && !isReplyDue && !text)
    return (
      <>
        {passOn}
        <button type="button" className="conversation-start" onClick={begin}>
          {label}
        </button>
      </>
    );

  const boxLabel = isReplyDue ? t('Your reply', '回复') : label;
  return (
    <>
      {passOn}
      <div className="conversation-box">
        <Input.TextArea
          autoSize={{ maxRows: 6 }}
          autoFocus={isOpened}
          aria-label={boxLabel}
          placeholder={boxLabel}
          maxLength={TEXT_CHARS_MAX}
          value={text}
          onFocus={begin}
          onChange={({ target }) => change(target.value)}
        />
        <Button loading={write.pending} disabled={!text.trim()} onClick={() => void send()}>
          {t('Send', '发送')}
        </Button>
      </div>
      <ProblemAlert problem={write.problem} style={{ marginBottom: 0 }} />
    </>
  );
}

export function Conversation({ enquiry, plant, isBuyer, onSent }: Props): ReactNode {
  const t = useT();
  const mayWrite = enquiry.isOpen && plant.stage !== EnquiryStage.DECLINED;
  if (!mayWrite && plant.messages.length === 0) return null;

  const storageKey = `message.${enquiry.id}.${plant.plantId}.${isBuyer ? 'buyer' : 'plant'}`;
  const otherName = isBuyer ? plant.plantName : enquiry.buyerName;

  return (
    <div className="conversation">
      {plant.messages.length > 0 && (
        <ol aria-label={t('Messages', '留言')}>
          {plant.messages.map((message, index) => {
            const isOwn = message.isFromBuyer === isBuyer;
            return <Message key={index} message={message} author={isOwn ? t('You', '我') : otherName} isOwn={isOwn} />;
          })}
        </ol>
      )}
      {mayWrite && <MessageBox key={storageKey} {...{ enquiry, plant, isBuyer, onSent, storageKey }} />}
    </div>
  );
}
