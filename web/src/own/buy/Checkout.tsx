import { clone, create } from '@bufbuild/protobuf';
import { Button, Form, Input, Radio } from 'antd';
import { type ReactNode, useState } from 'react';
import { isTransient } from '../../api/problem';
import { useWrite } from '../../api/useWrite';
import { usePerson } from '../../auth/session';
import {
  DrawingSchema,
  type Option,
  type Order,
  OrderDetailsSchema,
  OrderSchema,
} from '../../gen/millpool/v1/booking_pb';
import { Handover } from '../../gen/millpool/v1/fulfilment_terms_pb';
import type { OwnPurchase, OwnStepView, QuoteOwnOrderResponse } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Store, useStore } from '../../lib/store';
import type { Contact, DraftDrawing } from '../../orders/form/draft';
import { FileFields } from '../../orders/form/DrawingFields';
import { lastContact, rememberContact } from '../../orders/form/lastContact';
import { useUploads } from '../../orders/form/uploads';
import { Notes } from '../../orders/Notes';
import { Terms } from '../../orders/Terms';
import { OvertimeNote } from '../../overtime/OvertimeNote';
import { required } from '../../plant/common/fields';
import { Pill } from '../../ui/Pill';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { ownWorkService } from '../api';

export interface Quoted {
  purchase: OwnPurchase;
  quote: QuoteOwnOrderResponse;
}

interface Props extends Quoted {
  dueS: bigint;
  steps: OwnStepView[];
  /** The plant's, if it is known. */
  address?: string;
  onBack(): void;
  /** After a refusal, because the date, the price or the terms may have changed. */
  onRequote(): void;
  onBooked(bookingId: string): void;
}

function OptionFacts({ option, quote, purchase, dueS }: Quoted & { option: Option; dueS: bigint }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const arrivesS = option.promisedByS + BigInt(purchase.deliveryS);
  const completesS = quote.completesAtS[quote.options.indexOf(option)] ?? arrivesS;
  const gainS = quote.ownCompletesAtS - completesS;

  const arrives = format.dateTime(arrivesS);
  const completes = format.dateTime(completesS);
  const gain = format.duration(gainS);
  const late = format.duration(completesS - dueS);

  return (
    <span className="row">
      <b>{format.money(option.price?.totalFen ?? 0)}</b>
      {t(`here by ${arrives}`, `${arrives} 前到厂`)}
      {completesS === 0n ? (
        <Pill tone="bad">{t('The other steps do not fit', '其余工序排不下')}</Pill>
      ) : (
        <>
          {completesS > arrivesS && <span>{t(`order complete on ${completes}`, `整单 ${completes} 完工`)}</span>}
          {gainS > 0n && <Pill tone="good">{t(`${gain} sooner`, `提前 ${gain}`)}</Pill>}
          {gainS <= 0n && quote.ownCompletesAtS > 0n && (
            <Pill tone="bad">{t('No sooner than your plant', '不比本厂自制快')}</Pill>
          )}
          {completesS > dueS ? (
            <Pill tone="warning">{t(`Still ${late} late`, `仍延期 ${late}`)}</Pill>
          ) : (
            <Pill tone="good">{t('On time', '可按期')}</Pill>
          )}
        </>
      )}
      <OvertimeNote option={option} />
    </span>
  );
}

function ContactFields(): ReactNode {
  const t = useT();
  const field = (name: keyof Contact, label: string, maxLength: number, className?: string): ReactNode => (
    <Form.Item name={name} label={label} className={className} rules={[{ ...required(t), whitespace: true }]}>
      <Input maxLength={maxLength} />
    </Form.Item>
  );
  return (
    <div className="own-fields">
      {field('contactName', t('Contact', '联系人'), 100)}
      {field('contactPhone', t('Phone or email', '电话或邮箱'), 100)}
      {field('address', t('Delivery address', '收货地址'), 300, 'wide')}
    </div>
  );
}

