import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useNavigate, useParams } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { POLL_MS } from '../fulfilment/api';
import { Files } from '../fulfilment/Files';
import { Role } from '../gen/millpool/v1/admin_pb';
import { type AskedPlant, type Enquiry, EnquiryStage } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { draftOf, machineStep } from '../orders/form/draft';
import { savedDraft } from '../orders/form/savedDraft';
import { handoverName, supplyName } from '../orders/options';
import { stockText } from '../orders/stock';
import { partName } from '../parts/name';
import { RouteTable } from '../parts/RouteTable';
import { Pictures } from '../plant/job/Drawings';
import { Facts } from '../ui/Facts';
import { FormDialog } from '../ui/FormDialog';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Section } from '../ui/Section';
import { AnswerDialog, DeclineDialog } from './AnswerDialog';
import { AnswerQuote } from './AnswerQuote';
import { enquiryService } from './api';
import { EnquiryStatus, PlantStatus } from './status';
import '../fulfilment/fulfilment.css';
import '../ui/sheet.css';
import './enquiries.css';

interface Props {
  enquiry: Enquiry;
  isPlant: boolean;
}

function PartSection({ enquiry, isPlant }: Props): ReactNode {
  const [t, format, names, order] = [useT(), useFormat(), useCatalogue(), enquiry.order!];
  const { details, options } = order;
  return (
    <Section title={t('Part', '零件')}>
      <div className="draft-fields">
        <Facts
          items={[
            [t('Buyer', '需求方'), isPlant && enquiry.buyerName],
            [t('Order number', '订单号'), order.reference],
            [t('Part number', '图号'), partName(details)],
            [
              t('Stock', '毛坯'),
              joined(names.materialName(order.material), stockText(order), `${Number(order.massG) / 1000} kg`),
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
            [t('Answers are valid until', '报价有效期至'), enquiry.isOpen && format.dateTime(enquiry.validUntilS)],
          ]}
        />
        {order.route.length > 0 && <RouteTable order={order} />}
        <Files bookingId={enquiry.id} files={details?.drawings ?? []} />
      </div>
    </Section>
  );
}

function PlantSection({ enquiry, isPlant, plant }: Props & { plant: AskedPlant }): ReactNode {
  const [t, format, [dialog, setDialog]] = [useT(), useFormat(), useState<'answer' | 'decline'>()];
  const isBookable = enquiry.isOpen && plant.stage === EnquiryStage.ANSWERED;
  const actions = isPlant && (plant.mayAnswer || isBookable) && (
    <>
      {plant.mayAnswer && (
        <Button type="primary" onClick={() => setDialog('answer')}>
          {plant.order ? t('Change the answer', '修改报价') : t('State route and times', '回复工艺和工时')}
        </Button>
      )}
      <Button onClick={() => setDialog('decline')}>
        {plant.order ? t('Withdraw', '撤回报价') : t('Decline', '谢绝')}
      </Button>
    </>
  );
  const Dialog = dialog === 'answer' ? AnswerDialog : DeclineDialog;
  return (
    <Section title={plant.plantName} hint={<PlantStatus stage={plant.stage} />} actions={actions}>
      <div className="draft-fields">
        {!isPlant && isBookable && <AnswerQuote answer={plant.order!} fenPerPiece={plant.fenPerPiece} />}
        {plant.order && <RouteTable order={plant.order} />}
        <Facts
          items={[
            [
              t('Fixed price per good piece', '合格品固定单价'),
              plant.fenPerPiece > 0 && format.money(plant.fenPerPiece),
            ],
            [t('One-off cost', '一次性费用'), plant.oneOffFen > 0 && format.money(plant.oneOffFen)],
            [
              t('Total, about', '合计约'),
              isPlant && isBookable && plant.estimateFen > 0 && format.money(plant.estimateFen),
            ],
            [t('Remark', '说明'), plant.text],
          ]}
        />
      </div>
      {dialog && <Dialog enquiry={enquiry} plant={plant} onClose={() => setDialog(undefined)} />}
    </Section>
  );
}

function Actions({ enquiry, isPlant }: Props): ReactNode {
  const [t, person, navigate, [isClosing, setClosing]] = [useT(), usePerson(), useNavigate(), useState(false)];
  if (enquiry.bookingId)
    return (
      <LinkButton type="primary" to={`/orders/${enquiry.bookingId}`}>
        {t('Open the order', '查看订单')}
      </LinkButton>
    );
  if (isPlant) return null;
  function copy(): void {
    const draft = draftOf(enquiry.order!);
    savedDraft(person).set(draft.steps.length ? draft : { ...draft, steps: [machineStep()] });
    void navigate('/quote');
  }
  return (
    <>
      {person.role === Role.BUYER && <Button onClick={copy}>{t('Copy to ask again', '复制并重新询价')}</Button>}
      {enquiry.isOpen && <Button onClick={() => setClosing(true)}>{t('Close the enquiry', '关闭询价')}</Button>}
      {isClosing && (
        <FormDialog
          danger
          title={t('Close the enquiry', '关闭询价')}
          action={t('Confirm', '确认')}
          send={(_, requestId) => enquiryService.closeEnquiry({ requestId, enquiryId: enquiry.id })}
          onClose={() => setClosing(false)}
        >
          <p>
            {t(
              'Its answers can no longer be booked, and the plants lose access to the drawings.',
              '关闭后已有报价即失效，工厂也无法再查看图纸。',
            )}
          </p>
        </FormDialog>
      )}
    </>
  );
}

export default function EnquiryPage(): ReactNode {
  const [t, { id = '' }, isPlant] = [useT(), useParams(), usePerson().role === Role.MEMBER];
  const query = useQuery({
    queryKey: ['enquiry', id],
    queryFn: async () => (await enquiryService.getEnquiry({ enquiryId: id })).enquiry!,
    refetchInterval: POLL_MS,
  });
  const actions = (
    <>
      {query.data && <Actions enquiry={query.data} isPlant={isPlant} />}
      <LinkButton to="/enquiries">{t('All enquiries', '询价记录')}</LinkButton>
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
          <div className="stack">
            <div className="enquiry-cards">
              {enquiry.plants.map((plant) => (
                <PlantSection key={plant.plantId} enquiry={enquiry} isPlant={isPlant} plant={plant} />
              ))}
              <PartSection enquiry={enquiry} isPlant={isPlant} />
            </div>
            {isPlant && <Pictures bookingId={enquiry.id} drawings={enquiry.order?.details?.drawings ?? []} />}
          </div>
        )}
      </Loaded>
    </Page>
  );
}
