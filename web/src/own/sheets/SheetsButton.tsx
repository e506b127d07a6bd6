import { PrinterOutlined } from '@ant-design/icons';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { LinkButton } from '../../ui/LinkButton';

export function SheetsButton(): ReactNode {
  const t = useT();
  return (
    <LinkButton to="/work/sheets" icon={<PrinterOutlined aria-hidden />}>
      {t('Today’s sheets', '今日派工单')}
    </LinkButton>
  );
}
