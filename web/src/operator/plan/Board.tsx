import { Segmented, Select } from 'antd';
import { lazy, type ReactNode, Suspense, useEffect, useMemo, useState } from 'react';
import { classId, useCatalogue } from '../../api/catalogue';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { joined } from '../../lib/text';
import { useParam } from '../../lib/useParam';
import { Loading } from '../../ui/Loaded';
import { namer, useMachines, usePlants } from '../data';
import { Gantt } from './Gantt';
import { buildModel, loadsOf, outagesOf, type PlanData } from './model';
import { captioner } from './names';

const PlanTable = lazy(() => import('./PlanTable'));

interface FilterProps {
  param: string;
  label: string;
  all: string;
  options: { value: string; label: string }[];
}

function FilterSelect({ param, label, all, options }: FilterProps): ReactNode {
  const [value, setValue] = useParam(param);
  return (
    <Select<string>
      className="op-select"
      aria-label={label}
      placeholder={all}
      allowClear
      showSearch={{ optionFilterProp: 'label' }}
      popupMatchSelectWidth={300}
      options={options}
      value={value || undefined}
      onChange={setValue}
    />
  );
}

/** The plan with its filters, as a chart or a table. */
export function Board({ data }: { data: PlanData }): ReactNode {
  const [t, catalogue] = [useT(), useCatalogue()];
  const { data: plants, refetch: refetchPlants } = usePlants();
  const { data: machines, refetch: refetchMachines } = useMachines();
  const [[plant], [machineClass], [booking]] = [useParam('plant'), useParam('class'), useParam('booking')];
  const [view, setView] = useParam('view', 'chart');

  const lacksNames = machines !== undefined && machines.length < data.plan.rows.length;
  useEffect(() => {
    if (lacksNames) void Promise.all([refetchPlants(), refetchMachines()]);
  }, [lacksNames, refetchPlants, refetchMachines]);

  // A breakdown shows in the plan before the machines are next read.
  const disturbedAtS = data.plan.lastDisturbance?.atS;
  useEffect(() => {
    if (disturbedAtS) void refetchMachines({ cancelRefetch: false });
  }, [disturbedAtS, refetchMachines]);

  const names = useMemo(
    () => ({ plant: namer(plants), machine: namer(machines), machineClass: catalogue.className }),
    [plants, machines, catalogue],
  );
  // Rows must not change places while somebody reads them.
  const [loads] = useState(() => loadsOf(data.plan, nowS()));
  const model = useMemo(
    () => buildModel(data, { plant, machineClass, booking }, names, loads, outagesOf(machines ?? [], nowS())),
    [data, plant, machineClass, booking, names, loads, machines],
  );
  const options = useMemo(() => {
    const of = (ids: string[], name: (id: string) => string): FilterProps['options'] =>
      [...new Set(ids)].sort().map((value) => ({ value, label: name(value) }));
    const { rows, entries } = data.plan;
    const plantIds = rows.map((row) => row.plantId);
    const bookingIds = entries.map((entry) => entry.bookingId);
    const captionsOf = captioner(data.plan);
    // The id tells apart orders of one part, and can be searched for.
    const bookingName = (id: string): string => joined(...new Set([captionsOf(id)[0], id]));

    return {
      plants: of(plantIds, names.plant),
      classes: of(rows.map(classId), names.machineClass),
      bookings: of(bookingIds, bookingName),
    };
  }, [data, names]);

  const toolbar = (
    <div className="row">
      <Segmented
        aria-label={t('View', '视图')}
        value={view}
        onChange={setView}
        options={[
          { value: 'chart', label: t('Chart', '甘特图') },
          { value: 'table', label: t('Table', '表格') },
        ]}
      />
      <FilterSelect
        param="plant"
        label={t('Plant', '工厂')}
        all={t('All plants', '全部工厂')}
        options={options.plants}
      />
      <FilterSelect
        param="class"
        label={t('Machine class', '设备类型')}
        all={t('All classes', '全部设备类型')}
        options={options.classes}
      />
      <FilterSelect
        param="booking"
        label={t('Booking', '订单')}
        all={t('All bookings', '全部订单')}
        options={options.bookings}
      />
    </div>
  );
  return (
    <div className="panel gantt">
      {view === 'table' ? (
        <>
          <div className="gantt-toolbar">{toolbar}</div>
          <Suspense fallback={<Loading />}>
            <PlanTable model={model} booking={booking} />
          </Suspense>
        </>
      ) : (
        <Gantt model={model} booking={booking} toolbar={toolbar} />
      )}
    </div>
  );
}
