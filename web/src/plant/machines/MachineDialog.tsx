import { Checkbox, Form, Input, Select } from 'antd';
import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { problemOf } from '../../api/problem';
import type { Machine } from '../../gen/millpool/v1/capacity_pb';
import { useT } from '../../i18n';
import { useUnsent } from '../../lib/unsent';
import { suggestId } from '../../operator/people/ids';
import { capacityService, hasOnlyAName, listMachines, useMachines } from '../common/data';
import { type Attempt, useConfirmation } from '../../ui/useConfirmation';
import { Dialog } from '../common/Dialog';
import { IdField, NameField, NumberField, numberRule, required } from '../common/fields';
import { WriteForm } from '../common/WriteForm';
import { usePlant } from '../plants/chosen';
import { isRound, MACHINE_FIELDS, machineOf, type MachineValues, NEW_MACHINE, valuesOf } from './machineValues';

const AXES: Record<string, string> = { 'five-axis': '5', lathe: '2' };
const ID_LENGTH_MAX = 40;
const RATE_MAX = 1_000_000;
const SEPARATORS = [',', '，', '、'];
const EDGE = { min: 1, max: 100_000, isWhole: true };

function TravelFields(): ReactNode {
  const t = useT();
  return (
    <div className="plant-fields short">
      <NumberField name="x" label={t('Travel X (mm)', 'X 行程（mm）')} {...EDGE} />
      <NumberField name="y" label={t('Travel Y (mm)', 'Y 行程（mm）')} {...EDGE} />
      <NumberField name="z" label={t('Travel Z (mm)', 'Z 行程（mm）')} {...EDGE} />
    </div>
  );
}

function TurningFields(): ReactNode {
  const t = useT();
  return (
    <div className="plant-fields short">
      <NumberField name="diameter" label={t('Turning diameter (mm)', '最大车削直径（mm）')} {...EDGE} />
      <NumberField name="length" label={t('Turning length (mm)', '最大车削长度（mm）')} {...EDGE} />
    </div>
  );
}

function Advanced(): ReactNode {
  const t = useT();
  const kw = { min: 0, max: 1000 };
  const tags = <Select mode="tags" tokenSeparators={SEPARATORS} notFoundContent={null} />;
  return (
    <>
      <div className="plant-fields">
        <NumberField
          name="changeoverMin"
          label={t('Changeover (min)', '换型时间（分钟）')}
          min={0}
          max={1440}
          isWhole
        />
        <NumberField
          name="speedPercent"
          label={t('Speed against standard (%)', '相对标准工时的速度（%）')}
          min={10}
          max={1000}
        />
      </div>
      <div className="plant-fields short">
        <NumberField name="idleKw" label={t('Idle (kW)', '待机（kW）')} {...kw} />
        <NumberField name="setupKw" label={t('Setup (kW)', '调机（kW）')} {...kw} />
        <NumberField name="cuttingKw" label={t('Cutting (kW)', '加工（kW）')} {...kw} />
      </div>
      <div className="plant-fields">
        <Form.Item name="certificates" label={t('Certificates', '资质认证')}>
          {tags}
        </Form.Item>
        <Form.Item
          name="setupFamilies"
          label={t('Setup families', '换型族')}
          extra={t('Empty takes every family.', '留空表示不限。')}
        >
          {tags}
        </Form.Item>
      </div>
    </>
  );
}

/** Adds a machine and returns its id. Ids are global, so a number that another plant uses gets this plant's code in front. */
async function add(machine: Machine, { requestId, confirmed }: Attempt): Promise<string> {
  try {
    await capacityService.putMachine({ requestId, confirmed, machine });
    return machine.id;
  } catch (error) {
    const id = `${machine.plantId}-${machine.id}`;
    if (problemOf(error).reason !== 'ALREADY_EXISTS' || id.length > ID_LENGTH_MAX) throw error;
    if ((await listMachines(machine.plantId)).some((own) => own.id === machine.id)) throw error;
    await capacityService.putMachine({ requestId: `${requestId}-qualified`, confirmed, machine: { ...machine, id } });
    return id;
  }
}

