import { type RemoteCommand, RemoteVerb as Verb, RemoteVerdict } from '../gen/millpool/v1/remote_pb';
import type { Translate } from '../i18n';

export function verbName(verb: Verb, t: Translate): string {
  const names: Partial<Record<Verb, string>> = {
    [Verb.STORE]: t('Store job', '下发任务'),
    [Verb.UPDATE]: t('Replace job', '更新任务'),
    [Verb.CANCEL]: t('Cancel job', '撤销任务'),
    [Verb.CLEAR]: t('Clear stopped job', '清除已停止的任务'),
    [Verb.START]: t('Allow start', '允许启动'),
    [Verb.RESUME]: t('Resume', '继续加工'),
    [Verb.PAUSE]: t('Pause', '暂停'),
    [Verb.REVOKE_START]: t('Revoke start', '撤回启动许可'),
    [Verb.STOP]: t('Stop', '停止'),
    [Verb.ABORT]: t('Abort', '立即中止'),
    [Verb.PUT]: t('Send program', '传送程序'),
    [Verb.RELEASE]: t('Release program', '放行程序'),
    [Verb.DISCARD]: t('Discard program', '丢弃程序'),
    [Verb.CONSENT]: t('Give consent', '授权运行'),
    [Verb.WITHDRAW]: t('Withdraw consent', '撤销授权'),
  };
  return names[verb] ?? t('Command', '指令');
}

/** What the user must confirm before a command that lets the machine move. Commands that stop it are never delayed. */
export function warningOf(verb: Verb, t: Translate): string | undefined {
  const moves = t(
    'The machine may start moving as soon as the plant has consented and its interlocks hold. Check with the plant that the part is clamped and nobody is at the machine.',
    '工厂已授权且安全联锁满足时，设备可能立即运动。请先与工厂确认工件已夹紧、设备旁无人作业。',
  );
  const warnings: Partial<Record<Verb, string>> = {
    [Verb.START]: moves,
    [Verb.RESUME]: moves,
    [Verb.CONSENT]: t(
      'The buyer will be able to start this machine remotely. Check that the part is clamped, the door is closed and nobody is at the machine.',
      '授权后，需求方可远程启动该设备。请确认工件已夹紧、防护门已关闭、设备旁无人作业。',
    ),
    [Verb.RELEASE]: t(
      'The machine will be able to run this program. Release it only after you have reviewed it at the plant.',
      '放行后设备即可运行该程序。请先在厂内审核程序内容。',
    ),
  };
  return warnings[verb];
}

export interface Program {
  program: string;
  programSha256: string;
  isReleased: boolean;
}

/** The programs that the plant has confirmed as quarantined or released in a session. */
export function programsOf(commands: RemoteCommand[]): Program[] {
  const programs = new Map<string, Program>();
  for (const { verb, program, programSha256, outcome } of commands) {
    if (outcome?.verdict !== RemoteVerdict.DONE) continue;
    const key = `${program} ${programSha256}`;
    if (verb === Verb.DISCARD) programs.delete(key);
    if (verb === Verb.PUT || verb === Verb.RELEASE) {
      programs.set(key, { program, programSha256, isReleased: verb === Verb.RELEASE });
    }
  }
  return [...programs.values()];
}
