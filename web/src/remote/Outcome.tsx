import type { ReactNode } from 'react';
import { type RemoteCommand, RemoteVerdict } from '../gen/millpool/v1/remote_pb';
import { type Translate, useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { Pill, type Tone } from '../ui/Pill';

export function verdictOf(command: RemoteCommand | undefined, t: Translate): [Tone, string] {
  switch (command?.outcome?.verdict) {
    case RemoteVerdict.DONE:
      return ['good', t('Done', '已执行')];
    case RemoteVerdict.REFUSED:
      return ['bad', t('Refused by the plant’s agent', '采集代理已拒绝')];
    case RemoteVerdict.REJECTED:
      return ['bad', t('Rejected by the machine', '设备已拒绝')];
    case undefined:
      return ['warning', t('No response yet', '尚无回应')];
    default:
      return ['warning', t('Outcome unknown', '结果未知')];
  }
}

/** What the agent reported about a command: its reason, the consent and the interlocks. */
export function OutcomeDetails({ command: { outcome, takenBack } }: { command: RemoteCommand }): ReactNode {
  const [t, format, server] = [useT(), useFormat(), useServerText()];
  const interlocks: Record<string, string> = {
    telemetry: t('Telemetry', '实时数据'),
    fault: t('Fault', '故障'),
    'at rest': t('At rest', '设备静止'),
    'in use': t('In use', '设备占用'),
    job: t('Job', '作业'),
    door: t('Door', '防护门'),
    mode: t('Mode', '运行模式'),
    program: t('Program', '程序'),
  };
  return (
    <>
      {outcome?.words && <div>{server.text(outcome.words, outcome.typedWords)}</div>}
      {outcome?.consent && (
        <div className="muted">
          {t('Consent: ', '授权：')}
          {server.text(outcome.consent, outcome.typedConsent)}
        </div>
      )}
      {outcome?.interlocks.map(({ name, holds, seen, typedSeen }, index) => (
        <div key={index}>
          <Pill tone={holds ? 'good' : 'bad'}>{holds ? t('Passed', '满足') : t('Failed', '不满足')}</Pill>{' '}
          {interlocks[name] ?? name} <span className="muted">{server.text(seen, typedSeen)}</span>
        </div>
      ))}
      {takenBack && (
        <div>
          <Pill tone="warning">
            {t('Start revoked', '启动许可已收回')} {format.time(takenBack.atS)}
          </Pill>{' '}
          {server.text(takenBack.words, takenBack.typedWords)}
        </div>
      )}
    </>
  );
}
