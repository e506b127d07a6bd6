import { Input } from 'antd';
import { createContext, type ReactNode, use, useId, useState } from 'react';
import { useT } from '../../i18n';
import type { Draft } from './draft';
import type { Reading } from './read';
import './form.css';

export interface DraftForm extends Pick<Reading, 'missing' | 'errors'> {
  draft: Draft;
  change(changes: Partial<Draft>): void;
  /** The machine classes to choose from; by default, the catalogue's. */
  classIds?: string[];
}

export const DraftContext = createContext<DraftForm | undefined>(undefined);

export function useDraftForm(): DraftForm {
  return use(DraftContext)!;
}

interface Control {
  id: string;
  status?: 'error';
  'aria-invalid': boolean;
  'aria-describedby'?: string;
}

interface Props {
  /** The draft's field, as `Reading` names it. */
  name: string;
  label: string;
  hint?: ReactNode;
  /** Takes a whole row of the grid. */
  wide?: boolean;
}

/** A labelled control with its error. An empty field counts as an error once it has been visited. */
export function Field({
  name,
  label,
  hint,
  wide,
  children,
}: Props & { children: (control: Control) => ReactNode }): ReactNode {
  const [t, id, form] = [useT(), useId(), useDraftForm()];
  const [isVisited, setVisited] = useState(false);
  const error = form.errors[name] ?? (isVisited && form.missing.includes(name) ? t('Required', '必填') : undefined);
  const below = error || hint ? `${id}-below` : undefined;
  return (
    <div className={wide ? 'draft-field wide' : 'draft-field'} onBlur={() => setVisited(true)}>
      <label htmlFor={id}>{label}</label>
      {children({ id, status: error ? 'error' : undefined, 'aria-invalid': !!error, 'aria-describedby': below })}
      {below && (
        <div id={below} className={error ? 'below wrong' : 'below muted'} aria-live="polite">
          {error ?? hint}
        </div>
      )}
    </div>
  );
}

interface TextProps extends Props {
  value: string;
  onChange: (value: string) => void;
  kind?: 'text' | 'number' | 'date' | 'lines';
  unit?: string;
  placeholder?: string;
  maxLength?: number;
}

export function TextField({
  value,
  onChange,
  kind = 'text',
  unit,
  placeholder,
  maxLength,
  ...field
}: TextProps): ReactNode {
  const common = { value, placeholder, maxLength };
  return (
    <Field {...field}>
      {(control) =>
        kind === 'lines' ? (
          <Input.TextArea {...control} {...common} rows={2} onChange={({ target }) => onChange(target.value)} />
        ) : (
          <Input
            {...control}
            {...common}
            type={kind === 'date' ? 'date' : 'text'}
            inputMode={kind === 'number' ? 'decimal' : undefined}
            autoComplete="off"
            suffix={unit && <span className="muted">{unit}</span>}
            onChange={({ target }) => onChange(target.value)}
          />
        )
      }
    </Field>
  );
}

type TextName = {
  [K in keyof Draft]: string extends Draft[K] ? (null extends Draft[K] ? never : K) : never;
}[keyof Draft];

/** A text field of the draft itself. */
export function DraftField(props: Omit<TextProps, 'value' | 'onChange'> & { name: TextName }): ReactNode {
  const { draft, change } = useDraftForm();
  return <TextField {...props} value={draft[props.name]} onChange={(value) => change({ [props.name]: value })} />;
}

/** Fields that are folded away. It opens by itself when one of `names` has an error. */
export function More({ title, names, children }: { title: string; names: string[]; children: ReactNode }): ReactNode {
  const { errors } = useDraftForm();
  const [isOpen, setOpen] = useState(false);
  const isShown = isOpen || names.some((name) => errors[name]);
  return (
    <details className="draft-more" open={isShown} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{title}</summary>
      {isShown && <div className="draft-grid">{children}</div>}
    </details>
  );
}
