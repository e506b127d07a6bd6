import type { ReactNode } from 'react';
import { problemOf } from '../../api/problem';
import type { AnswerEnquiryRequest } from '../../gen/millpool/v1/parts_pb';
import { useConfirmation } from '../../ui/useConfirmation';
import { enquiryService } from './api';

type Send = (request: AnswerEnquiryRequest, requestId: string) => Promise<void>;

/** Sends an answer. Its price and its lead time can each be questioned, and each needs its own confirmation. */
export function useSendAnswer(): [Send, ReactNode] {
  const [confirmable, question] = useConfirmation();

  async function send(request: AnswerEnquiryRequest, requestId: string): Promise<void> {
    try {
      await enquiryService.answerEnquiry({ ...request, requestId });
    } catch (error) {
      const flag = problemOf(error).field === 'lead_days' ? 'leadDaysConfirmed' : 'confirmed';
      if (request[flag]) throw error;

      // This throws the error again, unless the user confirms what was questioned.
      await confirmable(requestId, async ({ confirmed }) => {
        if (!confirmed) throw error;
      });
      await send({ ...request, [flag]: true }, `${requestId}-${flag[0]}`);
    }
  }

  return [send, question];
}
