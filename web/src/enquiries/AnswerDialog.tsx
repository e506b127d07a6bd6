import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Alert, Form, Input } from 'antd';
import { type ReactNode, useState } from 'react';
import { useCatalogue } from '../api/catalogue';
import { useFulfilmentRules } from '../api/policy';
import { problemOf } from '../api/problem';
import { FixedPriceField } from '../fulfilment/FixedPriceField';
import { OneOffField } from '../fulfilment/OneOffField';
import type { AskedPlant, Enquiry } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { MONEY, typedFen } from '../lib/units';
import { type Draft, draftOf, machineStep } from '../orders/form/draft';
import { DraftContext } from '../orders/form/Field';
import { fieldOf, readDraft } from '../orders/form/read';
import { RouteFields } from '../orders/form/RouteFields';
import { FormDialog } from '../ui/FormDialog';
import { useConfirmation } from '../ui/useConfirmation';
import { enquiryService } from './api';

interface Props {
  enquiry: Enquiry;
  plant: AskedPlant;
  onClose: () => void;
}

interface Values {
  amount?: string;
  piecePrice?: string;
  text: string;
}

function Remark({ label, required }: { label: string; required: boolean }): ReactNode {
  const t = useT();
  return (
    <Form.Item
      name="text"
      label={label}
      rules={[{ required, whitespace: true, message: t('Tell the buyer why.', '请向需求方说明原因。') }]}
    >
      <Input.TextArea rows={2} maxLength={500} />
    </Form.Item>
  );
}

/** The fields of a counter, for a route that the plant chooses. */
export function AnswerDialog({ enquiry, plant, onClose }: Props): ReactNode {
  const [t, format, server, { materials }, rules] = [
    useT(),
    useFormat(),
    useServerText(),
    useCatalogue(),
    useFulfilmentRules(),
  ];
  const [form] = Form.useForm<Values>();
  const [draft, setDraft] = useState<Draft>(() => {
    const given = draftOf(plant.order ?? enquiry.order!);
    if (plant.order) return given;
    // The buyer's steps have no times, so each gets the usual suggestion for its setup.
    const { setupMin } = machineStep();
    const steps = given.steps.map((step) =>
      step.kind === 'machine' ? { ...step, setupMin: step.setupMin || setupMin } : step,
    );
    return { ...given, steps: steps.length ? steps : [machineStep()] };
  });
  const { order, missing, errors } = readDraft(draft, materials, t);
  const { route, waitBeforeS, outsideStepBefore } = order ?? {};
  const [confirmable, question] = useConfirmation();
  const fenPerPiece = typedFen(Form.useWatch('piecePrice', form));
  const answer = { enquiryId: enquiry.id, plantId: plant.plantId, route, waitBeforeS, outsideStepBefore };
  const oneOffFen = MONEY.read(Form.useWatch('amount', form) ?? '') || 0;
  const preview = useQuery({
    queryKey: ['answer', answer, `${fenPerPiece}`],
    queryFn: ({ signal }) => enquiryService.answerEnquiry({ ...answer, fenPerPiece, preview: true }, { signal }),
    enabled: !!order,
    placeholderData: keepPreviousData,
  });
  const problem = preview.error && problemOf(preview.error);
  const field = problem && fieldOf(problem.field, draft);
  if (problem && field) errors[field] = server.problem(problem, { atField: true });
  const priced = order && preview.data?.enquiry?.plants.find(({ plantId }) => plantId === plant.plantId);
  const time = priced && format.duration(priced.estimateS);
  const price = priced && format.money(Number(priced.estimateFen) + oneOffFen);
  return (
    <FormDialog<Values, object>
      form={form}
      title={t('State route and times', '回复工艺和工时')}
      action={t('Send the answer', '发送报价')}
      disabled={!order}
      initialValues={{
        amount: MONEY.show(Number(plant.oneOffFen)),
        piecePrice: plant.fenPerPiece ? MONEY.show(Number(plant.fenPerPiece)) : '',
        text: plant.text,
      }}
      send={({ amount, piecePrice, text }, requestId) =>
        confirmable(requestId, (attempt) =>
          enquiryService.answerEnquiry({
            ...answer,
            ...attempt,
            oneOffFen: typedFen(amount),
            fenPerPiece: typedFen(piecePrice),
            text,
          }),
        )
      }
      fieldOf={(refusal) => (refusal.field === 'fen_per_piece' ? 'piecePrice' : undefined)}
      onClose={onClose}
    >
      <Form.Item>
        <DraftContext value={{ draft, missing, errors, change: (changes) => setDraft({ ...draft, ...changes }) }}>
          <RouteFields isForPlant />
        </DraftContext>
      </Form.Item>
      {rules?.fairOutcomes && <FixedPriceField />}
      {rules && <OneOffField />}
      <Remark label={t('Remark for the buyer', '给需求方的说明')} required={oneOffFen > 0} />
      <Form.Item>
        <Alert
          type="info"
          title={
            price &&
            (fenPerPiece > 0
              ? t(
                  `About ${price} in all at your fixed price, for ${time}`,
                  `按固定单价合计约 ${price}，预计用时 ${time}`,
                )
              : t(
                  `About ${price} at your rates, for ${time} at your machines’ speed`,
                  `按本厂费率约 ${price}，按设备速度系数折合 ${time}`,
                ))
          }
          description={t(
            'If the buyer books, your plant has accepted the job. Time beyond what you state is not paid, unless the buyer agrees.',
            '需求方下单即视为本厂接单。超出所报工时的部分不另计费，除非需求方同意。',
          )}
        />
      </Form.Item>
      {question}
    </FormDialog>
  );
}

export function DeclineDialog({ enquiry, plant, onClose }: Props): ReactNode {
  const t = useT();
  return (
    <FormDialog<Values, object>
      danger
      title={plant.order ? t('Withdraw the answer', '撤回报价') : t('Decline the enquiry', '谢绝询价')}
      action={t('Confirm', '确认')}
      send={({ text }, requestId) =>
        enquiryService.answerEnquiry({ requestId, enquiryId: enquiry.id, plantId: plant.plantId, decline: true, text })
      }
      onClose={onClose}
    >
      <p>{t('You can then no longer answer or open the drawings.', '此后不能再回复，也无法查看图纸。')}</p>
      <Remark label={t('Reason', '原因')} required />
    </FormDialog>
  );
}
