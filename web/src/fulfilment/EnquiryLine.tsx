import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { EnquiryTodo } from '../gen/millpool/v1/fulfilment_pb';
import { type Translate, useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { LinkButton } from '../ui/LinkButton';
import { Pill } from '../ui/Pill';
import { answerCount, byEnquiry, byPart } from './enquiryGroups';

const PARTS_SHOWN = 3;

function plantHeading(group: EnquiryTodo[], t: Translate): string {
  if (group.some(({ hasQuestion }) => hasQuestion))
    return t('Answer an enquiry: new message', '回复询价：需求方有留言');
  return group.every(({ isWaiting }) => isWaiting)
    ? t('The buyer has your answer', '已报价，等待需求方决定')
    : t('Answer an enquiry', '回复询价');
}

function buyerHeading(group: EnquiryTodo[], t: Translate): string {
  if (group.some(({ hasQuestion }) => hasQuestion)) return t('A plant has a question', '工厂有疑问，请回复');
  if (group.every(({ isWaiting }) => isWaiting)) return t('Plants are working out the prices', '等待工厂回复询价');
  if (group[0]!.hasExpired) return t('Answers have expired; ask again', '报价已过期，请重新询价');

  const answers = answerCount(group);
  return answers
    ? t(`Choose an answer (${answers})`, `已收到 ${answers} 份报价，请选择`)
    : t('A part got no answer; ask other plants', '有零件未获报价，请改询其他工厂');
}

function needsAttention({ hasQuestion, isUnanswered }: EnquiryTodo): boolean {
  return hasQuestion || isUnanswered;
}

function PartLine({ records }: { records: EnquiryTodo[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const { part, material } = records[0]!;
  const quantities = records.map(({ quantity }) => quantity).sort((a, b) => a - b);
  const pieces = quantities.map((quantity) => format.number(quantity)).join(' / ');

  return (
    <div>
      {joined(part, names.materialName(material), `${pieces} ${t('pcs', '件')}`)}{' '}
      {records.some(({ hasQuestion }) => hasQuestion) && <Pill tone="warning">{t('Reply', '待回复')}</Pill>}
      {records.every(({ isUnanswered }) => isUnanswered) && <Pill tone="bad">{t('No price', '未获报价')}</Pill>}
    </div>
  );
}

function EnquiryLine({ group }: { group: EnquiryTodo[] }): ReactNode {
  const t = useT();
  const first = group.find(({ hasQuestion }) => hasQuestion) ?? group.find(({ isWaiting }) => !isWaiting) ?? group[0]!;
  const heading = usePerson().role === Role.MEMBER ? plantHeading(group, t) : buyerHeading(group, t);
  const title = joined(first.buyerName, first.title);
  const due = useFormat().dateTime(first.dueS);

  // The parts that need attention come first, because only a few are shown.
  const parts = byPart(group).sort((a, b) => Number(b.some(needsAttention)) - Number(a.some(needsAttention)));

  return (
    <li aria-label={`${heading}: ${title}`}>
      <div className="subject">
        <h3>{heading}</h3>
        <b>{title}</b>
        {parts.slice(0, PARTS_SHOWN).map((records) => (
          <PartLine key={records[0]!.enquiryId} records={records} />
        ))}
        <div className="muted">
          {joined(
            parts.length > PARTS_SHOWN && t(`${parts.length} parts in all`, `共 ${parts.length} 种零件`),
            !first.hasExpired && t(`Until ${due}`, `${due} 截止`),
          )}
        </div>
      </div>
      <div className="subject-actions">
        <LinkButton type={first.isWaiting ? 'default' : 'primary'} to={`/enquiries/${first.enquiryId}`}>
          {t('Open', '查看')}
        </LinkButton>
      </div>
    </li>
  );
}

/** Open enquiries on a to-do list, with one line for each purchase. */
export function EnquiryLines({ todos }: { todos: EnquiryTodo[] }): ReactNode {
  return byEnquiry(todos).map((group) => <EnquiryLine key={group[0]!.enquiryId} group={group} />);
}
