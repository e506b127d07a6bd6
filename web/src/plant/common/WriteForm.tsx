import { CheckOutlined } from '@ant-design/icons';
import { Button, Form, type FormInstance } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Problem } from '../../api/problem';
import { useWrite } from '../../api/useWrite';
import { useT } from '../../i18n';
import { useFieldProblems } from '../../ui/fieldProblem';
import { notify } from '../../ui/Notice';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { useZone } from '../plants/chosen';
import { Impact, type Preview } from './Impact';

interface Props<V> {
  form?: FormInstance<V>;
  initial?: V;
  /** The form's field for each of the API's field paths. */
  fields?: Record<string, string>;
  /** What the change would displace. The form can be sent only when that is known and shown. */
  preview?: Preview;
  /** The label of the button. */
  action: string;
  isDangerous?: boolean;
  disabled?: boolean;
  send(values: V, requestId: string, acceptDisturbance: boolean): Promise<unknown>;
  /** Follows a successful `send`, as part of the same write. */
  afterSend?: () => Promise<void>;
  /** The confirmation after a success. */
  done: string;
  /** Called after a success, and by the Cancel button. */
  onClose?: () => void;
  /** Returns true for a refusal that the caller shows itself. */
  onRefusal?: (refusal: Problem) => boolean;
  onChange?: (changed: Partial<V>) => void;
  children?: ReactNode;
}

/** Opens the folded part of a form that holds a field, so that its error can be seen. */
export function unfold(fieldId: string): void {
  document.getElementById(fieldId)?.closest('details')?.setAttribute('open', '');
}

/** A form that makes one change. A refusal appears at its field, or else above the buttons. */
export function WriteForm<V extends object>(props: Props<V>): ReactNode {
  const { fields = {}, preview, action, onClose } = props;
  const [t, zone] = [useT(), useZone()];
  const [form] = Form.useForm(props.form);
  const [problem, setProblem] = useState<Problem>();
  const showAtField = useFieldProblems(form);
  const displaced = preview?.data?.disturbed.length ?? 0;
  const delaysOwn = Boolean(preview?.data?.impact?.ownOrders?.total);
  const write = useWrite(
    async ({ values, accept }: { values: V; accept: boolean }, requestId) => {
      await props.send(values, requestId, accept);
      await props.afterSend?.();
      return true;
    },
    (refusal) => {
      if (refusal.reason === 'WOULD_DISTURB') void preview?.refetch();
      if (props.onRefusal?.(refusal)) return;
      const name = fields[refusal.field.replace(/ \(.*|\[.*/, '')];
      if (name) unfold(name);
      if (!showAtField(refusal, name)) setProblem(refusal);
    },
  );

  function buttonLabel(): string {
    if (displaced > 0) return t(`${action} and reschedule`, `${action}并重排工序`);
    return delaysOwn ? t(`${action} and delay own orders`, `${action}并接受订单延期`) : action;
  }

  async function submit(values: V): Promise<void> {
    if (preview && !preview.data) return;
    setProblem(undefined);
    if (!(await write.run({ values, accept: displaced > 0 }))) return;
    notify(props.done);
    onClose?.();
  }

  return (
    <Form
      form={form}
      layout="vertical"
      noValidate
      requiredMark={false}
      scrollToFirstError={{ block: 'center', focus: true }}
      initialValues={props.initial}
      onValuesChange={props.onChange}
      onFinishFailed={({ errorFields }) => errorFields.forEach(({ name }) => unfold(name.join('_')))}
      onFinish={(values) => void submit(values)}
    >
      {props.children}
      {preview && <Impact preview={preview} />}
      <ProblemAlert problem={problem} zone={zone} />
      <div className="plant-buttons">
        {onClose && <Button onClick={onClose}>{t('Cancel', '取消')}</Button>}
        <Button
          type="primary"
          htmlType="submit"
          danger={props.isDangerous || displaced > 0 || delaysOwn}
          icon={<CheckOutlined aria-hidden />}
          loading={write.pending}
          disabled={props.disabled || Boolean(preview?.isEnabled && !preview.data)}
        >
          {buttonLabel()}
        </Button>
      </div>
    </Form>
  );
}

/** A form's present values, from its first render on. */
export function useValues<V extends object>(form: FormInstance<V>, initial: V): V {
  return { ...initial, ...(Form.useWatch([], form) as Partial<V> | undefined) };
}
