import { Button, Modal } from 'antd';
import { createContext, type ReactNode, use, useState } from 'react';
import type { Problem } from '../api/problem';
import { useWrite } from '../api/useWrite';
import type { RemoteCommand, RemoteVerb } from '../gen/millpool/v1/remote_pb';
import { useT } from '../i18n';
import { remoteService } from './api';
import { verbName, warningOf } from './verbs';

/** A command is not sent later than this after its click, for example once the user has signed in again. */
const SEND_WITHIN_MS = 12_000;

export interface Result {
  verb: RemoteVerb;
  command?: RemoteCommand;
  problem?: Problem;
}

export interface Controls {
  sessionId: string;
  report(result: Result | undefined): void;
}

export const ControlsContext = createContext<Controls | undefined>(undefined);

interface Props {
  verb: RemoteVerb;
  details?: { program?: string; programSha256?: string; consentS?: number };
  primary?: boolean;
  danger?: boolean;
}

/** Sends one command per click. Each button has its own write, so a pending command never blocks Stop. */
export function CommandButton({ verb, details = {}, primary, danger }: Props): ReactNode {
  const [t, { sessionId, report }] = [useT(), use(ControlsContext)!];
  const [isAsking, setAsking] = useState(false);
  const write = useWrite(
    (input: typeof details, requestId) =>
      remoteService.operate({ ...input, sessionId, verb, requestId }, { signal: AbortSignal.timeout(SEND_WITHIN_MS) }),
    (problem) => report({ verb, problem }),
  );
  const [name, warning] = [verbName(verb, t), warningOf(verb, t)];

  async function send(): Promise<void> {
    setAsking(false);
    report(undefined);
    const response = await write.run(details);
    if (response) report({ verb, command: response.command });
  }

  return (
    <>
      <Button
        type={primary ? 'primary' : 'default'}
        danger={danger}
        loading={write.pending}
        onClick={warning ? () => setAsking(true) : send}
      >
        {name}
      </Button>
      {isAsking && (
        <Modal
          open
          title={t(`${name}?`, `确定${name}？`)}
          okText={name}
          okButtonProps={{ danger: true }}
          onOk={send}
          onCancel={() => setAsking(false)}
        >
          <p>{warning}</p>
          {details.programSha256 && (
            <p className="program-hash">
              {details.program} · SHA-256 {details.programSha256}
            </p>
          )}
        </Modal>
      )}
    </>
  );
}
