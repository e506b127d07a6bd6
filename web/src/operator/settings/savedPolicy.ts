import { create, fromJson, type JsonObject, toJson } from '@bufbuild/protobuf';
import { type Policy, PolicySchema } from '../../gen/millpool/v1/admin_pb';
import { CommercialRulesSchema } from '../../gen/millpool/v1/terms_pb';

/** Protobuf's JSON quotes 64-bit numbers, and the command line refuses a quoted amount without a unit. */
function unquoteAmount(name: string, value: unknown): unknown {
  return typeof value === 'string' && /(^|_)(fen|s)(_|$)/.test(name) ? Number(value) : value;
}

export function writePolicy(policy: Policy): string {
  const json = toJson(PolicySchema, policy, { useProtoFieldName: true, alwaysEmitImplicit: true });
  return JSON.stringify(json, unquoteAmount, 2);
}

/** A saved policy leaves out what was off, and the server keeps what a request leaves out. */
function stateWhatIsOff(policy: Policy): Policy {
  policy.commercial ??= create(CommercialRulesSchema);
  policy.operatorsNeedTotp ??= false;
  if (policy.fulfilment) policy.fulfilment.overtimeLimitFen ??= 0;
  return policy;
}

/** A file from `writePolicy` or `millpool policy get --json`, ready to restore; undefined for any other. */
export function readPolicy(text: string): Policy | undefined {
  try {
    const file = JSON.parse(text) as JsonObject;
    const saved = (file.policy ?? file) as JsonObject;
    return 'revision' in saved ? stateWhatIsOff(fromJson(PolicySchema, saved)) : undefined;
  } catch {
    return undefined;
  }
}
