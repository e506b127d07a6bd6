import type { FormInstance } from 'antd';
import type { Problem } from '../api/problem';
import { loadCatalogue, type ServerText } from '../i18n/server';

/** A form's field for the API's field path, if it has one. */
export type FieldOf = (apiField: string) => string | (string | number)[] | undefined;

/** Shows a refusal at its field and focuses that. Returns false if the form has no such field: show a ProblemAlert then. */
export function showAtField(form: FormInstance, problem: Problem, fieldOf: FieldOf, server: ServerText): boolean {
  const name = fieldOf(problem.field);
  if (name === undefined) return false;
  // A form's error is set once and not rendered again, so it waits for its translation.
  void loadCatalogue().then(() => form.setFields([{ name, errors: [server.problem(problem, { atField: true })] }]));
  form.scrollToField(name, { block: 'center', focus: true });
  return true;
}