/** Edits `machine`, or adds one. */
export function MachineDialog({ machine, onClose }: { machine?: Machine; onClose(): void }): ReactNode {
  const [t, plant, names] = [useT(), usePlant(), useCatalogue()];
  const [form] = Form.useForm<MachineValues>();
  const [confirmable, question] = useConfirmation();
  const takenIds = useMachines().data?.map(({ id }) => id) ?? [];
  const className = Form.useWatch('className', form);
  const isDescribed = machine && !hasOnlyAName(machine);
  const unsent = useUnsent<MachineValues>(`machine.${plant.id}.${machine?.id ?? ''}.${machine?.revision ?? ''}`);

  function close(): void {
    unsent.drop();
    onClose();
  }

  async function send(values: MachineValues, requestId: string): Promise<void> {
    const next = machineOf(values, plant.id, machine);
    await confirmable(requestId, async (attempt) => {
      if (machine) await capacityService.putMachine({ ...attempt, machine: next, expectedRevision: machine.revision });
      else next.id = await add(next, attempt);
    });
    if (!values.lend) return;
    const offer = { id: `shifts-${requestId.slice(0, 8)}`, machineId: next.id, standing: true };
    await capacityService.createOffer({ requestId: `${requestId}-offer`, offer });
  }

  function suggest(changed: Partial<MachineValues>): void {
    if (changed.className && !isDescribed) form.setFieldValue('axes', AXES[changed.className] ?? '3');
    if (changed.name !== undefined && !machine && !form.isFieldTouched('id') && !unsent.values?.id)
      form.setFields([{ name: 'id', value: suggestId(changed.name, takenIds), touched: false, errors: [] }]);

    unsent.keep(form.getFieldsValue(true) as MachineValues);
  }

  const setupRate = Form.useWatch('setupRate', form);
  return (
    <Dialog
      title={machine ? t('Edit machine', '编辑设备') : t('Add a machine', '添加设备')}
      width={640}
      onClose={close}
    >
      <WriteForm
        form={form}
        initial={
          unsent.values ??
          (isDescribed
            ? valuesOf(machine)
            : { ...NEW_MACHINE, id: machine?.id ?? '', name: machine?.name ?? '', lend: !machine })
        }
        fields={MACHINE_FIELDS}
        action={t('Save', '保存')}
        done={t('Machine saved', '设备已保存')}
        send={send}
        onChange={suggest}
        onClose={close}
      >
        <div className="plant-fields">
          <NameField label={t('Machine name', '设备名称')} />
          <IdField label={t('Machine number', '设备编号')} isFixed={Boolean(machine)} />
          <Form.Item name="className" label={t('Machine class', '设备类型')} rules={[required(t)]}>
            <Select
              showSearch={{ optionFilterProp: 'words' }}
              options={names.classes.map(({ id, aliases }) => ({
                value: id,
                label: names.className(id),
                words: [id, names.className(id), ...aliases].join(' '),
              }))}
            />
          </Form.Item>
          <Form.Item name="materials" label={t('Materials', '可加工材料')} rules={[required(t)]}>
            <Select
              mode="tags"
              tokenSeparators={SEPARATORS}
              showSearch={{ optionFilterProp: 'label' }}
              options={names.materials.map(({ id }) => ({ value: id, label: names.materialName(id) }))}
            />
          </Form.Item>
        </div>
        {isRound(className, machine?.envelope) ? <TurningFields /> : <TravelFields />}
        <div className="plant-fields short">
          <NumberField name="axes" label={t('Axes', '联动轴数')} min={2} max={9} isWhole />
          <NumberField name="massKg" label={t('Max mass (kg)', '承重（kg）')} min={0.001} max={1_000_000} />
          <NumberField name="toleranceMm" label={t('Tolerance (mm)', '精度（mm）')} min={0.001} max={100} />
        </div>
        <div className="plant-fields short">
          <NumberField name="rate" label={t('Rate (¥/h)', '单价（元/小时）')} min={0} max={RATE_MAX} />
          <Form.Item
            name="setupRate"
            label={t('Setup rate (¥/h)', '调机费（元/小时）')}
            rules={setupRate?.trim() ? [numberRule(t, 0, RATE_MAX)] : []}
          >
            <Input inputMode="decimal" placeholder={t('Same as the rate', '默认同单价')} />
          </Form.Item>
        </div>
        <details className="plant-notes">
          <summary>{t('Changeover, speed, power and certificates', '换型、速度、功率与资质')}</summary>
          <Advanced />
        </details>
        {!isDescribed && (
          <Form.Item name="lend" valuePropName="checked">
            <Checkbox>{t("Lend it in the plant's weekly shifts", '按工厂班次共享该设备')}</Checkbox>
          </Form.Item>
        )}
        {question}
      </WriteForm>
    </Dialog>
  );
}
