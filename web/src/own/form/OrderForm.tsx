import { Alert, Form, Input, Radio } from 'antd';
import type { ReactNode } from 'react';
import { OwnPriority } from '../../gen/millpool/v1/own_order_pb';
import type { OwnOrderView } from '../../gen/millpool/v1/own_work_pb';
import { type Translate, useT } from '../../i18n';
import { required, rule } from '../../plant/common/fields';
import { isDate } from '../../plant/common/time';
import { usePlant } from '../../plant/plants/chosen';
import { type Board, ownWorkService } from '../api';
import type { Proposal } from '../delivery/proposal';
import { ChangeForm } from '../draft/dialogs';
import { Fold } from '../../ui/Fold';
import { priorityName } from '../status';
import { Amount, Text } from './fields';
import { LinkFields } from './LinkFields';
import { StepFields } from './StepFields';
import { changeOf, NEW_ORDER, valuesOf } from './values';

function takenText(t: Translate): string {
  return t(
    'An order has this reference. Use another, or edit that order.',
    '该订单号已存在，请换一个，或直接编辑原订单。',
  );
}

function MainFields({ isNew }: { isNew: boolean }): ReactNode {
  const t = useT();
  async function validator(_: unknown, text: string): Promise<void> {
    if (!isNew) return;
    // If this request fails, the preview still catches a known reference.
    const known = await ownWorkService.getOwnOrder({ reference: text.trim() }).catch(() => undefined);
    if (known?.order?.order?.reference === text.trim()) throw new Error(takenText(t));
  }
  return (
    <div className="own-fields">
      <Form.Item
        name="reference"
        label={t('Reference', '订单号')}
        validateFirst
        validateDebounce={300}
        rules={[{ ...required(t), whitespace: true }, { validator }]}
      >
        <Input maxLength={100} autoComplete="off" disabled={!isNew} />
      </Form.Item>
      <Amount name="quantity" unit="pieces" label={t('Quantity', '数量')} isRequired />
      <Form.Item
        name="dueDate"
        label={t('Due date', '交期')}
        rules={[rule((text) => !isDate(text) && t('Enter a date.', '请填写日期。'))]}
      >
        <Input type="date" max="2199-12-31" />
      </Form.Item>
      <Form.Item name="dueTime" label={t('Due time', '当天几点前')}>
        <Input type="time" />
      </Form.Item>
    </div>
  );
}

function OtherFields(): ReactNode {
  const t = useT();
  const priorities = [OwnPriority.LOW, OwnPriority.NORMAL, OwnPriority.HIGH];
  const isTime = rule(
    (text) => Boolean(text) && !isDate(text.slice(0, 10)) && t('Enter a date and a time.', '请填写日期和时间。'),
  );
  return (
    <>
      <div className="plant-fields">
        <Form.Item name="priority" label={t('Priority', '优先级')}>
          <Radio.Group options={priorities.map((value) => ({ value, label: priorityName(value, t) }))} />
        </Form.Item>
        <Form.Item
          name="release"
          label={t('Material arrives', '到料时间')}
          extra={t('Empty means that it is here.', '留空表示材料已到。')}
          rules={[isTime]}
        >
          <Input type="datetime-local" max="2199-12-31T23:59" />
        </Form.Item>
      </div>
      <div className="own-fields">
        <Text name="part" label={t('Part', '零件名称或图号')} maxLength={200} />
        <Text name="customer" label={t('Customer', '客户')} maxLength={200} />
        <Text name="material" label={t('Material', '材料')} maxLength={200} />
      </div>
      <Form.Item name="note" label={t('Note for the machinist', '给操作工的备注')}>
        <Input.TextArea rows={2} maxLength={1000} />
      </Form.Item>
    </>
  );
}

interface Props {
  board: Board;
  view?: OwnOrderView;
  /** A new order's first values, and the overtime that is added with it. */
  proposal?: Proposal;
  onClose(): void;
}

/** Edits `view`, or adds an order. */
export function OrderForm({ board, view, proposal, onClose }: Props): ReactNode {
  const [t, { id, timeZone }] = [useT(), usePlant()];
  return (
    <ChangeForm
      title={view ? t('Edit order', '编辑订单') : t('Add an order', '添加订单')}
      action={t('Save', '保存')}
      done={t('Order saved', '订单已保存')}
      initial={view ? valuesOf(view, timeZone) : (proposal?.values ?? NEW_ORDER)}
      changeOf={(values) => ({ ...changeOf(values, id, timeZone, view), overtime: proposal?.overtime ?? [] })}
      objection={({ ordersAdded }) => !view && ordersAdded === 0 && takenText(t)}
      onClose={onClose}
    >
      {view?.isImported && (
        <Alert
          type="info"
          className="plant-impact"
          showIcon
          title={t(
            'This order was imported. A value that you change stays until the export changes it too.',
            '该订单来自导入，这里的修改会一直保留，直到表格中的同一项发生变化。',
          )}
        />
      )}
      {Boolean(proposal?.overtime.length) && (
        <p>{t('Saving also adds the overtime for this date.', '保存时将一并安排该交期所需的加班。')}</p>
      )}
      <MainFields isNew={!view} />
      <StepFields board={board} />
      <Fold title={t('Orders that it waits for', '前置订单')} isOpen={Boolean(view?.order?.links.length)}>
        <LinkFields />
      </Fold>
      <Fold
        title={t('Priority, material date, part and customer', '优先级、到料时间、零件与客户')}
        isOpen={Boolean(view)}
      >
        <OtherFields />
      </Fold>
    </ChangeForm>
  );
}
