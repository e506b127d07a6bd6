/** Maps the policy to the form's texts and back. */

import { fromJson, type JsonObject, type JsonValue, toJson } from '@bufbuild/protobuf';
import { type Policy, PolicySchema } from '../../gen/millpool/v1/admin_pb';
import { MONEY, scaled, type Unit } from '../../lib/units';
import type { PolicyField } from './policyFields';

export const YEAR: Unit = scaled('', 1);
export const KG_PER_KWH: Unit = scaled('kg CO₂e/kWh', 1_000_000);

export interface FactorTexts {
  region: string;
  year: string;
  factor: string;
  basis: string;
  source: string;
}

export interface LimitTexts {
  buyer: string;
  limit: string;
}

export interface PolicyTexts {
  /** By the field's path. */
  numbers: Record<string, string>;
  factors: FactorTexts[];
  limits: LimitTexts[];
  /** Webhook origins, one per line. */
  origins?: string;
  learnTimes?: boolean;
  ownWorkBreaksSetup?: boolean;
}

/** The policy under the API's field names. */
function jsonOf(policy: Policy): JsonObject {
  return toJson(PolicySchema, policy, { useProtoFieldName: true }) as JsonObject;
}

function numberAt(json: JsonObject, { path, ifAbsent = 0 }: PolicyField): number {
  return Number(
    path.split('.').reduce<unknown>((holder, key) => (holder as JsonObject | undefined)?.[key], json) ?? ifAbsent,
  );
}

function put(json: JsonObject, path: string, value: JsonValue): void {
  const keys = path.split('.');
  const holder = keys.slice(0, -1).reduce((outer, key) => (outer[key] ??= {}) as JsonObject, json);
  holder[keys.at(-1)!] = value;
}

export function textsOf(policy: Policy, fields: PolicyField[]): PolicyTexts {
  const json = jsonOf(policy);
  const numbers = fields.map((field) => [field.path, field.unit.show(numberAt(json, field))] as const);
  return {
    numbers: Object.fromEntries(numbers),
    origins: policy.fulfilment?.webhookOrigins.join('\n'),
    learnTimes: policy.fulfilment?.learnTimes,
    ownWorkBreaksSetup: policy.fulfilment?.ownWorkBreaksSetup,
    limits: (policy.commercial?.creditLimits ?? []).map(({ buyerId, limitFen }) => ({
      buyer: buyerId,
      limit: MONEY.show(Number(limitFen)),
    })),
    factors: policy.gridFactors.map(({ region, year, mgPerKwh, basis, source }) => ({
      region,
      year: YEAR.show(year),
      factor: KG_PER_KWH.show(mgPerKwh),
      basis,
      source,
    })),
  };
}

/** The policy with the typed values. Fields that the form does not show stay as they are. */
export function policyOf(base: Policy, texts: PolicyTexts, fields: PolicyField[]): Policy {
  const json = jsonOf(base);
  for (const field of fields) {
    const text = texts.numbers[field.path];
    if (text === undefined) continue;
    const value = field.unit.read(text);
    if (value !== numberAt(json, field)) put(json, field.path, value);
  }
  const limits = texts.limits.map(({ buyer, limit }) => ({ buyer_id: buyer, limit_fen: MONEY.read(limit) }));
  if (json.commercial || limits.length > 0) put(json, 'commercial.credit_limits', limits);
  const origins = texts.origins
    ?.split(/[\s,，]+/)
    .filter(Boolean)
    .map((origin) => origin.replace(/\/$/, ''));
  if (origins) put(json, 'fulfilment.webhook_origins', origins);
  if (texts.learnTimes !== undefined) put(json, 'fulfilment.learn_times', texts.learnTimes);
  if (texts.ownWorkBreaksSetup !== undefined) put(json, 'fulfilment.own_work_breaks_setup', texts.ownWorkBreaksSetup);
  json.grid_factors = texts.factors.map(({ region, year, factor, basis, source }) => ({
    region: region.trim(),
    year: YEAR.read(year),
    mg_per_kwh: KG_PER_KWH.read(factor),
    basis,
    source,
  }));
  return fromJson(PolicySchema, json);
}

/** Limits are merged buyer by buyer. */
function rebasedLimits(base: LimitTexts[], mine: LimitTexts[], theirs: LimitTexts[]): LimitTexts[] {
  const limitOf = (limits: LimitTexts[], id: string): string | undefined =>
    limits.find(({ buyer }) => buyer === id)?.limit;
  const isEdited = ({ buyer }: LimitTexts): boolean => limitOf(mine, buyer) !== limitOf(base, buyer);
  return [...theirs.filter((row) => !isEdited(row)), ...mine.filter(isEdited)];
}

/** Someone else's newer texts, with the edits from `base` to `mine` on top. */
export function rebased(base: PolicyTexts, mine: PolicyTexts, theirs: PolicyTexts): PolicyTexts {
  const edited = Object.entries(mine.numbers).filter(([path, text]) => text !== base.numbers[path]);
  const hasEditedFactors = JSON.stringify(mine.factors) !== JSON.stringify(base.factors);
  return {
    numbers: { ...theirs.numbers, ...Object.fromEntries(edited) },
    origins: mine.origins === base.origins ? theirs.origins : mine.origins,
    learnTimes: (mine.learnTimes === base.learnTimes ? theirs : mine).learnTimes,
    ownWorkBreaksSetup: (mine.ownWorkBreaksSetup === base.ownWorkBreaksSetup ? theirs : mine).ownWorkBreaksSetup,
    factors: hasEditedFactors ? mine.factors : theirs.factors,
    limits: rebasedLimits(base.limits, mine.limits, theirs.limits),
  };
}
