import { create } from '@bufbuild/protobuf';
import { Alert, AutoComplete, Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { usePerson } from '../../auth/session';
import { AddressFields, addressOf, type AddressValues, addressValues } from '../../company/AddressFields';
import { useCompany } from '../../fulfilment/api';
import { type Plant, PlantSchema } from '../../gen/millpool/v1/capacity_pb';
import { type Company, ReviewRule, SiteSchema } from '../../gen/millpool/v1/company_pb';
import { useT } from '../../i18n';
import { load, save } from '../../lib/storage';
import { MONEY } from '../../lib/units';
import { profileService } from '../../profile/api';
import { lackText } from '../../profile/IncompletePlants';
import { Loaded } from '../../ui/Loaded';
import { NameField, required, rule } from '../common/fields';
import { useValues, WriteForm } from '../common/WriteForm';
import { choosePlant, DEFAULT_ZONE } from './chosen';
import { useIncomplete } from './incomplete';
import { ReviewFields } from './ReviewFields';

interface Values extends AddressValues, Record<'name' | 'timeZone' | 'gridRegion', string> {
  review: ReviewRule;
  reviewAbove?: string;
}

const FIELDS = {
  'plant.name': 'name',
  'plant.time_zone': 'timeZone',
  'plant.grid_region': 'gridRegion',
  'plant.east_m': 'position',
  'plant.north_m': 'position',
  'site.address': 'address',
  'site.contact_name': 'contactName',
  'site.contact_phone': 'contactPhone',
  'site.position': 'position',
};

// eslint-disable-next-line compat/compat -- The list is optional.
const ZONES = (Intl.supportedValuesOf?.('timeZone') ?? [DEFAULT_ZONE]).map((value) => ({ value }));

function isZone(timeZone: string): boolean {
  try {
    return Boolean(timeZone && new Intl.DateTimeFormat('en', { timeZone }));
  } catch {
    return false;
  }
}

function RegionFields(): ReactNode {
  const t = useT();
  const noZone = t(
    'Choose a time zone from the list, such as Asia/Shanghai.',
    '请从列表中选择时区，如 Asia/Shanghai。',
  );
  return (
    <details className="plant-notes">
      <summary>{t('For a plant outside Chongqing', '工厂不在重庆？')}</summary>
      <div className="plant-fields">
        <Form.Item
          name="timeZone"
          label={t('Time zone', '时区')}
          extra={t('For shifts and all times shown.', '班次和页面时间均按此时区。')}
          rules={[rule((zone) => !isZone(zone) && noZone)]}
        >
          <AutoComplete options={ZONES} showSearch={{ filterOption: true }} />
        </Form.Item>
        <Form.Item
          name="gridRegion"
          label={t('Electricity grid region', '电网区域')}
          extra={t('For carbon figures. CN-CQ is Chongqing.', '用于计算碳排放，CN-CQ 为重庆。')}
          rules={[required(t)]}
        >
          <Input maxLength={40} />
        </Form.Item>
      </div>
    </details>
  );
}

/** The empty fields, named as in `IncompletePlant.missing`. */
function missingIn(values: Values, plant: Plant | undefined): string[] {
  const { address, contactName, contactPhone, position } = addressOf(values);
  const place = position ?? (plant?.eastM || plant?.northM);
  return Object.entries({ address, contact_name: contactName, contact_phone: contactPhone, position: place })
    .filter(([, value]) => !value)
    .map(([field]) => field);
}

interface Props {
  plant?: Plant;
  onClose?: () => void;
}

function LoadedForm({ plant: before, company, onClose }: Props & { company: Company }): ReactNode {
  const [t, person, [form], incomplete] = [useT(), usePerson(), Form.useForm<Values>(), useIncomplete(before?.id)];
  const stored = company.sites.find(({ plantId }) => plantId === before?.id);

  // A phone may reload the page while the position is looked up in a map.
  const storageKey = `new-plant.${person.companyId}`;
  const [unsent] = useState(() => (before ? undefined : load<Values>('sessionStorage', storageKey)));
  const initial: Values = {
    ...addressValues(stored),
    name: before?.name ?? (company.sites.length === 0 ? person.companyName : ''),
    timeZone: before?.timeZone ?? DEFAULT_ZONE,
    gridRegion: before?.gridRegion ?? 'CN-CQ',
    review: stored?.review ?? (before ? ReviewRule.UNSPECIFIED : ReviewRule.NEW_PARTS),
    reviewAbove: MONEY.show(Number(stored?.reviewAboveFen ?? 0)),
    ...unsent,
  };
  const typed = useValues(form, initial);
  const missing = missingIn(typed, before);
  const isDraft = missing.length > 0 && (!before || Boolean(incomplete?.isDraft));

  async function send(values: Values, requestId: string): Promise<void> {
    const plant = {
      ...(before ?? create(PlantSchema, { memberId: person.companyId })),
      name: values.name.trim(),
      timeZone: values.timeZone,
      gridRegion: values.gridRegion.trim(),
    };
    const reviewAboveFen = BigInt(MONEY.read(values.reviewAbove ?? '0'));
    const site = create(SiteSchema, { ...addressOf(values), review: values.review, reviewAboveFen });
    const saved = await profileService.savePlant({ requestId, plant, site, expectedRevision: plant.revision });
    if (before) return;

    save('sessionStorage', storageKey, undefined);
    choosePlant(saved.plant!.id);
  }

  function remember(): void {
    if (!before) save('sessionStorage', storageKey, form.getFieldsValue());
  }

  const action = before ? t('Save', '保存') : t('Create plant', '创建工厂');
  return (
    <WriteForm
      form={form}
      initial={initial}
      fields={FIELDS}
      action={isDraft ? t('Save as draft', '存为草稿') : action}
      done={t('Plant saved', '工厂已保存')}
      send={send}
      onChange={remember}
      onClose={onClose}
    >
      <NameField label={t('Plant name', '工厂名称')} />
      <AddressFields
        positionUse={t(
          'It sets transport times and prices, and cannot change while the plant has open work.',
          '用于计算运输时间和运费，有在制任务时不能修改。',
        )}
      />
      <ReviewFields review={typed.review} />
      <RegionFields />
      {missing.length > 0 && (
        <div className="plant-help">
          <Alert role="note" type="warning" showIcon title={lackText({ missing, isDraft }, t)} />
        </div>
      )}
    </WriteForm>
  );
}

/** Edits `plant`, or creates one. */
export default function PlantForm(props: Props): ReactNode {
  return <Loaded query={useCompany()}>{({ company }) => <LoadedForm {...props} company={company!} />}</Loaded>;
}
