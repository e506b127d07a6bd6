import { Modal } from 'antd';
import type { ReactNode } from 'react';
import { useNavigate } from 'react-router';
import { useT } from '../i18n';
import { Facts } from '../ui/Facts';
import model from './bearing-plate.step?raw';

/** Starts a purchase with a model, as if the visitor had dropped it. */
export default function SampleModel({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  const navigate = useNavigate();

  function drop(): void {
    const files = [new File([model], t('Bearing plate.step', '轴承座板.step'))];
    void navigate('/purchases/new', { replace: true, state: { files, material: '6061', quantity: 20 } });
  }

  return (
    <Modal
      open
      title={t('Drop a sample model', '用示例模型询价')}
      okText={t('Drop the model', '上传示例模型')}
      onOk={drop}
      onCancel={onClose}
    >
      <p>
        {t(
          'You need 20 bearing plates of 6061. You have a STEP model, and no machining times.',
          '您要采购 20 件 6061 轴承座板，手头只有 STEP 模型，不知道加工工时。',
        )}
      </p>
      <Facts
        items={[
          [t('Before you ask', '询价前'), t('The model gives a price range at once.', '根据模型立即给出参考价区间。')],
          [
            t('After you ask', '询价后'),
            t(
              'The simulated plants answer within seconds, with fixed prices that you can book.',
              '模拟工厂几秒内报出固定单价，可直接下单。',
            ),
          ],
        ]}
      />
    </Modal>
  );
}
