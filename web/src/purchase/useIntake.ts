import { useEffect, useEffectEvent, useState } from 'react';
import { useLocation, useNavigate } from 'react-router';
import { holdsProgram } from '../inspect/files';
import { useParam } from '../lib/useParam';
import type { Draft } from '../orders/form/draft';
import { objectionTo } from '../orders/form/uploads';
import { isTable } from '../tables/files';
import { useEditor } from './context';
import type { Start } from './start';
import { drop } from './table/handover';

export interface Intake {
  take(files: File[]): Promise<void>;
  /** Files of the last drop that are no drawings, or found no room. */
  leftOut: File[];
}

const taken = new WeakSet<Start>();

async function isSpreadsheet(file: File): Promise<boolean> {
  return isTable(file) && !(await holdsProgram(file));
}

/** Brings in dropped files, and what another page has handed over. */
export function useIntake(): Intake {
  const editor = useEditor();
  const navigate = useNavigate();
  const start = useLocation().state as Start | null;
  const [, setView] = useParam('view');
  const [leftOut, setLeftOut] = useState<File[]>([]);

  async function take(files: File[], given?: Partial<Draft>): Promise<void> {
    if ((await Promise.all(files.map(isSpreadsheet))).includes(true)) {
      drop(files);
      return setView('table');
    }

    const usable = files.filter((file) => !objectionTo(file));
    setLeftOut([...files.filter(objectionTo), ...editor.addFiles(usable, given)]);
  }

  const begin = useEffectEvent(({ rows = [], files = [], material, quantity }: Start) => {
    // A reload must not add them again.
    void navigate(location.pathname, { replace: true });
    rows.forEach((row) => editor.add(row));
    void take(files, { ...(material && { material }), ...(quantity && { quantity: `${quantity}` }) });
  });

  useEffect(() => {
    if (!start || taken.has(start)) return;
    taken.add(start);
    begin(start);
  }, [start]);

  return { take, leftOut };
}
