import { PlusOutlined, UploadOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { MachineDialog } from './MachineDialog';
import { MachineImport } from './MachineImport';

/** The two ways to add machines. Their dialogs outlive the buttons, which go when set-up moves on. */
export default function MachineButtons({ isPrimary }: { isPrimary?: boolean }): ReactNode {
  const t = useT();
  const open = useOpenDialog();

  return (
    <>
      <Button
        type={isPrimary ? 'primary' : 'default'}
        icon={<PlusOutlined aria-hidden />}
        onClick={() => open((close) => <MachineDialog onClose={close} />)}
      >
        {t('Add a machine', '添加设备')}
      </Button>
      <Button icon={<UploadOutlined aria-hidden />} onClick={() => open((close) => <MachineImport onClose={close} />)}>
        {t('Import from Excel', '从 Excel 导入')}
      </Button>
    </>
  );
}
