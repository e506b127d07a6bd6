import type { ReactNode } from 'react';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { EnquiryTodo } from '../gen/millpool/v1/fulfilment_pb';
import { type Translate, useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { LinkButton } from '../ui/LinkButton';

function headingOf({ isWaiting, answers }: EnquiryTodo, isPlant: boolean, t: Translate): string {
  if (isPlant)
    return isWaiting ? t('The buyer has your answer', '已报价，等待需求方决定') : t('Answer an enquiry', '回复询价');
  if (isWaiting) return t('Plants are working out the times', '等待工厂回复询价');
  return answers
    ? t(`Choose an answer (${answers})`, `已收到 ${answers} 份报价，请选择`)
    : t('No plant has stated times; ask others', '询价未获报价，请改询其他工厂');
}

/** An open enquiry on a to-do list. */
export function EnquiryLine({ todo }: { todo: EnquiryTodo }): ReactNode {
  const [t, format, names, { role }] = [useT(), useFormat(), useCatalogue(), usePerson()];
  const [heading, due] = [headingOf(todo, role === Role.MEMBER, t), format.dateTime(todo.dueS)];
  const part = joined(
    todo.buyerName,
    todo.title,
    todo.part !== todo.title && todo.part,
    names.materialName(todo.material),
    `${format.number(todo.quantity)} ${t('pcs', '件')}`,
  );
  return (
    <li aria-label={`${heading}: ${part}`}>
      <div className="subject">
        <h3>{heading}</h3>
        <div>{part}</div>
        <div className="muted">{t(`Until ${due}`, `${due} 截止`)}</div>
      </div>
      <div className="subject-actions">
        <LinkButton type={todo.isWaiting ? 'default' : 'primary'} to={`/enquiries/${todo.enquiryId}`}>
          {t('Open', '查看')}
        </LinkButton>
      </div>
    </li>
  );
}
