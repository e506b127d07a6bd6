import { useQuery } from '@tanstack/react-query';
import { Alert, Checkbox, Form } from 'antd';
import type { ReactNode } from 'react';
import { classId, useCatalogue } from '../../api/catalogue';
import { RowRefusal } from '../../api/problem';
import { ImportOutcome, type ImportMachinesResponse } from '../../gen/millpool/v1/plant_pb';
import type { MachineRow, TablePreview } from '../../gen/millpool/web/v1/web_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { Pill, type Tone } from '../../ui/Pill';
import { PlainTable } from '../../ui/PlainTable';
import { shiftsText } from '../calendar/shifts';
import { plantService } from '../common/data';
import { usePreview } from '../common/Impact';
import { ImportDialog } from '../common/ImportDialog';
import { WriteForm } from '../common/WriteForm';
import { usePlant } from '../plants/chosen';

/** A refused row fails the whole import, though the call succeeds. */
function accepted(response: ImportMachinesResponse): ImportMachinesResponse {
  const refused = response.results.find(({ outcome }) => outcome === ImportOutcome.REFUSED);
  if (refused) throw new RowRefusal(refused);
  return response;
}

/** The rows whose rates look mistyped, with the tick that confirms them. */
function UnusualRates({ rows }: { rows: MachineRow[] }): ReactNode {
  const [t, server, plantId] = [useT(), useServerText(), usePlant().id];
  const machines = rows.map((row) => row.imported!);
  const rates = machines.map(
    ({ machine }) => `${machine?.id} ${machine?.rateFenPerHour} ${machine?.setupRateFenPerHour}`,
  );
  const { data } = useQuery({
    queryKey: ['unusual-rates', plantId, rates],
    queryFn: () => plantService.importMachines({ plantId, machines, preview: true }),
    gcTime: 0,
  });
  const questions = (data?.results ?? []).flatMap((result, index) => {
    const [problem, { row }] = [new RowRefusal(result), rows[index]!];
    const place = t(`Row ${row}, ${result.machineId}: `, `第 ${row} 行 ${result.machineId}：`);
    return problem.isConfirmable ? [<div key={index}>{place + server.problem(problem)}</div>] : [];
  });
  if (questions.length === 0) return null;
  return (
    <>
      <Alert type="warning" showIcon title={t('Unusual rates', '单价异常')} description={questions} />
      <Form.Item name="confirmed" valuePropName="checked">
        <Checkbox>{t('These rates are right', '以上单价确认无误')}</Checkbox>
      </Form.Item>
    </>
  );
}

function Confirm({
  table,
  saveMapping,
  onClose,
}: {
  table: TablePreview;
  saveMapping(): Promise<void>;
  onClose(): void;
}): ReactNode {
  const [t, format, names] = [useT(), useFormat(), useCatalogue()];
  const change = { plantId: usePlant().id, machines: table.machines.map((row) => row.imported!) };
  const preview = usePreview(change, () =>
    plantService.importMachines({ ...change, preview: true, confirmed: true }).then(accepted),
  );
  const outcomes = new Map<ImportOutcome, [Tone, string]>([
    [ImportOutcome.CREATED, ['good', t('New', '新增')]],
    [ImportOutcome.UPDATED, ['info', t('Updated', '更新')]],
    [ImportOutcome.UNCHANGED, ['neutral', t('Unchanged', '无变化')]],
  ]);
  const mark = (outcome: ImportOutcome, count?: number): ReactNode => (
    <Pill key={outcome} tone={outcomes.get(outcome)?.[0]}>
      {outcomes.get(outcome)?.[1]} {count}
    </Pill>
  );
  const lent = ({ imported }: MachineRow): string =>
    imported!.lendPlantShifts ? t("The plant's shifts", '按工厂班次') : shiftsText(t, imported!.shifts) || '–';
  const machine = (row: MachineRow) => row.imported!.machine!;
  const described = (row: MachineRow): ReactNode => {
    const { name, className, envelope } = machine(row);
    // The table's own word for the class may be an alias.
    const entry = names.classes.find(({ id, aliases }) =>
      [id, ...aliases].some((alias) => alias.toLowerCase() === className.toLowerCase()),
    );
    return (
      <>
        {name}
        <div className="small-print">
          {names.className(entry?.id ?? (className || classId(machine(row))))} · {envelope?.xMm}×{envelope?.yMm}×
          {envelope?.zMm} mm
        </div>
      </>
    );
  };
  return (
    <WriteForm
      preview={preview}
      afterSend={saveMapping}
      action={t('Import', '导入')}
      done={t('Machines imported', '设备已导入')}
      send={({ confirmed }: { confirmed?: boolean }, requestId, acceptDisturbance) =>
        plantService.importMachines({ ...change, requestId, acceptDisturbance, confirmed }).then(accepted)
      }
      onClose={onClose}
    >
      <div className="row">
        {[...outcomes.keys()].map((outcome) =>
          mark(outcome, table.machines.filter((row) => row.outcome === outcome).length),
        )}
      </div>
      <PlainTable
        label={t('Machines in the file', '文件中的设备')}
        rows={table.machines}
        columns={[
          { title: t('Row', '行'), cell: ({ row }) => row, isExtra: true },
          { title: t('Result', '结果'), cell: ({ outcome }) => mark(outcome) },
          { title: t('Machine', '设备'), cell: described },
          { title: t('Lent in', '共享班次'), cell: lent },
          {
            title: t('Materials', '可加工材料'),
            cell: (row) => machine(row).materials.map(names.materialName).join(t(', ', '、')),
            isExtra: true,
          },
          {
            title: t('Rate per hour', '每小时单价'),
            cell: (row) => format.money(machine(row).rateFenPerHour),
            isFigure: true,
          },
          {
            title: t('Setup rate', '调机单价'),
            cell: (row) => format.money(machine(row).setupRateFenPerHour),
            isFigure: true,
            isExtra: true,
          },
        ]}
      />
      <UnusualRates rows={table.machines} />
    </WriteForm>
  );
}

export function MachineImport({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  return (
    <ImportDialog kind="machines" title={t('Import machines', '导入设备')} onClose={onClose}>
      {(table, saveMapping) => <Confirm table={table} saveMapping={saveMapping} onClose={onClose} />}
    </ImportDialog>
  );
}
