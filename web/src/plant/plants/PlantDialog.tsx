import type { ReactNode } from 'react';
import type { Plant } from '../../gen/millpool/v1/capacity_pb';
import { useT } from '../../i18n';
import { Dialog } from '../common/Dialog';
import PlantForm from './PlantForm';

export default function PlantDialog({ plant, onClose }: { plant?: Plant; onClose(): void }): ReactNode {
  const t = useT();
  return (
    <Dialog title={plant ? t('Edit plant', '编辑工厂') : t('Add a plant', '添加工厂')} onClose={onClose}>
      <PlantForm plant={plant} onClose={onClose} />
    </Dialog>
  );
}
