import { Alert, AutoComplete, Select } from 'antd';
import { type ReactNode, useState } from 'react';
import { isUnconfirmed } from '../api/problem';
import { RemoteVerb as Verb, type Session } from '../gen/millpool/v1/remote_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Pill } from '../ui/Pill';
import { ProblemAlert } from '../ui/ProblemAlert';
import { CommandButton, ControlsContext, type Result } from './CommandButton';
import { OutcomeDetails, verdictOf } from './Outcome';
import { ProgramUpload } from './ProgramUpload';
import { type Program, programsOf, verbName } from './verbs';

function LastResult({ result, session }: { result: Result; session: Session }): ReactNode {
  const t = useT();
  const { verb, problem } = result;
  if (problem?.reason && !isUnconfirmed(problem)) return <ProblemAlert problem={problem} style={{ margin: 0 }} />;
  // The outcome may have arrived since the response.
  const recorded = session.commands.find(({ nonce }) => nonce === result.command?.nonce);
  const command = recorded?.outcome ? recorded : result.command;
  const [tone, verdict] = verdictOf(command, t);
  const doubt = t(
    'It may or may not have been carried out. Check the machine state and the audit trail before you send it again.',
    '该指令可能已执行，也可能未执行。再次发送前，请先核对设备状态和操作记录。',
  );
  return (
    <Alert
      showIcon
      type={tone === 'good' ? 'success' : tone === 'bad' ? 'error' : 'warning'}
      title={`${verbName(verb, t)}${t(': ', '：')}${verdict}`}
      description={tone === 'warning' ? doubt : command && <OutcomeDetails command={command} />}
    />
  );
}

function Programs({ programs, isHolder }: { programs: Program[]; isHolder: boolean }): ReactNode {
  const t = useT();
  return (
    <div className="control-group">
      <h3>{t('Programs', '数控程序')}</h3>
      {isHolder && <ProgramUpload />}
      {!isHolder && programs.length === 0 && (
        <div className="muted">{t('No program is waiting for your review.', '暂无待审核的程序。')}</div>
      )}
      {programs.map(({ isReleased, ...details }) => (
        <div key={details.program + details.programSha256} className="row">
          <strong>{details.program}</strong>
          <span className="program-hash">{details.programSha256.slice(0, 12)}</span>
          <Pill tone={isReleased ? 'good' : 'warning'}>
            {isReleased ? t('Released', '已放行') : t('In quarantine', '隔离待审')}
          </Pill>
          {!isReleased && !isHolder && <CommandButton verb={Verb.RELEASE} details={details} />}
          {!isReleased && <CommandButton verb={Verb.DISCARD} details={details} />}
        </div>
      ))}
    </div>
  );
}

function Job({ programs }: { programs: Program[] }): ReactNode {
  const t = useT();
  const [typed, setTyped] = useState<string>();
  const released = programs.filter(({ isReleased }) => isReleased);
  const shown = typed ?? released.at(-1)?.program ?? '';
  const program = shown.trim();
  // With the hash, the agent runs only the very content that was released.
  const details = { program, programSha256: released.findLast((other) => other.program === program)?.programSha256 };
  return (
    <div className="control-group">
      <h3>{t('Job', '加工任务')}</h3>
      <label htmlFor="job-program">{t('Program name (optional)', '程序名（选填）')}</label>
      <AutoComplete
        id="job-program"
        value={shown}
        maxLength={200}
        options={[...new Set(released.map((other) => other.program))].map((value) => ({ value }))}
        onChange={setTyped}
      />
      <div className="row">
        <CommandButton verb={Verb.STORE} details={details} />
        <CommandButton verb={Verb.UPDATE} details={details} />
        <CommandButton verb={Verb.CANCEL} />
        <CommandButton verb={Verb.CLEAR} />
      </div>
    </div>
  );
}

function Consent(): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const [consentS, setConsentS] = useState(1800);
  return (
    <div className="control-group">
      <h3>{t('Consent', '运行授权')}</h3>
      <div className="muted">
        {t(
          'The buyer cannot start the machine without your consent. Unless your agent’s settings allow it from here, give consent and release programs at the plant’s console.',
          '未经您授权，需求方无法启动设备。若采集代理未开放远程授权，请在厂内控制台授权和放行程序。',
        )}
      </div>
      <div className="row">
        <Select
          aria-label={t('Duration of consent', '授权时长')}
          style={{ width: 110 }}
          value={consentS}
          options={[600, 1800, 3600, 7200, 14_400, 28_800].map((value) => ({ value, label: format.duration(value) }))}
          onChange={setConsentS}
        />
        <CommandButton primary verb={Verb.CONSENT} details={{ consentS }} />
        <CommandButton verb={Verb.WITHDRAW} />
      </div>
    </div>
  );
}

/** The commands that the server accepts from the session's buyer, or from its plant. */
export function SessionControls({ session, isHolder }: { session: Session; isHolder: boolean }): ReactNode {
  const t = useT();
  const [result, report] = useState<Result>();
  const programs = programsOf(session.commands);
  return (
    <ControlsContext value={{ sessionId: session.id, report }}>
      <section className="panel stack" aria-label={t('Commands', '操作')}>
        <div className="control-group">
          <h2>{t('Machine control', '设备控制')}</h2>
          <div className="row">
            {isHolder && <CommandButton primary verb={Verb.START} />}
            {isHolder && <CommandButton verb={Verb.RESUME} />}
            <CommandButton verb={Verb.PAUSE} />
            <CommandButton verb={Verb.REVOKE_START} />
            <CommandButton danger verb={Verb.STOP} />
            {!isHolder && <CommandButton danger primary verb={Verb.ABORT} />}
          </div>
          <div className="muted">
            {t(
              'These are not an emergency stop. Safety functions stay in the machine.',
              '以上操作不能代替急停，安全功能仍由设备本身保障。',
            )}
          </div>
        </div>
        {isHolder && !result && (
          <div>
            {t(
              'Send your program, and wait for the plant to release it. Then store the job and start it.',
              '请先传送程序并等待工厂放行，再下发任务并启动。',
            )}
          </div>
        )}
        {result && <LastResult result={result} session={session} />}
        {isHolder ? <Job programs={programs} /> : <Consent />}
        <Programs programs={programs} isHolder={isHolder} />
      </section>
    </ControlsContext>
  );
}
