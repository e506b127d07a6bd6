import type { ReactNode } from 'react';
import { type Machine, MachineState } from '../../gen/millpool/v1/capacity_pb';
import { useT } from '../../i18n';
import { Pill, type Tone } from '../../ui/Pill';

export function StatePill({ machine }: { machine: Machine }): ReactNode {
  const t = useT();
  if (machine.down) return <Pill tone="bad">{t('Down', '停机')}</Pill>;
  const states: Record<MachineState, [Tone, string]> = {
    [MachineState.UNKNOWN]: ['neutral', t('Not connected', '未联网')],
    [MachineState.OFF]: ['neutral', t('Off', '关机')],
    [MachineState.IDLE]: ['info', t('Idle', '空闲')],
    [MachineState.SETUP]: ['info', t('In setup', '调机中')],
    [MachineState.PRODUCING]: ['good', t('Producing', '加工中')],
    [MachineState.HELD]: ['warning', t('Paused', '暂停')],
    [MachineState.BLOCKED]: ['bad', t('Fault', '故障')],
    [MachineState.MAINTENANCE]: ['warning', t('Maintenance', '保养中')],
  };
  const [tone, name] = states[machine.state] ?? states[MachineState.UNKNOWN];
  return <Pill tone={tone}>{name}</Pill>;
}
