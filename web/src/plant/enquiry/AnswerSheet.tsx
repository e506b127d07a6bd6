import { useQueryClient } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { useWrite } from '../../api/useWrite';
import type { AnswerEnquiryRequest } from '../../gen/millpool/v1/parts_pb';
import type { PriceList } from '../../gen/millpool/v1/supplies_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { useOpenDialog } from '../../ui/DialogHost';
import { notify } from '../../ui/Notice';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { DeclineDialog } from './DeclineDialog';
import { initialForm, initialTerms, type PartForm } from './form';
import { PartFields } from './PartFields';
import { PartRow } from './PartRow';
import { answerable, isDue, isOffered, type Part } from './parts';
import { readTerms } from './read';
import { delivers } from './steps';
import { TermsFields } from './TermsFields';
import { useEdits } from './useEdits';
import { usePriced } from './usePriced';
import { useSendAnswer } from './useSendAnswer';

interface Props {
  /** Names the enquiry and the plant. */
  storageKey: string;
  parts: Part[];
  classIds: string[];
  priceList: PriceList;
}

interface Answer {
  partId: string;
  requests: AnswerEnquiryRequest[];
}

function DeclineAll({ parts }: { parts: Part[] }): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const due = parts.filter(({ questions }) => questions.every(isDue));
  const title = due.length < parts.length ? t('Decline the rest', '谢绝其余') : t('Decline all', '全部谢绝');

  return (
    due.length > 1 && (
      <Button onClick={() => open((close) => <DeclineDialog title={title} parts={due} onClose={close} />)}>
        {title}
      </Button>
    )
  );
}

/** The delivery of the answered parts, which their totals leave out. */
function SentDelivery({ parts }: { parts: Part[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const now = useNow();
  const offered = parts.flatMap(({ questions }) => questions).filter((question) => isOffered(question, now));
  const amounts = offered.map(({ plant }) => Number(plant.deliveryFen)).filter(Boolean);
  if (amounts.length === 0) return null;

  const ends = new Set([Math.min(...amounts), Math.max(...amounts)]);
  const price = [...ends].map((fen) => format.money(fen)).join(' – ');
  return (
    <div className="panel">
      {t(
        `Delivery: ${price} for a part that travels alone. Parts that travel together pay its minimum once.`,
        `送货费：单独送货 ${price}；合并送货时，最低收费只收一次。`,
      )}
    </div>
  );
}

function showFirstFault(sheet: HTMLElement | null): void {
  const fault = sheet?.querySelector<HTMLElement>('[aria-invalid=true], [role=alert]');
  fault?.scrollIntoView({ block: 'center' });
  fault?.focus({ preventScroll: true });
}

/** A row for each part, and one button that sends their answers. A part that still lacks its blank is left for later. */
export function AnswerSheet({ storageKey, parts, classIds, priceList }: Props): ReactNode {
  const t = useT();
  const names = useCatalogue();
  const now = useNow();
  const queries = useQueryClient();
  const edits = useEdits(storageKey);
  const [sendAnswer, question] = useSendAnswer();

  const formOf = (part: Part): PartForm => edits.forms[part.id] ?? initialForm(part);
  const editable = parts.filter(
    (part) => part.questions.some(isDue) || (edits.forms[part.id] && answerable(part).length > 0),
  );
  const wanted = editable.filter((part) => !formOf(part).isDeferred);
  const delivered = wanted.filter((part) => delivers(formOf(part).draft));

  const typedTerms = edits.terms ?? initialTerms(parts, now);
  const context = { terms: readTerms(typedTerms, delivered, t), priceList, names, t };
  const priced = usePriced(wanted, formOf, context);

  const begun = priced.filter(({ part, isReadable }) => isReadable || edits.forms[part.id]);
  const toSend = begun.length > 0 ? begun : priced;
  const quantities = toSend.flatMap((one) => one.quantities);

  const sheet = useRef<HTMLDivElement>(null);
  const [failures, setFailures] = useState(0);
  const [lastPartId, setLastPartId] = useState<string>();
  useEffect(() => {
    if (failures > 0) showFirstFault(sheet.current);
  }, [failures]);

  async function send(answers: Answer[], requestId: string): Promise<boolean> {
    const sent: string[] = [];
    try {
      for (const { partId, requests } of answers) {
        setLastPartId(partId);
        for (const request of requests) await sendAnswer(request, `${requestId}-${request.enquiryId}`);
        sent.push(partId);
      }
      return true;
    } finally {
      // A form goes only when the answer that replaces it has been read back.
      if (sent.length > 0) await queries.refetchQueries({ queryKey: ['plant-enquiry'], type: 'active' });
      for (const partId of sent) edits.setForm(partId, undefined);
    }
  }
  const write = useWrite(send);

  async function submit(): Promise<void> {
    const isValid =
      [context.terms, ...toSend].every(({ faults }) => faults.isEmpty) &&
      quantities.every(({ preview }) => preview.isSuccess);
    const answers = toSend.map((one) => ({
      partId: one.part.id,
      requests: one.quantities.flatMap(({ request }) => request ?? []),
    }));

    const isSent = isValid && (await write.run(answers));
    setFailures(isSent ? 0 : failures + 1);
    if (isSent) notify(t('Answer sent', '报价已发送'));
  }

  function row(part: Part): ReactNode {
    const own = priced.find((one) => one.part === part);
    const setForm = (form?: PartForm): void => edits.setForm(part.id, form);
    const defer = (): void => setForm({ ...formOf(part), isDeferred: true });
    const revert = (): void => setForm();
    const isUnanswered = part.questions.some(isDue);

    return (
      <PartRow
        key={part.id}
        part={part}
        onEdit={() => setForm({ ...formOf(part), isDeferred: false })}
        onDefer={isUnanswered && wanted.length > 1 ? defer : undefined}
        onRevert={isUnanswered ? undefined : revert}
      >
        {own && (
          <>
            <PartFields
              priced={own}
              context={context}
              classIds={classIds}
              isChecked={failures > 0 && toSend.includes(own)}
              onChange={setForm}
            />
            {part.id === lastPartId && <ProblemAlert problem={write.problem} />}
          </>
        )}
      </PartRow>
    );
  }

  return (
    <div ref={sheet} className="stack enquiry">
      {parts.map(row)}
      {wanted.length === 0 && <SentDelivery parts={parts} />}
      {!wanted.some(({ id }) => id === lastPartId) && <ProblemAlert problem={write.problem} />}
      {wanted.length > 0 && (
        <section className="panel enquiry-part" aria-label={t('Terms', '报价条件')}>
          <TermsFields
            typed={typedTerms}
            parts={wanted}
            delivered={delivered}
            context={context}
            isChecked={failures > 0}
            onChange={edits.setTerms}
          />
          <div className="plant-buttons enquiry-send">
            <DeclineAll parts={parts} />
            <Button
              type="primary"
              loading={write.pending}
              disabled={quantities.some(({ isLoading }) => isLoading)}
              onClick={() => void submit()}
            >
              {toSend.length < editable.length
                ? t(
                    `Send ${toSend.length} of ${editable.length} parts`,
                    `先报 ${toSend.length} 种（共 ${editable.length} 种）`,
                  )
                : t('Send the answer', '发送报价')}
            </Button>
          </div>
        </section>
      )}
      {question}
    </div>
  );
}
