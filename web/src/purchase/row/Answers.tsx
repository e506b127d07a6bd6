import type { ReactNode } from 'react';
import { isBookable, jointName, type Response, responsesFor } from '../../enquiries/answers';
import { PlantStatus } from '../../enquiries/status';
import { useAnswerWords } from '../../enquiries/words';
import { type AskedPlant, type Enquiry, EnquiryStage } from '../../gen/millpool/v1/parts_pb';
import type { PricedAnswer } from '../../gen/millpool/v1/purchase_pb';
import type { PricedLine } from '../../gen/millpool/v1/quotation_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Refusal } from '../../orders/Refusal';
import { chosenOf } from '../../quotations/api';
import { useRowEditor } from '../context';
import type { Row } from '../model/row';
import { Tile } from './Tile';

function AnswerTerms({ enquiry, plant }: Response): ReactNode {
  const t = useT();
  const words = useAnswerWords();
  const whole = plant.whole!;
  const remarks = enquiry.plants.filter(({ plantId, text }) => text && whole.plantIds.includes(plantId));

  return (
    <>
      <span className="muted">{words.leadTime(whole)}</span>
      <span className="muted">{words.holds(whole)}</span>
      {!whole.isFixed && <span>{t('Charged by time, up to this price', '按工时结算，不超过此价')}</span>}
      <span className="row-note">{remarks.map(({ text }) => text).join('\n')}</span>
    </>
  );
}

/** A plant without a bookable answer. */
function OtherPlant({ enquiry, plant }: Response): ReactNode {
  const t = useT();
  const format = useFormat();
  const words = useAnswerWords();
  const by = format.dateTime(enquiry.answerByS);
  const hasExpired = plant.stage === EnquiryStage.ANSWERED && plant.validUntilS <= nowS();
  const remark =
    plant.stage === EnquiryStage.ASKED
      ? t(`Answers by ${by}`, `${by} 前回复`)
      : joined(words.awaited([plant]), plant.text);

  return (
    <div className="row">
      {plant.plantName}
      {hasExpired ? t(': its answer has expired', '：报价已过期') : <PlantStatus stage={plant.stage} />}
      <span className="muted">{remark}</span>
    </div>
  );
}

interface Props {
  row: Row;
  enquiries: Enquiry[];
  line: PricedLine | undefined;
  answers: PricedAnswer[];
}

/** What plants have said about a row's chosen quantity. Plants that share a route are one choice. */
export default function Answers({ row, enquiries, line, answers }: Props): ReactNode {
  const t = useT();
  const editor = useRowEditor(row.key);
  const { quantity, dueS } = editor.storedRow(row)!.order!;
  const responses = responsesFor(enquiries, quantity);

  const bookable = responses.filter(isBookable);
  const isInChoice = ({ plantId, stage }: AskedPlant): boolean =>
    stage === EnquiryStage.ANSWERED && bookable.some(({ plant }) => plant.whole!.plantIds.includes(plantId));
  const others = responses.filter(({ plant }) => !isInChoice(plant));

  const choiceIds = bookable.map(({ plant }) => plant.plantId);
  const takenIds = line ? [line.order?.options?.answer?.plantId, chosenOf(line).plants[0]?.id] : [];
  const chosenId = [row.plantId, ...takenIds].find((id) => id && choiceIds.includes(id));

  function tile(response: Response): ReactNode {
    const { plantId, whole } = response.plant;
    const alone = answers.find((answer) => answer.rowId === row.id && answer.plantId === plantId)?.price;
    // The chosen answer has its line's date, which allows for the purchase's other parts.
    const lineByS = line && plantId === chosenId ? chosenOf(line).promisedByS : 0n;
    const tier = alone && lineByS > 0n ? { ...alone, promisedByS: lineByS } : alone;

    return (
      <Tile
        key={plantId}
        group={`plant-${row.key}`}
        title={jointName(whole!.plantNames)}
        tier={tier}
        dueS={dueS}
        isChosen={plantId === chosenId}
        onChoose={() => editor.changeRow(row.key, { plantId })}
      >
        {tier?.refusal && <Refusal refusal={tier.refusal} />}
        <AnswerTerms {...response} />
      </Tile>
    );
  }

  return (
    <>
      {bookable.length > 0 && (
        <div className="price-tiles wide" role="radiogroup" aria-label={t('Answers', '工厂报价')}>
          {bookable.map(tile)}
        </div>
      )}
      {others.map((response) => (
        <OtherPlant key={response.plant.plantId} {...response} />
      ))}
    </>
  );
}
