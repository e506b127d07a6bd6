import { useQuery } from '@tanstack/react-query';
import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { useLocation, useNavigate, useParams } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { OfferedSupplies, PlantProfile, ProfileMachine } from '../gen/millpool/v1/plant_profile_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { type Fact, Facts } from '../ui/Facts';
import { Figures } from '../ui/Figures';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Pill } from '../ui/Pill';
import { Section } from '../ui/Section';
import { profileService } from './api';
import './profile.css';

function TrackRecord({ profile: { record, recordJobsMin, recordBuyersMin } }: { profile: PlantProfile }): ReactNode {
  const [t, { number, percent }] = [useT(), useFormat()];
  const title = t('Record of the last 12 months', '近一年履约记录');
  if (!record)
    return (
      <Section title={title}>
        {t(
          `There are too few jobs to judge by. The record appears after ${recordJobsMin} finished jobs for at least ${recordBuyersMin} buyers.`,
          `完工任务还不多，暂不显示。为至少 ${recordBuyersMin} 家需求方累计完成 ${recordJobsMin} 个任务后，这里会显示按期率和拒收率。`,
        )}
      </Section>
    );
  const { jobs, jobsOnTime, pieces, piecesRejected, jobsGivenBack } = record;
  const figures = [
    {
      label: t('Promises kept', '按期率'),
      value: percent(jobsOnTime / jobs),
      note: t(`${number(jobsOnTime)} of ${number(jobs)} jobs`, `${number(jobs)} 个任务中 ${number(jobsOnTime)} 个按期`),
    },
    {
      label: t('Pieces rejected', '拒收率'),
      value: percent(Number(piecesRejected) / Number(pieces)),
      note: t(
        `${number(piecesRejected)} of ${number(pieces)} pieces`,
        `${number(pieces)} 件中 ${number(piecesRejected)} 件被拒收`,
      ),
    },
    { label: t('Jobs given back after accepting', '接单后退单次数'), value: number(jobsGivenBack) },
  ];
  return (
    <Section
      title={title}
      hint={t(
        'Counted from the alliance’s orders. Delays and faults that others caused do not count against the plant.',
        '根据联盟订单自动统计，他方造成的延误和质量问题不计入。',
      )}
    >
      <Figures figures={figures} />
    </Section>
  );
}

function Supplies({ supplies }: { supplies: OfferedSupplies }): ReactNode {
  const [t, names] = [useT(), useCatalogue()];
  const list = (items: string[]): string => items.join(t(', ', '、'));
  const materials = supplies.materials.map(
    ({ name, leadDays: days }) =>
      names.materialName(name) +
      (days
        ? t(` (${days} working ${days === 1 ? 'day' : 'days'})`, `（备料 ${days} 个工作日）`)
        : t(' (in stock)', '（现货）')),
  );
  const steps = supplies.outsideSteps.map(
    ({ name, leadDays: days }) =>
      names.outsideStepName(name) + (days ? t(` (${days} ${days === 1 ? 'day' : 'days'})`, `（${days} 天）`) : ''),
  );
  const items: Fact[] = [
    [t('Material', '包工包料'), list(materials)],
    [t('Outside steps', '代办外协'), list(steps)],
    [t('Delivery', '送货上门'), list(supplies.deliveries.map(({ name }) => name || t('Available', '可送货')))],
  ];
  return (
    items.some(([, text]) => text) && (
      <Section title={t('Besides machining', '配套服务')}>
        <Facts items={items} />
      </Section>
    )
  );
}

function Machine({ machine }: { machine: ProfileMachine }): ReactNode {
  const [t, names, { axes, envelope, toleranceUm }] = [useT(), useCatalogue(), machine];
  return (
    <li>
      <b>{machine.name}</b>
      <div>
        {joined(
          names.className(machine.className),
          axes > 0 && t(`${axes} axes`, `${axes} 轴`),
          toleranceUm > 0 && `${t('tolerance', '精度')} ${toleranceUm / 1000} mm`,
        )}
      </div>
      {envelope && (
        <div>
          {t('Workpieces up to', '最大工件')} {envelope.xMm} × {envelope.yMm} × {envelope.zMm} mm
        </div>
      )}
      <div className="muted">
        {joined(machine.materials.map(names.materialName).join(t(', ', '、')), ...machine.certificates)}
      </div>
    </li>
  );
}

function Profile({ profile }: { profile: PlantProfile }): ReactNode {
  const [t, { role }, { isDraft, machines, certificates, supplies }] = [useT(), usePerson(), profile];
  const notice = isDraft
    ? t('This plant is a draft, so buyers do not see this page yet.', '该工厂仍是草稿，需求方暂时看不到此页。')
    : role === Role.MEMBER && t('This is what buyers see.', '这是需求方看到的工厂主页。');
  return (
    <div className="stack">
      {notice && <Alert role="note" type={isDraft ? 'warning' : 'info'} showIcon title={notice} />}
      <TrackRecord profile={profile} />
      {certificates.length > 0 && (
        <Section title={t('Certificates', '资质认证')} hint={t('As the plant states them.', '由工厂自行填报。')}>
          <div className="row">
            {certificates.map((name) => (
              <Pill key={name}>{name}</Pill>
            ))}
          </div>
        </Section>
      )}
      {supplies && <Supplies supplies={supplies} />}
      <Section title={t(`Machines (${machines.length})`, `共享设备（${machines.length} 台）`)}>
        {machines.length === 0 && t('No machine is lent at present.', '目前没有共享的设备。')}
        <ul className="profile-machines">
          {machines.map((machine, index) => (
            <Machine key={index} machine={machine} />
          ))}
        </ul>
      </Section>
    </div>
  );
}

/** A plant's page, which is the same for every reader. */
export default function PlantProfilePage(): ReactNode {
  const [t, navigate, plantId = ''] = [useT(), useNavigate(), useParams().plantId];
  const hasHistory = useLocation().key !== 'default';
  const query = useQuery({
    queryKey: ['plant-profile', plantId],
    queryFn: async () => (await profileService.getPlantProfile({ plantId })).profile!,
  });
  const { name = t('Plant', '工厂主页'), memberName, address } = query.data ?? {};
  return (
    <div className="plant-profile">
      <Page
        title={name}
        hint={joined(memberName !== name && memberName, address)}
        actions={hasHistory && <Button onClick={() => void navigate(-1)}>{t('Back', '返回')}</Button>}
      >
        <Loaded query={query}>{(profile) => <Profile profile={profile} />}</Loaded>
      </Page>
    </div>
  );
}
