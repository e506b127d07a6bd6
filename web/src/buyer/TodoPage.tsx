import type { ReactNode } from 'react';
import { ForPlanners } from '../auth/Only';
import { TodoPage } from '../fulfilment/TodoPage';
import { useT } from '../i18n';
import { LinkButton } from '../ui/LinkButton';

export default function BuyerTodoPage(): ReactNode {
  const t = useT();
  return (
    <TodoPage
      actions={
        <ForPlanners>
          <LinkButton type="primary" to="/purchases/new">
            {t('New purchase', '新建采购')}
          </LinkButton>
        </ForPlanners>
      }
    />
  );
}
