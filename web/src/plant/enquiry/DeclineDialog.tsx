import { type ReactNode, useState } from 'react';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { joined } from '../../lib/text';
import { Dialog } from '../common/Dialog';
import { WriteForm } from '../common/WriteForm';
import { ReasonField } from '../work/inputs';
import { enquiryService } from './api';
import { mayDecline, type Part } from './parts';
import '../work/work.css';

/** Declines parts, or withdraws their answers. */
export function DeclineDialog({ title, parts, onClose }: { title: string; parts: Part[]; onClose(): void }): ReactNode {
  const t = useT();
  const [questions] = useState(() => parts.flatMap((part) => part.questions).filter((one) => mayDecline(one, nowS())));

  async function send({ reason }: { reason: string }, requestId: string): Promise<void> {
    for (const { enquiry, plant } of questions) {
      await enquiryService.answerEnquiry({
        requestId: `${requestId}-${enquiry.id}`,
        enquiryId: enquiry.id,
        plantId: plant.plantId,
        decline: true,
        text: reason,
      });
    }
  }

  return (
    <Dialog title={title} width={460} onClose={onClose}>
      <p className="work-subject">{joined(...parts.map(({ name }) => name))}</p>
      <WriteForm
        isDangerous
        initial={{ reason: '' }}
        fields={{ text: 'reason' }}
        action={title}
        done={t('The buyer has been told', '已通知需求方')}
        send={send}
        onClose={onClose}
      >
        <ReasonField
          common={[t('No capacity', '产能已满'), t('Cannot make it', '工艺做不了'), t('No material', '没有材料')]}
        />
        <p>{t('You can then no longer answer or open the drawings.', '此后不能再报价，也无法查看图纸。')}</p>
      </WriteForm>
    </Dialog>
  );
}
