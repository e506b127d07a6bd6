import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import type { UnansweredEnquiry } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Section } from '../../ui/Section';

function Line({ enquiry }: { enquiry: UnansweredEnquiry }): ReactNode {
  const t = useT();
  const format = useFormat();
  const names = useCatalogue();
  const { buyerName, quantity, material, askedAtS, silentPlantNames, awaitedClassIds } = enquiry;

  const silent = silentPlantNames.join(t(', ', '、'));
  const awaited = awaitedClassIds.map((id) => names.className(id)).join(t(', ', '、'));
  const cause = joined(
    silent && t(`no answer from ${silent}`, `${silent}未答复`),
    awaited && t(`no price for: ${awaited}`, `${awaited}工序无人报价`),
  );

  return (
    <li>
      <div>
        <b>{buyerName}</b> ·{' '}
        {joined(
          `${format.number(quantity)} × ${names.materialName(material)}`,
          t(`asked ${format.date(askedAtS)}`, `${format.date(askedAtS)}询价`),
          cause || t('declined', '工厂已谢绝'),
        )}
      </div>
    </li>
  );
}

/** Parts for which a buyer got no price, so that the operator can call a plant. */
export function UnansweredEnquiries({ enquiries }: { enquiries: UnansweredEnquiry[] }): ReactNode {
  const t = useT();
  if (enquiries.length === 0) return null;

  return (
    <Section title={t('Parts without a price', '无人报价的零件')}>
      <ul className="subjects">
        {enquiries.map((enquiry) => (
          <Line key={enquiry.enquiryId} enquiry={enquiry} />
        ))}
      </ul>
    </Section>
  );
}
