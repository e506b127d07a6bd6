import type { ReactNode } from 'react';
import { useCatalogue } from '../../api/catalogue';
import { useT } from '../../i18n';
import { CatalogueInput } from './CatalogueInput';
import { Field, useDraftForm } from './Field';

export function MaterialField(): ReactNode {
  const t = useT();
  const { materials } = useCatalogue();
  const { draft, change } = useDraftForm();
  return (
    <Field name="material" label={t('Material', '材料')}>
      {(control) => (
        <CatalogueInput
          {...control}
          entries={materials}
          value={draft.material}
          placeholder={t('6061, 304, steel…', '6061、45钢、不锈钢…')}
          onChange={(material) => change({ material })}
        />
      )}
    </Field>
  );
}
