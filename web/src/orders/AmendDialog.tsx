import { create } from '@bufbuild/protobuf';
import { Alert, Button, Modal } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useCatalogue } from '../api/catalogue';
import { useWrite } from '../api/useWrite';
import { useFulfilment } from '../fulfilment/api';
import type { AmendBookingResponse } from '../gen/millpool/v1/amendment_pb';
import type { Booking, Drawing, Order } from '../gen/millpool/v1/booking_pb';
import { SuppliesSchema } from '../gen/millpool/v1/supplies_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { Store, useStore } from '../lib/store';
import { Comparison } from '../ui/Comparison';
import { Facts } from '../ui/Facts';
import { ProblemAlert } from '../ui/ProblemAlert';
import { amendmentService } from './api';
import { ContactFields } from './form/ContactFields';
import { type Draft, draftOf, referenceWithPart } from './form/draft';
import { DrawingFields } from './form/DrawingFields';
import { DraftContext } from './form/Field';
import { LimitFields } from './form/LimitFields';
import { PartFields } from './form/PartFields';
import { fieldOf, readDraft } from './form/read';
import { RouteFields } from './form/RouteFields';
import { SupplyFields } from './form/SupplyFields';
import { useUploads } from './form/uploads';
import { Notes } from './Notes';
import { useHidesTimes } from './permissions';
import { Scope } from './Scope';
import { hasBegun } from './status';
import { unitPriceFen } from './unitPrice';

function Changes({ before, after }: { before: Booking; after: Booking }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const isTracked = useFulfilment(before.id).data?.isTracked;
  const rows: [string, (booking: Booking) => string][] = [
    [t('Quantity', '数量'), ({ order }) => format.number(order?.quantity ?? 0)],
    [t('Promised by', '承诺交期'), ({ promise }) => format.dateTime(promise?.byS ?? 0)],
    [t('Unit price', '单价'), ({ promise, order }) => format.money(unitPriceFen(promise!.price!, order!.quantity))],
    [t('Price', '总价'), ({ promise }) => format.money(promise?.price?.totalFen ?? 0)],
  ];
  const [old, next] = [before, after].map(({ order }) => order?.details?.drawings ?? []) as [Drawing[], Drawing[]];
  const namesOnlyIn = (these: Drawing[], those: Drawing[]): string =>
    these
      .filter(({ sha256 }) => !those.some((other) => other.sha256 === sha256))
      .map(({ name }) => name)
      .join(', ');
  const [added, removed] = [namesOnlyIn(next, old), namesOnlyIn(old, next)];
  return (
    <>
      <Comparison rows={rows.map(([label, show]) => [label, show(before), show(after)])} />
      {(added || removed) && (
        <Alert
          type="warning"
          showIcon
          title={
            isTracked
              ? t(
                  'This is a new drawing revision, which the plants must acknowledge.',
                  '图纸将升版，工厂须确认新版本。',
                )
              : t('The drawings change. Tell the plants.', '图纸已变更，请告知工厂。')
          }
          description={
            <Facts
              items={[
                [t('Added', '新增'), added],
                [t('Removed', '移除'), removed],
              ]}
            />
          }
        />
      )}
    </>
  );
}

function AmendmentFee({ fen }: { fen: bigint }): ReactNode {
  const [t, fee] = [useT(), useFormat().money(fen)];
  return (
    <Alert
      type="warning"
      showIcon
      title={t(`This change costs ${fee} on top of the price.`, `本次修改需另付改单费 ${fee}。`)}
      description={t(
        'It frees booked machine time. The fee is returned as far as that time is booked again.',
        '修改将释放已预订的设备时段；该时段再次售出后，相应部分将予以退还。',
      )}
    />
  );
}

