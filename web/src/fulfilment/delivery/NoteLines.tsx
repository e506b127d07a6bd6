import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { useT } from '../../i18n';
import { partName } from '../../parts/name';
import { type Line, noteNumber } from './lines';
import '../../ui/table.css';

/** The finished parts on a delivery note. */
export function NoteLines({ lines }: { lines: Line[] }): ReactNode {
  const t = useT();
  const names = useCatalogue();

  return (
    <div className="plain-table note-lines">
      <table>
        <thead>
          <tr>
            <th scope="col">{t('Part', '零件名称或图号')}</th>
            <th scope="col">{t('Material', '材料')}</th>
            <th scope="col">{t('Quantity', '数量')}</th>
            <th scope="col">{t('Received', '实收')}</th>
          </tr>
        </thead>
        <tbody>
          {lines.map(({ transfer, ...line }) => (
            <tr key={noteNumber(transfer)}>
              <td>
                <b>{partName(line)}</b>
              </td>
              <td>{names.materialName(line.material)}</td>
              <td>{t(`${transfer.pieces} pcs`, `${transfer.pieces} 件`)}</td>
              <td>{transfer.receivedAtS > 0 && !transfer.isImplied && transfer.piecesReceived}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
