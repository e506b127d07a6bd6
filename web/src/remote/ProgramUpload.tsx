import { Alert } from 'antd';
import { type ReactNode, use, useState } from 'react';
import { problemOf } from '../api/problem';
import { useWrite } from '../api/useWrite';
import { type OperateResponse, RemoteVerb } from '../gen/millpool/v1/remote_pb';
import { type Translate, useT } from '../i18n';
import { FileDrop } from '../ui/FileDrop';
import { remoteService } from './api';
import { ControlsContext } from './CommandButton';

const PART_BYTES = 262_144;
const BYTES_MAX = 32 * 2 ** 20;
const RESTARTS_MAX = 3;

function objectionTo({ name, size }: File, t: Translate): string | undefined {
  if (!/^\w([\w.-]{0,62}[\w-])?$/.test(name)) {
    return t(
      `Rename “${name}”: use up to 64 Latin letters, digits, dots, dashes and underscores.`,
      `请重命名“${name}”：文件名限 64 个字符，只能使用英文字母、数字、点、短横线和下划线。`,
    );
  }
  if (size === 0 || size > BYTES_MAX) return t(`“${name}” is empty or over 32 MB.`, `“${name}”为空或超过 32 MB。`);
  // Browsers compute SHA-256 in secure contexts only.
  if (!isSecureContext) return t('Open Millpool over HTTPS to send programs.', '请通过 HTTPS 访问后再传送程序。');
  return undefined;
}

async function send(
  sessionId: string,
  file: File,
  requestId: string,
  onProgress: (share: number) => void,
): Promise<OperateResponse> {
  const content = new Uint8Array(await file.arrayBuffer());
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', content));
  const programSha256 = Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('');
  const program = { sessionId, program: file.name, programSha256, programBytes: BigInt(file.size) };
  for (let [offset, restarts] = [0, 0]; offset < file.size;) {
    onProgress(offset / file.size);
    try {
      const part = content.subarray(offset, offset + PART_BYTES);
      offset = Number((await remoteService.uploadProgram({ ...program, offset: BigInt(offset), part })).receivedBytes);
    } catch (error) {
      // After a failover or a repeated part, offset 0 returns how much the leader has.
      if (offset === 0 || problemOf(error).reason !== 'WRONG_STATUS' || restarts++ === RESTARTS_MAX) throw error;
      offset = 0;
    }
  }
  onProgress(1);
  return remoteService.operate({ ...program, requestId, verb: RemoteVerb.PUT });
}

/** Uploads a program and asks for it to be put into the plant's quarantine. */
export function ProgramUpload(): ReactNode {
  const [t, { sessionId, report }] = [useT(), use(ControlsContext)!];
  const [file, setFile] = useState<File>();
  const [share, setShare] = useState(0);
  const write = useWrite(
    (input: { file: File; identity: unknown[] }, requestId) => send(sessionId, input.file, requestId, setShare),
    (problem) => report({ verb: RemoteVerb.PUT, problem }),
  );
  const objection = file && objectionTo(file, t);

  async function take([chosen]: File[]): Promise<void> {
    setFile(chosen);
    if (!chosen || objectionTo(chosen, t)) return;
    report(undefined);
    const response = await write.run({ file: chosen, identity: [chosen.name, chosen.size, chosen.lastModified] });
    if (response) report({ verb: RemoteVerb.PUT, command: response.command });
  }

  if (write.pending) {
    return (
      <label>
        {t(`Sending ${file?.name}…`, `正在传送 ${file?.name}…`)}
        <progress value={share} style={{ width: '100%' }} />
      </label>
    );
  }
  return (
    <>
      <FileDrop
        title={t('Drop an NC program, or browse', '拖入数控程序，或点击选择')}
        hint={t('Up to 32 MB. The plant reviews it before it can run.', '不超过 32 MB，经工厂审核放行后方可运行。')}
        onFiles={take}
      />
      {objection && <Alert type="error" showIcon title={objection} />}
    </>
  );
}