function withDetails(quoted: Order, { contactName, contactPhone, address }: Contact, files: DraftDrawing[]): Order {
  const order = clone(OrderSchema, quoted);
  const drawings = files.map(({ sha256, name, bytes }) =>
    create(DrawingSchema, { sha256, name, bytes: BigInt(bytes) }),
  );
  order.details = {
    ...create(OrderDetailsSchema, order.details),
    contactName,
    contactPhone,
    deliveryAddress: address,
    drawings,
  };
  // The plant is asked to send the parts.
  if (order.options?.materialSupply) order.options.handover ||= Handover.DELIVER;
  return order;
}

/** The quoted options with the time that each gains, and the booking of one. */
export function Checkout({ address, steps, onBack, onRequote, onBooked, ...quoted }: Props): ReactNode {
  const [t, format, person, { quote, purchase }] = [useT(), useFormat(), usePerson(), quoted];
  const [[chosen, choose], [files]] = [useState(0), useState(() => new Store({ drawings: [] as DraftDrawing[] }))];
  const [{ drawings }, uploads] = [useStore(files), useUploads(files)];
  const index = Math.min(chosen, quote.options.length - 1);
  const option = quote.options[index];
  const write = useWrite(
    (request: { order: Order; option?: Option }, requestId) =>
      ownWorkService.buyOwnOrder({ ...request, requestId, purchase, commercialTerms: quote.commercialTerms }),
    (problem) => !isTransient(problem) && onRequote(),
  );

  async function book(contact: Contact): Promise<void> {
    rememberContact(person, contact);
    const booking = (await write.run({ order: withDetails(quote.order!, contact, drawings), option }))?.booking;
    if (booking) onBooked(booking.id);
  }

  const [price, ownDate, last] = [
    format.money(option?.price?.totalFen ?? 0),
    format.dateTime(quote.ownCompletesAtS),
    lastContact(person),
  ];
  const pieces = quote.order?.quantity;
  const bought = steps
    .slice(quote.fromStep, purchase.stepCount ? quote.fromStep + purchase.stepCount : undefined)
    .map(({ label }) => label)
    .join(t(', ', '、'));

  return (
    <Form<Contact>
      name="checkout"
      className="stack"
      layout="vertical"
      requiredMark={false}
      scrollToFirstError={{ block: 'center', focus: true }}
      initialValues={{
        contactName: last.contactName,
        contactPhone: last.contactPhone,
        address: address || last.address,
      }}
      onFinish={(contact) => void book(contact)}
    >
      <div>
        {t(
          `${pieces} pieces. Steps to buy: ${bought}. You provide the material. `,
          `共 ${pieces} 件，外购工序 ${bought}，由本厂供料。`,
        )}
        {quote.ownCompletesAtS > 0n
          ? t(`Your plant would complete them on ${ownDate}.`, `本厂自制预计 ${ownDate} 完工。`)
          : t('They do not fit into your plant’s plan.', '本厂目前排不下。')}
      </div>
      <Radio.Group
        className="own-options"
        aria-label={t('Options', '可选方案')}
        value={index}
        options={quote.options.map((option, value) => ({ value, label: <OptionFacts {...quoted} option={option} /> }))}
        onChange={({ target }) => choose(Number(target.value))}
      />
      <Notes notes={quote.notes} />
      <div>
        <ContactFields />
        <FileFields
          title={t('Drop drawings here, or browse', '拖入图纸，或点击选择')}
          hint={t('For the plant that makes the parts', '供承接工厂加工使用')}
          drawings={drawings}
          uploads={uploads}
          onFiles={uploads.add}
          onChange={(drawings) => files.set({ drawings })}
        />
      </div>
      <Terms terms={quote.commercialTerms} />
      <ProblemAlert problem={write.problem} style={{ margin: 0 }} />
      <div className="plant-buttons">
        <Button disabled={write.pending} onClick={onBack}>
          {t('Back', '返回修改')}
        </Button>
        <Button type="primary" htmlType="submit" disabled={!option || uploads.isBusy} loading={write.pending}>
          {t(`Book for ${price}`, `确认下单 ${price}`)}
        </Button>
      </div>
    </Form>
  );
}
