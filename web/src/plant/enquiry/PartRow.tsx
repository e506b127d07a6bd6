import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { handoverName, supplyName } from '../../orders/options';
import { stockText } from '../../orders/stock';
import { RouteTable } from '../../parts/RouteTable';
import { useOpenDialog } from '../../ui/DialogHost';
import { Facts } from '../../ui/Facts';
import { Fold } from '../../ui/Fold';
import { LinkButton } from '../../ui/LinkButton';
import { DeclineDialog } from './DeclineDialog';
import { answerable, answerOf, hasBlank, isOffered, mayDecline, type Part, type Question } from './parts';
import { Picture } from './Picture';
import { Status } from './Status';
import { useTotalText } from './total';

function Request({ part }: { part: Part }): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const { material, dueS, options, supplies, details, route } = part.order;
  const toleranceMm = Math.min(...route.map(({ toleranceUm }) => toleranceUm || Infinity)) / 1000;
  const pieces = part.questions.map(({ quantity }) => format.number(quantity)).join(' / ');
  const blank = answerOf(part)?.order ?? part.order;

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
      {hasBlank(blank) && (
        <div>{joined(`${t('Blank', '毛坯')} ${stockText(blank)}`, `${Number(blank.massG) / 1000} kg`)}</div>
      )}
      <div className="muted">
        {joined(
          t(`Due ${format.date(dueS)}`, `期望交期 ${format.date(dueS)}`),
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

function SentAnswer({ part }: { part: Part }): ReactNode {
  const t = useT();
  const format = useFormat();
  const now = useNow();
  const totalText = useTotalText(part);
  const answer = answerOf(part);
  if (!answer) return <div className="muted">{part.questions[0]!.plant.text}</div>;

  const offered = part.questions.find((question) => isOffered(question, now))?.plant;
  function priceOf(question: Question): [string, string] {
    const { fenPerPiece, estimateFen, deliveryFen, order } = question.plant;
    const each = fenPerPiece ? format.money(fenPerPiece) + t(' per piece', '/件') : t('Pay by use', '按实际工时');
    const total = totalText(estimateFen - deliveryFen);
    const price = joined(order && each, isOffered(question, now) && estimateFen > 0n && total);
    return [`${format.number(question.quantity)} ${t('pcs', '件')}`, price];
  }

  return (
    <>
      <Facts
        items={[
          ...part.questions.map(priceOf),
          [t('One-off cost', '一次性费用'), answer.oneOffFen > 0n && format.money(answer.oneOffFen)],
          [t('Holds until', '有效期至'), offered && format.dateTime(offered.validUntilS)],
          [
            t('Raise or withdraw until', '涨价或撤回截止'),
            offered && offered.firmFromS > now && format.dateTime(offered.firmFromS),
          ],
          [t('Remark', '说明'), answer.text],
        ]}
      />
      <Fold title={t('Route and times', '工艺和工时')}>
        <RouteTable order={answer.order!} />
      </Fold>
    </>
  );
}

interface Props {
  part: Part;
  /** Its fields, while it is being answered. */
  children: ReactNode;
  onEdit(): void;
  /** Undefined if there is no earlier answer to go back to. */
  onRevert?: () => void;
}

export function PartRow({ part, children, onEdit, onRevert }: Props): ReactNode {
  const t = useT();
  const now = useNow();
  const open = useOpenDialog();
  const bookingId = part.questions.find(({ enquiry }) => enquiry.bookingId)?.enquiry.bookingId;
  const decline = answerOf(part) ? t('Withdraw', '撤回报价') : t('Decline', '谢绝');

  return (
    <section className="panel enquiry-part" aria-label={part.name}>
      <div className="enquiry-request">
        <Picture part={part} />
        <Request part={part} />
      </div>
      <div className="draft-fields">
        {children || <SentAnswer part={part} />}
        <div className="row row-end">
          {bookingId && (
            <LinkButton type="primary" to={`/jobs/${bookingId}`}>
              {t('Open the job', '查看任务')}
            </LinkButton>
          )}
          {!children && answerable(part).length > 0 && (
            <Button onClick={onEdit}>{t('Change the answer', '修改报价')}</Button>
          )}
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
