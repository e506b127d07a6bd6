import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { groupedBy } from '../../fulfilment/enquiryGroups';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { matches } from '../../lib/search';
import { joined } from '../../lib/text';
import { Loaded } from '../../ui/Loaded';
import { usePlant } from '../plants/chosen';
import { useEnquiries } from './api';
import { type Part, partsOf } from './parts';
import { Status } from './Status';

function isMatch({ name, order, questions }: Part, search: string): boolean {
  return matches(search, name, order.reference, order.material, questions[0]!.enquiry.buyerName);
}

function Line({ parts }: { parts: Part[] }): ReactNode {
  const format = useFormat();
  const questions = parts.flatMap((part) => part.questions);
  const { id, buyerName, order, askedAtS } = questions[0]!.enquiry;

  return (
    <li>
      <div className="subject">
        <Link to={`/enquiries/${id}`}>{joined(buyerName, order?.reference)}</Link>
        {joined(...parts.map(({ name }) => name))}
      </div>
      <Status questions={questions} />
      <span className="muted">{format.date(askedAtS)}</span>
    </li>
  );
}

/** The plant's enquiries, with those that were closed in the last 30 days. */
export function EnquiryList({ search }: { search: string }): ReactNode {
  const t = useT();
  const plantId = usePlant().id;
  const query = useEnquiries();
  const found = groupedBy(query.data ?? [], ({ groupId }) => groupId)
    .map((records) => partsOf(records, plantId))
    .filter((parts) => parts.some((part) => isMatch(part, search)));

  return (
    <Loaded query={query}>
      {() => (
        <div className="panel work-jobs">
          {found.length === 0 && <div className="empty-note">{t('No enquiry matches.', '没有符合条件的询价。')}</div>}
          <ul className="subjects">
            {found.map((parts) => (
              <Line key={parts[0]!.id} parts={parts} />
            ))}
          </ul>
        </div>
      )}
    </Loaded>
  );
}
