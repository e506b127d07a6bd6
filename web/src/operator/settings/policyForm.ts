/** Maps the policy to the form's texts and back. */

import { fromJson, type JsonObject, toJson } from '@bufbuild/protobuf';
import { type Policy, PolicySchema } from '../../gen/millpool/v1/admin_pb';
import { scaled, type Unit } from '../../lib/units';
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

export interface PolicyTexts {
  /** By the field's path. */
  numbers: Record<string, string>;
  factors: FactorTexts[];
}

/** The policy under the API's field names. */
function jsonOf(policy: Policy): JsonObject {
  return toJson(PolicySchema, policy, { useProtoFieldName: true }) as JsonObject;
}

/** The object that holds a path's value, and its key there. */
function locate(json: JsonObject, path: string): [JsonObject, string] {
  const [outer, inner] = path.split('.') as [string, string?];
  return inner ? [(json[outer] ??= {}) as JsonObject, inner] : [json, outer];
}

export function textsOf(policy: Policy, fields: PolicyField[]): PolicyTexts {
  const json = jsonOf(policy);
  const numbers = fields.map(({ path, unit }) => {
    const [holder, key] = locate(json, path);
    return [path, unit.show(Number(holder[key] ?? 0))] as const;
  });
  return {
    numbers: Object.fromEntries(numbers),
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
  for (const { path, unit } of fields) {
    const [holder, key] = locate(json, path);
    holder[key] = unit.read(texts.numbers[path] ?? '');
  }
  json.grid_factors = texts.factors.map(({ region, year, factor, basis, source }) => ({
    region: region.trim(),
    year: YEAR.read(year),
    mg_per_kwh: KG_PER_KWH.read(factor),
    basis,
    source,
  }));
  return fromJson(PolicySchema, json);
}

/** Someone else's newer texts, with the edits from `base` to `mine` on top. */
export function rebased(base: PolicyTexts, mine: PolicyTexts, theirs: PolicyTexts): PolicyTexts {
  const edited = Object.entries(mine.numbers).filter(([path, text]) => text !== base.numbers[path]);
  const hasEditedFactors = JSON.stringify(mine.factors) !== JSON.stringify(base.factors);
  return {
    numbers: { ...theirs.numbers, ...Object.fromEntries(edited) },
    factors: hasEditedFactors ? mine.factors : theirs.factors,
  };
}
