import { Alert, Form } from 'antd';
import type { ReactNode } from 'react';
import { Action, type PartTransfer } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { FormDialog } from '../../ui/FormDialog';
import { notify } from '../../ui/Notice';
import ActDialog from '../ActDialog';
import { CarrierFields } from '../ActFields';
import { Place } from '../Place';
import { useSteps } from './api';
import { CountField } from './CountField';
import { type Line, lineName, noteNumber, unmadeText, unmadeWith } from './lines';
import { LoadedDelivery } from './LoadedDelivery';
import { countOf, sendings, type SendValues } from './requests';

interface Props {
  transfer: PartTransfer;
  onClose(): void;
}

function SendForm({ transfer, lines, onClose }: Props & { lines: Line[] }): ReactNode {
  const t = useT();
  const steps = useSteps();
  const [form] = Form.useForm<SendValues>();
  const typed = Form.useWatch('pieces', form) as string[] | undefined;

  const ready = lines.filter((line) => line.isReady && line.transfer.actions.includes(Action.SEND));
  const unmade = unmadeWith(
    lines,
    ready.map((line) => line.transfer),
  );
  if (ready.length + unmade.length <= 1)
    return <ActDialog action={Action.SEND} subject={{ bookingId: transfer.bookingId, transfer }} onClose={onClose} />;

  return (
    <FormDialog
      title={t('Send the delivery', '整单发货')}
      action={t('Sent', '已发货')}
      form={form}
      disabled={typed?.every((text) => countOf(text) === 0)}
      initialValues={{ pieces: ready.map((line) => `${line.transfer.pieces}`), arrangedBy: transfer.arrangedBy }}
      send={(values, requestId) => steps.take(sendings(ready, values), requestId)}
      onDone={() => {
        notify(t('Recorded', '已提交'));
        onClose();
      }}
      onClose={onClose}
    >
      <div className="act-form">
        <div className="subject">
          <Place label={t('To', '收货')} stop={transfer.to} isDestination />
        </div>
        {unmade.length > 0 && <Alert type="warning" showIcon title={unmadeText(unmade, t)} />}
        {ready.map((line, index) => (
          <CountField
            key={noteNumber(line.transfer)}
            name={['pieces', index]}
            label={lineName(line)}
            max={line.transfer.pieces}
            isTaken={steps.isTaken(line.transfer)}
          />
        ))}
        <p className="muted">
          {t('Pieces that you leave out stay on your to-do list.', '未发出的零件仍列入待发货事项。')}
        </p>
        <CarrierFields transfer={transfer} />
      </div>
    </FormDialog>
  );
}

/** Sends finished parts with the other orders of their purchase. */
export default function SendDialog(props: Props): ReactNode {
  const t = useT();
  return (
    <LoadedDelivery title={t('Sent', '已发货')} anchors={[props.transfer]} onClose={props.onClose}>
      {(lines) => <SendForm {...props} lines={lines} />}
    </LoadedDelivery>
  );
}