/** Edits an order, previews the new promise, and commits no worse than the preview showed. */
export default function AmendDialog({ booking, onClose }: { booking: Booking; onClose: () => void }): ReactNode {
  const [t, server, { materials }] = [useT(), useServerText(), useCatalogue()];
  // The page's booking is live. The server refuses the amendment if the order is no longer this one.
  const [baseOrder] = useState(booking.order!);
  const hidesTimes = useHidesTimes(baseOrder);
  const [store] = useState(() => new Store(draftOf(baseOrder)));
  const [draft, uploads] = [useStore(store), useUploads(store)];
  const [preview, setPreview] = useState<AmendBookingResponse>();
  const { asTyped, missing, errors } = readDraft(draft, materials, t);
  // The server fills in the minutes that stay with the plant.
  const isComplete = missing.every((field) => hidesTimes && field.endsWith('.runMin'));
  const order = isComplete && Object.keys(errors).length === 0 ? asTyped : undefined;
  // Absent supplies would keep the booked ones.
  if (order) order.supplies ??= create(SuppliesSchema);
  const bookingId = booking.id;
  const previewing = useWrite((order: Order) =>
    amendmentService.amendBooking({ bookingId, order, baseOrder, preview: true }),
  );
  const promise = preview?.booking?.promise;
  const terms = { promisedByS: promise?.byS, priceMaxFen: promise?.price?.totalFen };
  const amending = useWrite((request: { order: Order; terms: typeof terms; feeMaxFen: bigint }, requestId) =>
    amendmentService.amendBooking({ ...request, bookingId, baseOrder, requestId }),
  );
  const { problem } = previewing;
  const field = problem && fieldOf(problem.field, draft);
  if (field) errors[field] = server.problem(problem, { atField: true });
  const body = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!problem) return;
    const invalid = body.current?.querySelector<HTMLElement>('[aria-invalid=true]');
    if (invalid) invalid.focus();
    else body.current?.lastElementChild?.scrollIntoView({ block: 'nearest' });
  }, [problem]);

  function change(changes: Partial<Draft>): void {
    previewing.reset();
    const next = { ...store.get(), ...changes };
    const isImportedLine = booking.purchaseNumber !== '' && next.reference.startsWith(booking.purchaseNumber);
    if (isImportedLine && changes.part !== undefined) next.reference = referenceWithPart(booking, changes.part);
    store.set(next);
  }

  function back(): void {
    amending.reset();
    setPreview(undefined);
  }

  const footer = preview ? (
    <>
      <Button key="back" onClick={back}>
        {t('Back', '返回')}
      </Button>
      <Button
        key="confirm"
        type="primary"
        loading={amending.pending}
        onClick={async () => order && (await amending.run({ order, terms, feeMaxFen: preview.feeFen })) && onClose()}
      >
        {t('Confirm change', '确认修改')}
      </Button>
    </>
  ) : (
    <Button
      type="primary"
      disabled={!order || uploads.isBusy}
      loading={previewing.pending}
      onClick={async () => order && setPreview(await previewing.run(order))}
    >
      {t('Preview change', '预览修改')}
    </Button>
  );
  return (
    <Modal
      open
      title={t('Amend order', '修改订单')}
      width={600}
      className="draft-dialog"
      mask={{ closable: false }}
      footer={footer}
      onCancel={onClose}
    >
      {preview?.booking ? (
        <div className="stack">
          <Changes before={booking} after={preview.booking} />
          {(baseOrder.supplies ?? preview.booking.order?.supplies) && <Scope order={preview.booking.order!} />}
          {preview.feeFen > 0 && <AmendmentFee fen={preview.feeFen} />}
          <Notes notes={preview.notes} />
          <ProblemAlert problem={amending.problem} />
        </div>
      ) : (
        <DraftContext value={{ draft, change, missing, errors }}>
          <div className="stack" ref={body}>
            <div className="muted">
              {hasBegun(booking)
                ? t(
                    'Work has begun: the part and its route are fixed, and the quantity can only rise.',
                    '订单已开工：零件和工艺路线不能再改，数量只能增加。',
                  )
                : t('You see the new date and price before anything changes.', '确认之前，您会先看到新的交期和价格。')}
            </div>
            <PartFields />
            {!hasBegun(booking) && !hidesTimes && <RouteFields />}
            <SupplyFields />
            <LimitFields />
            <DrawingFields uploads={uploads} onFiles={uploads.add} />
            <ContactFields />
            <ProblemAlert problem={field && !field.startsWith('steps') ? undefined : problem} />
          </div>
        </DraftContext>
      )}
    </Modal>
  );
}
