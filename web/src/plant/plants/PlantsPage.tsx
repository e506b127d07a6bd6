import { PlusOutlined } from '@ant-design/icons';
import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { ForCompanyEditors } from '../../auth/Only';
import { useCompany } from '../../fulfilment/api';
import type { Plant } from '../../gen/millpool/v1/capacity_pb';
import { ReviewRule } from '../../gen/millpool/v1/company_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { positionText } from '../../lib/position';
import { joined } from '../../lib/text';
import { lackText } from '../../profile/IncompletePlants';
import { useOpenDialog } from '../../ui/DialogHost';
import { Facts } from '../../ui/Facts';
import { LinkButton } from '../../ui/LinkButton';
import { Page } from '../../ui/Page';
import { Section } from '../../ui/Section';
import { usePlants } from './chosen';
import { useIncomplete } from './incomplete';
import PlantDialog from './PlantDialog';
import { reviewRules } from './ReviewFields';

function PlantCard({ plant, onEdit }: { plant: Plant; onEdit(): void }): ReactNode {
  const [t, format, incomplete] = [useT(), useFormat(), useIncomplete(plant.id)];
  const site = useCompany().data?.company?.sites.find(({ plantId }) => plantId === plant.id);
  const review = joined(
    reviewRules(t).find(({ value }) => value === site?.review)?.label,
    site?.review === ReviewRule.ABOVE_AMOUNT && format.money(site.reviewAboveFen),
  );
  return (
    <Section title={plant.name + (incomplete?.isDraft ? t(' (draft)', '（草稿）') : '')}>
      <div className="stack">
        {incomplete && <Alert role="note" type="warning" showIcon title={lackText(incomplete, t)} />}
        <Facts
          items={[
            [t('Address', '地址'), site?.address],
            [t('Contact', '联系人'), joined(site?.contactName, site?.contactPhone)],
            [t('Position', '经纬度'), positionText(site?.position)],
            [t('New jobs', '接单方式'), review],
            [t('Code', '编号'), plant.id],
          ]}
        />
        <div className="subject-actions">
          <Button type={incomplete ? 'primary' : 'default'} onClick={onEdit}>
            {t('Edit', '编辑')}
          </Button>
          <LinkButton to={`/plants/${plant.id}/prices`}>{t('Price list', '包料价目表')}</LinkButton>
          <LinkButton to={`/plants/${plant.id}`}>{t('Preview page', '预览主页')}</LinkButton>
        </div>
      </div>
    </Section>
  );
}

export default function PlantsPage(): ReactNode {
  const [t, open, plants] = [useT(), useOpenDialog(), usePlants().data ?? []];
  const edit = (plant?: Plant): void => open((close) => <PlantDialog plant={plant} onClose={close} />);
  return (
    <Page
      title={t('Plants', '工厂管理')}
      hint={t('Each plant has its own machines, calendar and price list.', '每个工厂有各自的设备、日历和价目表。')}
      actions={
        <ForCompanyEditors>
          <Button icon={<PlusOutlined aria-hidden />} onClick={() => edit()}>
            {t('Add a plant', '添加工厂')}
          </Button>
        </ForCompanyEditors>
      }
    >
      <div className="stack plant-cards">
        {plants.map((plant) => (
          <PlantCard key={plant.id} plant={plant} onEdit={() => edit(plant)} />
        ))}
      </div>
    </Page>
  );
}
