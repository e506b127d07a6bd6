import { Button, Form } from 'antd';
import { type ReactNode, useId, useState } from 'react';
import type { Problem } from '../api/problem';
import { useWrite } from '../api/useWrite';
import { useFieldProblems } from '../ui/fieldProblem';
import { ProblemAlert } from '../ui/ProblemAlert';

interface Props<V> {
  submit: string;
  send: (values: V, requestId: string) => Promise<unknown>;
  /** The form's fields by the API's. */
  fields: Record<string, keyof V & string>;
  initialValues?: Partial<V>;
  children: ReactNode;
}

/** A form that is sent once, and shows a refusal at its field. */
export function AuthForm<V extends object>({ submit, send, fields, initialValues, children }: Props<V>): ReactNode {
  const [name, [form]] = [useId(), Form.useForm<V>()];
  const [general, setGeneral] = useState<Problem>();
  const showAtField = useFieldProblems(form);
  const write = useWrite(send, (problem) => {
    if (!showAtField(problem, fields[problem.field])) setGeneral(problem);
  });

  function finish(values: V): void {
    setGeneral(undefined);
    void write.run(values);
  }

  return (
    <Form
      form={form}
      name={name}
      layout="vertical"
      requiredMark={false}
      initialValues={initialValues}
      scrollToFirstError={{ focus: true }}
      onFinish={finish}
    >
      {children}
      <ProblemAlert problem={general} />
      <Button block type="primary" size="large" htmlType="submit" loading={write.pending}>
        {submit}
      </Button>
    </Form>
  );
}
