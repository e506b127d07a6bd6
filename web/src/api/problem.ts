import { Code, ConnectError } from '@connectrpc/connect';
import type { TypedMessage } from '../gen/millpool/v1/message_pb';
import { type Message, messageIn, messageOf } from './message';

/** A refusal or failure, from the ErrorInfo detail of its error. */
export interface Problem {
  code: Code;
  /** As in common.proto, without REASON_. OFFLINE if no node responded; empty if the server gave none. */
  reason: string;
  /** In English. */
  message: string;
  /** The API's path of the field at fault, such as `order.route[0].setup_s`; may be empty. */
  field: string;
  value: string;
  typed?: Message;
  /** The value is only questioned, and the same request passes with `confirmed`. */
  isConfirmable?: boolean;
}

interface ErrorInfo {
  reason?: string;
  metadata?: Record<string, string>;
}

/** The refusal of one row, in a response that succeeded. */
export class RowRefusal extends Error implements Problem {
  readonly code = Code.InvalidArgument;
  readonly reason: string;
  readonly field: string;
  readonly value = '';
  readonly typed?: Message;
  readonly isConfirmable: boolean;

  constructor(row: { reason?: string; field: string; message: string; typedMessage?: TypedMessage }) {
    super(row.message);
    [this.reason, this.field, this.typed] = [row.reason ?? '', row.field, messageOf(row.typedMessage)];
    this.isConfirmable = Boolean(this.typed?.args?.confirmable);
  }
}

export function problemOf(thrown: unknown): Problem {
  if (thrown instanceof RowRefusal) return thrown;
  const error = ConnectError.from(thrown);
  const detail = error.details.find((any) => 'type' in any && any.type === 'google.rpc.ErrorInfo');
  const info = (detail && 'debug' in detail ? detail.debug : undefined) as ErrorInfo | undefined;
  const metadata = info?.metadata ?? {};
  // Also the code of a proxy in front of a dead node, which responds 502 to 504.
  const isOffline = error.code === Code.Unavailable;
  return {
    code: error.code,
    reason: info?.reason ?? (isOffline ? 'OFFLINE' : ''),
    message: error.rawMessage,
    field: metadata.field ?? '',
    value: metadata.value ?? '',
    typed: messageIn(metadata),
    isConfirmable: metadata.confirmable === 'true',
  };
}

const TRANSIENT = ['OFFLINE', 'NO_LEADER', 'NOT_LEADER', 'OVERLOADED', 'STOPPING', 'OUTCOME_UNKNOWN', 'UPGRADING'];

/** Whether the same request may succeed later, and may already have been applied. */
export function isTransient(problem: Problem): boolean {
  return TRANSIENT.includes(problem.reason);
}

/** Whether a write got no confirmation, and there is no cause that the user should know. */
export function isUnconfirmed(problem: Problem): boolean {
  return isTransient(problem) && problem.reason !== 'UPGRADING';
}
