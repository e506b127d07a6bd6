/** The editable inputs of the comparison with owning a machine. */

import type { MessageInitShape } from '@bufbuild/protobuf';
import type {
  CompareOwnershipRequestSchema,
  CompareOwnershipResponse,
  OwnershipAssumptions,
} from '../../gen/millpool/v1/billing_pb';
import type { Translate } from '../../i18n';
import { AMOUNT_MAX_FEN, PERCENT, type Quantity, scaled, yuan } from '../../lib/units';

export type InputName = Exclude<keyof OwnershipAssumptions, `$${string}`> | 'hours' | 'sharedFenPerHour';

/** In the API's units. */
export type Inputs = Record<InputName, number>;

const YEAR_HOURS = 8760;
/** The use that is shown to a buyer without five-axis charges. */
const EXAMPLE_HOURS = 500;

export function inputFields(t: Translate): [InputName, Quantity][] {
  const money = (per = ''): Pick<Quantity, 'unit' | 'max'> => ({ unit: yuan(t, per), max: AMOUNT_MAX_FEN });
  const [hourly, share] = [money(t('/h', '/小时')), { unit: PERCENT, max: 10_000 }];
  return [
    [
      'hours',
      { label: t('Hours used a year', '年使用工时'), unit: scaled(t('h', '小时'), 1), min: 1, max: YEAR_HOURS },
    ],
    ['sharedFenPerHour', { label: t('Price of a shared hour', '共享单价'), ...hourly, min: 1 }],
    ['purchaseFen', { label: t('Purchase price, installed', '设备原值（含安装）'), ...money() }],
    [
      'lifeYears',
      {
        label: t('Straight-line depreciation', '折旧年限（年限平均法）'),
        unit: scaled(t('years', '年'), 1),
        min: 1,
        max: 50,
      },
    ],
    ['residualBp', { label: t('Residual value', '净残值率'), ...share }],
    ['interestBp', { label: t('Yearly interest on average capital', '年利率（按平均占用资金）'), ...share }],
    ['maintenanceBp', { label: t('Yearly upkeep and insurance, of price', '年维保及保险费（占原值）'), ...share }],
    [
      'fixedFenPerYear',
      { label: t('Staff, floor space and software', '人工、场地和软件'), ...money(t('/year', '/年')) },
    ],
    ['runningFenPerHour', { label: t('Power, tools and coolant', '电费、刀具和切削液'), ...hourly }],
  ];
}

export function defaultInputs({ assumptions, actual, sharedFenPerHour }: CompareOwnershipResponse): Inputs {
  const numbers = Object.entries(assumptions!).filter(([name]) => !name.startsWith('$'));
  return {
    ...(Object.fromEntries(numbers.map(([name, value]) => [name, Number(value)])) as Inputs),
    hours: Math.min(actual?.hoursPerYear || EXAMPLE_HOURS, YEAR_HOURS),
    sharedFenPerHour: Number(sharedFenPerHour),
  };
}

/** Asks for a curve that has a point at the chosen hours. */
export function requestOf(
  { hours, sharedFenPerHour, ...owning }: Inputs,
  buyerId: string,
): MessageInitShape<typeof CompareOwnershipRequestSchema> {
  const steps = Array.from({ length: Math.floor(YEAR_HOURS / 50) }, (_, index) => 50 * (index + 1));
  return {
    buyerId,
    hoursPerYear: [...new Set([...steps, YEAR_HOURS, hours])].sort((a, b) => a - b),
    sharedFenPerHour: BigInt(sharedFenPerHour),
    assumptions: {
      ...owning,
      purchaseFen: BigInt(owning.purchaseFen),
      fixedFenPerYear: BigInt(owning.fixedFenPerYear),
      runningFenPerHour: BigInt(owning.runningFenPerHour),
    },
  };
}
