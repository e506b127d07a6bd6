import type { ReactNode } from 'react';
import type { Enquiry } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { FormDialog } from '../ui/FormDialog';
import { enquiryService } from './api';

export default function CloseDialog({ enquiries, onClose }: { enquiries: Enquiry[]; onClose: () => void }): ReactNode {
  const t = useT();
  const open = enquiries.filter(({ isOpen }) => isOpen);
  return (
    <FormDialog
      danger
      title={t('Close the enquiry', '关闭询价')}
      action={t('Confirm', '确认')}
      send={(_, requestId) =>
        Promise.all(
          open.map(({ id }) => enquiryService.closeEnquiry({ requestId: `${requestId}-${id}`, enquiryId: id })),
        )
      }
      onClose={onClose}
    >
      <p>
        {t(
          'Its answers can no longer be booked, and the plants lose access to the drawings.',
          '关闭后已有报价即失效，工厂也无法再查看图纸。',
        )}
      </p>
    </FormDialog>
  );
}
