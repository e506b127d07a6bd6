import { Alert, Checkbox, Form } from 'antd';
import { type ReactNode, useEffect, useState } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { Remedy } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { Store } from '../../lib/store';
import { joined } from '../../lib/text';
import { useUnsent } from '../../lib/unsent';
import type { DraftDrawing } from '../../orders/form/draft';
import { FormDialog } from '../../ui/FormDialog';
import { notify } from '../../ui/Notice';
import { filesOf } from '../EvidenceFields';
import { type Steps, useSteps } from './api';
import { CountField } from './CountField';
import { type Anchor, awaitsBuyer, type Line, lineName, noteNumber } from './lines';
import { LoadedDelivery } from './LoadedDelivery';
import { type Photos, RejectionFields } from './RejectionFields';
import { countOf, type LineValues, piecesToInspect, receipts, type ReceiveValues } from './requests';

interface LineProps {
  line: Line;
  index: number;
  typed: LineValues | undefined;
  toInspect: number;
  photos: Photos;
  steps: Steps;
}

function LineFields({ line, index, typed, toInspect, photos, steps }: LineProps): ReactNode {
  const t = useT();
  const names = useCatalogue();
  const { pieces, piecesReceived, sentAtS, receivedAtS } = line.transfer;
  const path = ['lines', index];
  const count = receivedAtS ? piecesReceived : pieces;
  const missing = sentAtS && typed?.received ? pieces - countOf(typed.received) : 0;

  return (
    <fieldset className="delivery-line">
      <legend>
        <b>{lineName(line)}</b>{' '}
        <span className="muted">{joined(names.materialName(line.material), t(`${count} pcs`, `${count} 件`))}</span>
      </legend>
      <div className="delivery-counts">
        {!receivedAtS && (
          <CountField
            name={[...path, 'received']}
            label={t('Pieces received', '实收数量')}
            max={pieces}
            isTaken={steps.isTaken(line.transfer)}
          />
        )}
        {toInspect > 0 && (
          <CountField
            name={[...path, 'rejected']}
            label={t('Rejected pieces', '其中拒收')}
            max={toInspect}
            isTaken={steps.isTaken(line.lot)}
          />
        )}
      </div>
      {missing > 0 && (
        <Alert
          type="warning"
          showIcon
          title={t(`${missing} missing. The plant is told.`, `短缺 ${missing} 件，将通知工厂。`)}
        />
      )}
      {toInspect > 0 && countOf(typed?.rejected) > 0 && <RejectionFields line={line} path={path} photos={photos} />}
    </fieldset>
  );
}

function initialValues(lines: Line[]): ReceiveValues {
  return {
    lines: lines.map(({ transfer }) => ({
      received: transfer.receivedAtS ? undefined : `${transfer.pieces}`,
      rejected: '0',
      wantedRemedy: Remedy.REMAKE,
    })),
  };
}

interface Typed {
  values: ReceiveValues;
  /** By line. */
  photos: DraftDrawing[][];
}

/** A line that has been signed for since has other fields. */
function storageKey(lines: Line[]): string {
  return `receive.${lines.map(({ transfer }) => `${noteNumber(transfer)}:${transfer.receivedAtS}`).join()}`;
}

function ReceiveForm({ lines, onClose }: { lines: Line[]; onClose(): void }): ReactNode {
  const t = useT();
  const steps = useSteps();
  const [form] = Form.useForm<ReceiveValues>();
  const unsent = useUnsent<Typed>(storageKey(lines));
  const initial = unsent.values?.values ?? initialValues(lines);
  const [photos] = useState(() => lines.map((_, index) => new Store({ drawings: unsent.values?.photos[index] ?? [] })));
  const typed = (Form.useWatch([], form) as ReceiveValues | undefined) ?? initial;

  function keep(): void {
    const values = form.getFieldsValue(true) as ReceiveValues;
    unsent.keep({ values, photos: photos.map((store) => store.get().drawings) });
  }

  function close(): void {
    unsent.drop();
    onClose();
  }

  useEffect(() => {
    const stops = photos.map((store) => store.subscribe(keep));
    return () => stops.forEach((stop) => stop());
  });

  const isReceived = lines.every(({ transfer }) => transfer.receivedAtS);
  const title = isReceived ? t('Accept parts', '验收') : t('Receive and accept', '签收并验收');
  const rejected = (typed.lines ?? []).reduce((sum, line) => sum + (countOf(line?.rejected) || 0), 0);
  const verdict = rejected > 0 ? t(`Reject ${rejected}, accept the rest`, `拒收 ${rejected} 件，其余合格`) : title;

  function send(values: ReceiveValues, requestId: string): Promise<object> {
    const files = photos.map((store) => filesOf(store.get().drawings));
    return steps.take(receipts(lines, values, files), requestId);
  }

  return (
    <FormDialog
      title={title}
      action={typed.inspectsLater ? t('Received', '签收') : verdict}
      form={form}
      disabled={lines.length === 0}
      initialValues={initial}
      onValuesChange={keep}
      send={send}
      onDone={() => {
        notify(t('Recorded', '已提交'));
        close();
      }}
      onClose={close}
    >
      <p>
        {lines.length === 0
          ? t('Nothing is left to receive or accept.', '没有待签收或待验收的零件。')
          : t('Once you accept pieces, you cannot reject them.', '验收合格的零件不能再拒收。')}
      </p>
      {lines.map((line, index) => (
        <LineFields
          key={noteNumber(line.transfer)}
          line={line}
          index={index}
          typed={typed.lines?.[index]}
          toInspect={piecesToInspect(lines, typed, index)}
          photos={photos[index]!}
          steps={steps}
        />
      ))}
      {!isReceived && (
        <Form.Item name="inspectsLater" valuePropName="checked">
          <Checkbox>{t('Only sign for them; inspect later', '先签收，稍后验收')}</Checkbox>
        </Form.Item>
      )}
    </FormDialog>
  );
}

/** Signs for a whole delivery, and accepts or rejects its pieces. */
export default function ReceiveDialog({ anchors, onClose }: { anchors: Anchor[]; onClose(): void }): ReactNode {
  const t = useT();
  return (
    <LoadedDelivery title={t('Receive and accept', '签收并验收')} anchors={anchors} onClose={onClose}>
      {(lines) => <ReceiveForm lines={lines.filter(awaitsBuyer)} onClose={onClose} />}
    </LoadedDelivery>
  );
}
