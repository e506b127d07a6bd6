import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { Navigate, useParams } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { POLL_MS } from '../fulfilment/api';
import { Files } from '../fulfilment/Files';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { AskedPlant, Enquiry } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { handoverName, supplyName } from '../orders/options';
import { stockText } from '../orders/stock';
import { partName } from '../parts/name';
import { RouteTable } from '../parts/RouteTable';
import { openDraftOf } from '../purchase/model/stored';
import { useStartPurchase } from '../purchase/start';
import { usePurchaseId } from '../purchase/usePurchaseId';
import { useLineWords } from '../quotations/line';
import { Facts } from '../ui/Facts';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Section } from '../ui/Section';
import { AnswerQuote } from './AnswerQuote';
import { isBookable, jointName } from './answers';
import { enquiryService } from './api';
import CloseDialog from './CloseDialog';
import { Conversation } from './Conversation';
import { EnquiryStatus, PlantStatus } from './status';
import { useAnswerWords } from './words';
import '../fulfilment/fulfilment.css';
import './enquiries.css';

interface Props {
  enquiry: Enquiry;
}

function PartSection({ enquiry }: Props): ReactNode {
  const [t, format, names, order] = [useT(), useFormat(), useCatalogue(), enquiry.order!];
  const { details, options } = order;
  return (
    <Section title={t('Part', '零件')}>
      <div className="draft-fields">
        <Facts
          items={[
            [t('Order number', '订单号'), order.reference],
            [t('Part number', '图号'), partName(details)],
            [
              t('Stock', '毛坯'),
              joined(
                names.materialName(order.material),
                order.size && stockText(order),
                order.massG > 0 && `${Number(order.massG) / 1000} kg`,
              ),
            ],
            [t('Quantity', '数量'), `${format.number(order.quantity)} ${t('pcs', '件')}`],
            [t('Due date', '期望交期'), format.date(order.dueS)],
            [
              t('Material supply', '供料方式'),
              (!!options?.materialSupply || order.supplies?.material) &&
                supplyName(options?.materialSupply, t, order.supplies?.material),
            ],
            [
              t('Finished parts', '交货方式'),
              joined(
                options?.handover ? handoverName(options.handover, t, order.supplies?.delivery) : '',
                details?.deliveryAddress,
              ),
            ],
            [t('First article', '首件确认'), options?.firstArticle && t('Required', '需要')],
            [t('Contact', '联系人'), joined(details?.contactName, details?.contactPhone)],
            [t('Note', '备注'), details?.note],
            [t('Plants answer by', '回复截止'), enquiry.isOpen && format.dateTime(enquiry.answerByS)],
          ]}
        />
        {order.route.length > 0 && <RouteTable order={order} />}
        <Files bookingId={enquiry.id} files={details?.drawings ?? []} />
      </div>
    </Section>
  );
}

function PlantSection({ enquiry, plant }: Props & { plant: AskedPlant }): ReactNode {
  const queries = useQueryClient();
  const lineWords = useLineWords();
  const words = useAnswerWords();
  const { whole, order } = plant;
  const answer = enquiry.isOpen && isBookable({ enquiry, plant }) ? whole : undefined;
  const refresh = (): void => void queries.invalidateQueries({ queryKey: ['enquiry', enquiry.id] });

  return (
    <Section title={jointName(whole?.plantNames ?? [plant.plantName])} hint={<PlantStatus stage={plant.stage} />}>
      <div className="draft-fields">
        {answer && <AnswerQuote plant={plant} />}
        <div className="muted">
          {joined(
            order && lineWords.making(order),
            answer && words.leadTime(answer),
            answer && words.holds(answer),
            words.awaited([plant]),
          )}
        </div>
        {plant.text && <div>{plant.text}</div>}
        <Conversation enquiry={enquiry} plant={plant} isBuyer onSent={refresh} />
      </div>
    </Section>
  );
}

function Actions({ enquiry }: Props): ReactNode {
  const t = useT();
  const person = usePerson();
  const start = useStartPurchase();
  const [isClosing, setClosing] = useState(false);
  if (enquiry.bookingId)
    return (
      <LinkButton type="primary" to={`/orders/${enquiry.bookingId}`}>
        {t('Open the order', '查看订单')}
      </LinkButton>
    );

  const order = enquiry.order!;
  const copy = (): void => start({ rows: [{ draft: openDraftOf(order), suggestsRoute: order.route.length > 0 }] });
  return (
    <>
      {person.role === Role.BUYER && <Button onClick={copy}>{t('Copy to ask again', '复制并重新询价')}</Button>}
      {enquiry.isOpen && <Button onClick={() => setClosing(true)}>{t('Close the enquiry', '关闭询价')}</Button>}
      {isClosing && <CloseDialog enquiries={[enquiry]} onClose={() => setClosing(false)} />}
    </>
  );
}

/** An enquiry that belongs to no purchase, such as one from the command line. Any other leads to its purchase. */
export default function EnquiryView(): ReactNode {
  const t = useT();
  const { id = '' } = useParams();
  const isBuyer = usePerson().role === Role.BUYER;
  const query = useQuery({
    queryKey: ['enquiry', id],
    queryFn: async () => (await enquiryService.getEnquiry({ enquiryId: id })).enquiry!,
    refetchInterval: POLL_MS,
  });

  const purchaseId = usePurchaseId(query.data?.order, isBuyer);
  if (purchaseId && isBuyer) return <Navigate to={`/purchases/${purchaseId}`} replace />;

  const actions = (
    <>
      {query.data && <Actions enquiry={query.data} />}
      {isBuyer && <LinkButton to="/purchases">{t('All purchases', '全部采购单')}</LinkButton>}{' '}
    </>
  );
  return (
    <Page
      title={t(`Enquiry ${id}`, `询价单 ${id}`)}
      hint={query.data && <EnquiryStatus enquiry={query.data} />}
      actions={actions}
    >
      <Loaded query={query}>
        {(enquiry) => (
          <div className="enquiry-cards">
            {enquiry.plants.map((plant) => (
              <PlantSection key={plant.plantId} enquiry={enquiry} plant={plant} />
            ))}
            <PartSection enquiry={enquiry} />
          </div>
        )}
      </Loaded>
    </Page>
  );
}
