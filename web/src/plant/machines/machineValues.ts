/** A machine as its form holds it: text, in the units that a plant uses. */

import { create } from '@bufbuild/protobuf';
import { classId } from '../../api/catalogue';
import { type Machine, MachineSchema, PowerModelSchema } from '../../gen/millpool/v1/capacity_pb';
import { type Size, SizeSchema } from '../../gen/millpool/v1/common_pb';
import { idOf, scaled } from '../common/typed';

/** The values of a new machine; those that are not empty are the defaults of an import too. */
export const NEW_MACHINE = {
  id: '',
  name: '',
  className: undefined as string | undefined,
  axes: '3',
  x: '',
  y: '',
  z: '',
  diameter: '',
  length: '',
  massKg: '100',
  toleranceMm: '0.05',
  materials: ['aluminium', 'steel'],
  rate: '',
  setupRate: '',
  changeoverMin: '0',
  speedPercent: '100',
  idleKw: '0',
  setupKw: '0',
  cuttingKw: '0',
  certificates: [] as string[],
  setupFamilies: [] as string[],
  lend: true,
};

export type MachineValues = typeof NEW_MACHINE;

export const MACHINE_FIELDS: Record<string, keyof MachineValues> = {
  machine_id: 'id',
  'machine.id': 'id',
  'machine.name': 'name',
  'machine.class': 'className',
  'machine.class_name': 'className',
  'machine.axes': 'axes',
  'machine.materials': 'materials',
  'machine.rate_fen_per_hour': 'rate',
  'machine.setup_rate_fen_per_hour': 'setupRate',
};

/** A lathe's size is a diameter and a length. One that was stored with three different edges keeps them. */
export function isRound(className: string | undefined, stored?: Size): boolean {
  return className === 'lathe' && stored?.xMm === stored?.yMm;
}

/** A machine's size in mm, as it is entered. */
export function sizeText(className: string, size: Size | undefined): string {
  if (!size) return '';
  return isRound(className, size) ? `Φ${size.xMm} × ${size.zMm}` : `${size.xMm} × ${size.yMm} × ${size.zMm}`;
}

function envelopeOf({ className, x, y, z, diameter, length }: MachineValues, old: Machine): Size {
  const edges = isRound(className, old.envelope) ? [diameter, diameter, length] : [x, y, z];
  const [xMm, yMm, zMm] = edges.map((edge) => scaled(edge, 1));
  return create(SizeSchema, { xMm, yMm, zMm });
}

export function valuesOf(machine: Machine): MachineValues {
  const text = (value: number | bigint | undefined, factor = 1): string => `${Number(value ?? 0) / factor}`;
  return {
    id: machine.id,
    name: machine.name,
    className: classId(machine),
    axes: text(machine.axes),
    x: text(machine.envelope?.xMm),
    y: text(machine.envelope?.yMm),
    z: text(machine.envelope?.zMm),
    diameter: text(machine.envelope?.xMm),
    length: text(machine.envelope?.zMm),
    massKg: text(machine.massMaxG, 1000),
    toleranceMm: text(machine.toleranceUm, 1000),
    materials: machine.materials,
    rate: text(machine.rateFenPerHour, 100),
    setupRate: text(machine.setupRateFenPerHour, 100),
    changeoverMin: text(machine.changeoverDefaultS, 60),
    speedPercent: text(machine.speedPermille || 1000, 10),
    idleKw: text(machine.power?.idleW, 1000),
    setupKw: text(machine.power?.setupW, 1000),
    cuttingKw: text(machine.power?.cuttingW, 1000),
    certificates: machine.certificates,
    setupFamilies: machine.setupFamilies,
    lend: false,
  };
}

/** What the form does not show is kept from `old`, as far as its setup families remain. */
export function machineOf(values: MachineValues, plantId: string, old: Machine = create(MachineSchema)): Machine {
  const remains = (family: string): boolean => values.setupFamilies.includes(family);
  return {
    ...old,
    plantId,
    id: idOf(values.id),
    name: values.name.trim(),
    className: values.className ?? '',
    axes: scaled(values.axes, 1),
    envelope: envelopeOf(values, old),
    massMaxG: BigInt(scaled(values.massKg, 1000)),
    toleranceUm: scaled(values.toleranceMm, 1000),
    materials: values.materials,
    certificates: values.certificates,
    setupFamilies: values.setupFamilies,
    changeovers: old.changeovers.filter(({ from, to }) => remains(from) && remains(to)),
    initialFamily: remains(old.initialFamily) ? old.initialFamily : '',
    changeoverDefaultS: scaled(values.changeoverMin, 60),
    rateFenPerHour: BigInt(scaled(values.rate, 100)),
    setupRateFenPerHour: BigInt(scaled(values.setupRate.trim() || values.rate, 100)),
    speedPermille: scaled(values.speedPercent, 10),
    power: create(PowerModelSchema, {
      idleW: scaled(values.idleKw, 1000),
      setupW: scaled(values.setupKw, 1000),
      cuttingW: scaled(values.cuttingKw, 1000),
    }),
  };
}
