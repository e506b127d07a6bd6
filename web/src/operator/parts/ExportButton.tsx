import { DownloadOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { browserZone } from '../../lib/format';

export function ExportButton({ list, plant = '' }: { list: 'bookings' | 'plan'; plant?: string }): ReactNode {
  const t = useT();
  const query = new URLSearchParams({ lang: t.language, zone: browserZone, plant });
  return (
    <Button href={`/tables/export/${list}.xlsx?${query}`} download icon={<DownloadOutlined aria-hidden />}>
      {t('Export to Excel', '导出 Excel')}
    </Button>
  );
}
