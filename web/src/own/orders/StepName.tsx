import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { ownWorkService } from '../api';
import { stepTitle } from '../status';

interface StepRef {
  reference: string;
  step: number;
}

/** The shop's number and name for a step of which only the index is known; undefined while it loads. */
export function useStepLabel({ reference, step }: StepRef): string | undefined {
  const { data } = useQuery({
    queryKey: ['own-step-labels', reference],
    queryFn: async () => (await ownWorkService.getOwnOrder({ reference })).order!.steps.map(({ label }) => label),
  });
  return data?.[step];
}

export function StepName({ of }: { of: StepRef }): ReactNode {
  const t = useT();
  const label = useStepLabel(of);
  return label && <span>{stepTitle(t, of.step, label)}</span>;
}
