import { lazy, type ReactNode } from 'react';
import { PlantStatus } from '../../enquiries/status';
import { type AskedPlant, type Enquiry, EnquiryStage } from '../../gen/millpool/v1/parts_pb';
import type { PricedAnswer } from '../../gen/millpool/v1/purchase_pb';
import type { PricedLine } from '../../gen/millpool/v1/quotation_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { deliveryFenOf } from '../../orders/priceLines';
import { Refusal } from '../../orders/Refusal';
import { chosenOf } from '../../quotations/api';
import { useLineWords } from '../../quotations/line';
import { useOpenDialog } from '../../ui/DialogHost';
import { useRowEditor } from '../context';
import type { Row } from '../model/row';
import { Tile } from './Tile';

const CloseDialog = lazy(() => import('../../enquiries/CloseDialog'));
const AskDialog = lazy(() => import('../AskDialog'));

interface Props {
  row: Row;
  enquiries: Enquiry[];
  line: PricedLine | undefined;
  answers: PricedAnswer[];
}

function AnswerTerms({
  plant: { fenPerPiece, oneOffFen, validUntilS, order, text },
}: {
  plant: AskedPlant;
}): ReactNode {
  const t = useT();
  const format = useFormat();
  const words = useLineWords();
  const until = format.dateTime(validUntilS);
  const oneOff = format.money(oneOffFen);

  return (
    <>
      <span>
        {fenPerPiece > 0
          ? t(`Fixed price until ${until}`, `固定价，有效至 ${until}`)
          : t('Charged by time, up to this price', '按工时结算，不超过此价')}
      </span>
      {oneOffFen > 0 && <span>{t(`With a one-off cost of ${oneOff}`, `含一次性费用 ${oneOff}`)}</span>}
      <span className="muted">{order && words.times(order)}</span>
      <span className="row-note">{text}</span>
    </>
  );
}

/** Each plant's newest response. Asking more plants opens a further enquiry. */
function askedPlants(enquiries: Enquiry[], quantity: number): (AskedPlant & Pick<Enquiry, 'answerByS'>)[] {
  const all = enquiries
    .filter(({ order, isOpen }) => isOpen && order?.quantity === quantity)
    .flatMap(({ plants, answerByS }) => plants.map((plant) => ({ ...plant, answerByS })));

  return all.filter((plant) => plant === all.find(({ plantId }) => plantId === plant.plantId));
}

/** What each plant has said about a row's chosen quantity. */
export default function Answers({ row, enquiries, line, answers }: Props): ReactNode {
  const t = useT();
  const format = useFormat();
  const editor = useRowEditor(row.key);
  const open = useOpenDialog();
  const { quantity, dueS } = editor.storedRow(row)!.order!;
  const plants = askedPlants(enquiries, quantity);
  if (plants.length === 0) return null;

  const valid = plants.filter(({ stage, validUntilS }) => stage === EnquiryStage.ANSWERED && validUntilS > nowS());
  const others = plants.filter((plant) => !valid.includes(plant));
  const isChoiceValid = valid.some(({ plantId }) => plantId === row.plantId);
  const chosenId = isChoiceValid ? row.plantId : line && chosenOf(line).plants[0]?.id;

  function tile(plant: AskedPlant): ReactNode {
    const { plantId } = plant;
    const tier = answers.find((answer) => answer.rowId === row.id && answer.plantId === plantId)?.price;
    const deliveryFen = deliveryFenOf(tier?.price);
    const delivery = format.money(deliveryFen);

    return (
      <Tile
        key={plantId}
        group={`plant-${row.key}`}
        title={plant.plantName}
        tier={tier}
        dueS={dueS}
        isChosen={plantId === chosenId}
        onChoose={() => editor.changeRow(row.key, { plantId })}
      >
        {tier?.refusal && <Refusal refusal={tier.refusal} />}
        {deliveryFen > 0n && (
          <span className="muted">
            {t(
              `The total includes ${delivery} to deliver it alone. Parts that travel together share one delivery.`,
              `小计含单独送货费 ${delivery}，合并送货只收一次`,
            )}
          </span>
        )}
        <AnswerTerms plant={plant} />
      </Tile>
    );
  }

  return (
    <>
      {valid.length > 0 && (
        <div className="price-tiles wide" role="radiogroup" aria-label={t('Answers', '工厂报价')}>
          {valid.map(tile)}
        </div>
      )}
      {others.map(({ plantId, plantName, stage, text, answerByS }) => (
        <div key={plantId} className="row">
          {plantName}
          {stage === EnquiryStage.ANSWERED ? (
            t(': its answer has expired', '：报价已过期')
          ) : (
            <PlantStatus stage={stage} />
          )}
          <span className="muted">
            {stage === EnquiryStage.ASKED
              ? t(`Answers by ${format.dateTime(answerByS)}`, `${format.dateTime(answerByS)} 前回复`)
              : text}
          </span>
        </div>
      ))}
      <div className="row-files">
        {editor.isSent(row) && (
          <button
            type="button"
            className="text-button"
            onClick={() => open((close) => <AskDialog keys={[row.key]} onClose={close} />)}
          >
            {t('Ask more plants', '追加询价')}
          </button>
        )}
        <button
          type="button"
          className="text-button"
          onClick={() => open((close) => <CloseDialog enquiries={enquiries} onClose={close} />)}
        >
          {t('Close the enquiry', '关闭询价')}
        </button>
      </div>
    </>
  );
}
