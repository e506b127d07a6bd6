import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { type Problem, problemOf } from '../api/problem';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';

export interface Attempt {
  requestId: string;
  confirmed: boolean;
}

type Confirmable = <R>(requestId: string, send: (attempt: Attempt) => Promise<R>) => Promise<R>;

/** Asks the user when a write is questioned, and repeats it if they confirm. Render the node inside the form. */
export function useConfirmation(): [Confirmable, ReactNode] {
  const [t, server] = [useT(), useServerText()];
  const [asked, setAsked] = useState<{ problem: Problem; answer: (isRight: boolean) => void }>();
  const confirmable: Confirmable = async (requestId, send) => {
    try {
      return await send({ requestId, confirmed: false });
    } catch (error) {
      const problem = problemOf(error);
      const confirmed =
        problem.isConfirmable && (await new Promise<boolean>((answer) => setAsked({ problem, answer })));
      setAsked(undefined);
      if (!confirmed) throw error;
      return send({ requestId: `${requestId}-confirmed`, confirmed });
    }
  };
  const dialog = asked && (
    <Modal
      open
      centered
      width={420}
      title={t('Is this right?', '请再核对一遍')}
      footer={null}
      onCancel={() => asked.answer(false)}
    >
      <p>{server.problem(asked.problem)}</p>
      <div className="row row-end">
        <Button danger onClick={() => asked.answer(true)}>
          {t('It is right', '确认无误')}
        </Button>
        <Button type="primary" onClick={() => asked.answer(false)}>
          {t('Correct it', '返回修改')}
        </Button>
      </div>
    </Modal>
  );
  return [confirmable, dialog];
}
