import { DownloadOutlined } from '@ant-design/icons';
import { Button, Select } from 'antd';
import { type ReactNode, useState } from 'react';
import { ForCompanyEditors } from '../../auth/Only';
import { useMay } from '../../auth/rights';
import { JobStage } from '../../gen/millpool/v1/fulfilment_pb';
import { Duty } from '../../gen/millpool/v1/people_pb';
import { type Translate, useT } from '../../i18n';
import { load, save } from '../../lib/storage';
import { useFilter, useParam } from '../../lib/useParam';
import { SheetsButton } from '../../own/sheets/SheetsButton';
import { LinkButton } from '../../ui/LinkButton';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { SearchBox } from '../../ui/SearchBox';
import { useMachines } from '../common/data';
import { EnquiryList } from '../enquiry/EnquiryList';
import { usePlant } from '../plants/chosen';
import { CurrentWork } from './CurrentWork';
import { JobList } from './JobList';
import { Reminders } from './Reminders';
import './work.css';

const ENQUIRIES = 'enquiries';

function stageFilters(t: Translate): [value: string, label: string, stages?: JobStage[]][] {
  return [
    ['', t('Current', '当前任务')],
    ['provisional', t('Provisional', '暂定'), [JobStage.PROVISIONAL]],
    ['finished', t('Finished', '已完工'), [JobStage.FINISHED]],
    ['ended', t('Moved or cancelled', '已转出或取消'), [JobStage.ENDED]],
    ['all', t('All jobs', '全部任务'), []],
    [ENQUIRIES, t('Enquiries', '询价记录')],
  ];
}

function FilteredWork(): ReactNode {
  const [t, machines] = [useT(), useMachines()];
  const [[search, setSearch], [wanted, setWanted], [, setPage]] = [useFilter('q'), useParam('stage'), useParam('page')];
  const setStage = (next: string): void => {
    setWanted(next);
    setPage();
  };
  const mayAnswer = useMay(Duty.PLANNER);
  const filters = stageFilters(t).filter(([value]) => mayAnswer || value !== ENQUIRIES);
  const [stage, , stages] = filters.find(([value]) => value === wanted) ?? filters[0]!;
  // A phone that stays beside one machine keeps showing that machine.
  const [chosen, setChosen] = useState(() => load<string>('localStorage', 'machine'));
  const machineId = machines.data?.find(({ id }) => id === chosen)?.id ?? '';
  const choose = (id: string): void => {
    save('localStorage', 'machine', id);
    setChosen(id);
  };
  return (
    <Loaded query={machines}>
      {(all) => (
        <>
          <div className="row work-filters no-print">
            <SearchBox label={t('Order, part or buyer', '订单号、图号或需求方')} value={search} onChange={setSearch} />
            <Select
              popupMatchSelectWidth={190}
              aria-label={t('Stage', '状态')}
              value={stage}
              onChange={setStage}
              options={filters.map(([value, label]) => ({ value, label }))}
            />
            {!stage && all.length > 1 && (
              <Select
                popupMatchSelectWidth={190}
                aria-label={t('Show', '筛选设备')}
                value={machineId}
                onChange={choose}
                options={[
                  { value: '', label: t('All machines', '全部设备') },
                  ...all.map(({ id, name }) => ({ value: id, label: name })),
                ]}
              />
            )}
          </div>
          {stage === ENQUIRIES && <EnquiryList search={search} />}
          {stages && <JobList query={search} stages={stages} />}
          {!stage && (
            <CurrentWork machines={all} machineId={machineId} search={search} onSearchAll={() => setStage('all')} />
          )}
        </>
      )}
    </Loaded>
  );
}

/** A plant's start page. */
export default function WorkPage(): ReactNode {
  const [t, plant] = [useT(), usePlant()];
  const query = new URLSearchParams({ plant: plant.id, zone: plant.timeZone, lang: t.language });
  const actions = (
    <>
      <SheetsButton />
      <Button icon={<DownloadOutlined aria-hidden />} href={`/tables/export/plan.xlsx?${query}`} download>
        {t('Export to Excel', '导出 Excel')}
      </Button>
      <ForCompanyEditors>
        <LinkButton to="/company">{t('Company settings', '企业设置')}</LinkButton>
      </ForCompanyEditors>
    </>
  );
  return (
    <div className="work-page">
      <Page title={t('Work', '任务')} actions={actions}>
        <div className="stack">
          <FilteredWork />
          <Reminders />
        </div>
      </Page>
    </div>
  );
}
