import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import './setup.css';

export type SetupStep = 'plant' | 'machines' | 'shifts' | 'prices';

/** One step of a plant's set-up, below the list of all. */
export function SetupPanel({ step, children }: { step: SetupStep; children: ReactNode }): ReactNode {
  const t = useT();
  const steps: [SetupStep, string][] = [
    ['plant', t('Plant', '工厂')],
    ['machines', t('Machines', '设备')],
    ['shifts', t('Shifts', '班次')],
    ['prices', t('Prices', '价目')],
  ];
  const current = steps.findIndex(([name]) => name === step);

  return (
    <section className="panel plant-narrow setup" aria-label={t('Set-up', '开通步骤')}>
      <ol>
        {steps.map(([name, label], index) => (
          <li
            key={name}
            className={index < current ? 'done' : undefined}
            aria-current={index === current ? 'step' : undefined}
          >
            {index + 1}. {label}
          </li>
        ))}
      </ol>
      {children}
    </section>
  );
}
