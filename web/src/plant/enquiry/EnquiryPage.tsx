import type { ReactNode } from 'react';
import { useParams } from 'react-router';
import { classId } from '../../api/catalogue';
import { usePolicy } from '../../api/policy';
import type { Enquiry } from '../../gen/millpool/v1/parts_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { hasOnlyAName, useMachines } from '../common/data';
import { usePlant } from '../plants/chosen';
import { usePriceList } from '../prices/api';
import { AnswerSheet } from './AnswerSheet';
import { useGroup } from './api';
import { isDue, type Part, partsOf } from './parts';
import '../../fulfilment/fulfilment.css';
import '../../ui/sheet.css';
import './enquiry.css';

/** A link may lead to an enquiry of another of the member's plants. */
function askedPlantId(records: Enquiry[], chosenId: string): string {
  const ids = records.flatMap(({ plants }) => plants.map(({ plantId }) => plantId));
  return ids.includes(chosenId) ? chosenId : (ids[0] ?? chosenId);
}

/** Who asks, and until when. */
function Hint({ parts }: { parts: Part[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const chosenId = usePlant().id;
  const questions = parts.flatMap((part) => part.questions);
  const { enquiry, plant } = questions[0]!;

  const deadlines = questions.filter(isDue).map((question) => Number(question.enquiry.answerByS));
  const due = deadlines.length > 0 && format.dateTime(Math.min(...deadlines));
  const contacts = parts.map(({ order: { details } }) =>
    joined(details?.contactName, details?.contactPhone, details?.deliveryAddress),
  );
  return (
    <>
      {joined(
        enquiry.buyerName,
        plant.plantId !== chosenId && t(`for ${plant.plantName}`, `询价对象：${plant.plantName}`),
        due && t(`answer by ${due}`, `请于 ${due} 前回复`),
      )}
      {[...new Set(contacts)].map((contact) => (
        <div key={contact}>{contact}</div>
      ))}
    </>
  );
}

function Answers({ parts, plantId, storageKey }: { parts: Part[]; plantId: string; storageKey: string }): ReactNode {
  const machines = useMachines(plantId);
  const priceList = usePriceList(plantId);
  const policy = usePolicy();

  const pending = [machines, priceList, policy].find(({ data }) => !data);
  if (pending) return <Loaded<unknown> query={pending}>{() => null}</Loaded>;

  const classIds = [...new Set(machines.data!.filter((machine) => !hasOnlyAName(machine)).map(classId))];
  return (
    <AnswerSheet
      key={storageKey}
      storageKey={storageKey}
      parts={parts}
      classIds={classIds}
      priceList={priceList.data!}
    />
  );
}

/** All parts of a buyer's enquiry, with the plant's answer. */
export default function EnquiryPage(): ReactNode {
  const t = useT();
  const { id = '' } = useParams();
  const query = useGroup(id);
  const plantId = askedPlantId(query.data ?? [], usePlant().id);
  const parts = partsOf(query.data ?? [], plantId);
  const name = parts[0]?.order.reference || id;

  return (
    <Page title={t(`Enquiry ${name}`, `询价单 ${name}`)} hint={parts.length > 0 && <Hint parts={parts} />}>
      <Loaded query={query}>
        {([newest]) =>
          newest && <Answers parts={parts} plantId={plantId} storageKey={`answer.${plantId}.${newest.groupId}`} />
        }
      </Loaded>
    </Page>
  );
}
