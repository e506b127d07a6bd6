import { useQueryClient } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { Conversation } from '../../enquiries/Conversation';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { handoverName, supplyName } from '../../orders/options';
import { stockText } from '../../orders/stock';
import { useOpenDialog } from '../../ui/DialogHost';
import { LinkButton } from '../../ui/LinkButton';
import { DeclineDialog } from './DeclineDialog';
import { answerable, answerOf, hasBlank, isDue, mayDecline, type Part, suggestionOf } from './parts';
import { Picture } from './Picture';
import { SentAnswer } from './SentAnswer';
import { Status } from './Status';

function Request({ part }: { part: Part }): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const { material, dueS, options, supplies, details, route } = part.order;
  const toleranceMm = Math.min(...route.map(({ toleranceUm }) => toleranceUm || Infinity)) / 1000;
  const pieces = part.questions.map(({ quantity }) => format.number(quantity)).join(' / ');
  const blank = answerOf(part)?.order ?? part.order;
  const continues = (answerOf(part) ?? suggestionOf(part)?.answer)?.openSteps.includes(0);

  return (
    <div className="subject">
      <div className="row">
        <h2>{part.name}</h2>
        <Status questions={part.questions} />
      </div>
      <b>
        {joined(
          names.materialName(material),
          `${pieces} ${t('pcs', '件')}`,
          toleranceMm < Infinity && `${t('tolerance', '公差')} ${toleranceMm} mm`,
        )}
      </b>
      <b>{t(`Wanted by ${format.date(dueS)}`, `期望交期 ${format.date(dueS)}`)}</b>
      {hasBlank(blank) && (
        <div>{joined(`${t('Blank', '毛坯')} ${stockText(blank)}`, `${Number(blank.massG) / 1000} kg`)}</div>
      )}
      <div className="muted">
        {joined(
          !continues &&
            Boolean(options?.materialSupply || supplies?.material) &&
            t('Material: ', '') + supplyName(options?.materialSupply, t, supplies?.material),
          options?.handover ? handoverName(options.handover, t, supplies?.delivery) : '',
          options?.firstArticle && t('First article required', '需首件确认'),
        )}
      </div>
      {details?.note && <div className="quoted">{details.note}</div>}
    </div>
  );
}

/** The buyer may have written about any of the quantities. */
function Conversations({ part }: { part: Part }): ReactNode {
  const queries = useQueryClient();
  const begun = part.questions.filter(({ plant }) => plant.messages.length > 0);
  const shown = begun.length > 0 ? begun : answerable(part).slice(0, 1);
  const refresh = (): void => void queries.invalidateQueries({ queryKey: ['plant-enquiry'] });

  return shown.map(({ enquiry, plant }) => (
    <Conversation key={enquiry.id} enquiry={enquiry} plant={plant} isBuyer={false} onSent={refresh} />
  ));
}

interface Props {
  part: Part;
  /** Its fields, while it is being answered. */
  children: ReactNode;
  onEdit(): void;
  /** Leaves the part out of this answer. */
  onDefer?: () => void;
  /** Undefined if there is no earlier answer to go back to. */
  onRevert?: () => void;
}

export function PartRow({ part, children, onEdit, onDefer, onRevert }: Props): ReactNode {
  const t = useT();
  const now = useNow();
  const open = useOpenDialog();
  const bookingId = part.questions.find(({ enquiry }) => enquiry.bookingId)?.enquiry.bookingId;
  const edit = part.questions.some(isDue) ? t('Answer', '报价') : t('Change the answer', '修改报价');
  const decline = answerOf(part) ? t('Withdraw', '撤回报价') : t('Decline', '谢绝');

  return (
    <section className="panel enquiry-part" aria-label={part.name}>
      <div className="enquiry-request">
        <Picture part={part} />
        <Request part={part} />
        <Conversations part={part} />
      </div>
      <div className="draft-fields">
        {children || <SentAnswer part={part} />}
        <div className="row row-end">
          {bookingId && (
            <LinkButton type="primary" to={`/jobs/${bookingId}`}>
              {t('Open the job', '查看任务')}
            </LinkButton>
          )}
          {!children && answerable(part).length > 0 && <Button onClick={onEdit}>{edit}</Button>}
          {children && onDefer && <Button onClick={onDefer}>{t('Later', '稍后再报')}</Button>}
          {children && onRevert && <Button onClick={onRevert}>{t('Keep the answer', '不修改')}</Button>}
          {part.questions.some((question) => mayDecline(question, now)) && (
            <Button onClick={() => open((close) => <DeclineDialog title={decline} parts={[part]} onClose={close} />)}>
              {decline}
            </Button>
          )}
        </div>
      </div>
    </section>
  );
}
