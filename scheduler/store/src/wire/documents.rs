//! Protobuf mapping of documents.

use super::convert::present;
use super::{Mapped, unknown_enum};
use millpool_alliance::Reason;
use millpool_alliance::Refusal;
use millpool_alliance::documents::Extension;
use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_messages::msg;
use millpool_proto::state::v1::document::Extension as Carried;
use millpool_proto::state::v1::{self as pb, document::Kind};

const KINDS: [(DocumentKind, Kind); 4] = [
    (DocumentKind::ImportMapping, Kind::ImportMapping),
    (DocumentKind::OrderList, Kind::OrderList),
    (DocumentKind::Quotation, Kind::Quotation),
    (DocumentKind::Purchase, Kind::Purchase),
];

map!(Document => pb::Document, |own| write(own), |wire| read(wire));

oneof! {
    mod extension, "document.extension", Extension => Carried {
        OwnEdit, OwnTables, FairAct, PolicyChange, OutcomeTables(image): Dossiers => image,
        PutHolidays, HolidayTables, PutVatProfile, VatTables, ExtendSlot, SlotTables,
        LendOvertime, ClaimOvertime, OvertimeTables, RiskTables,
        PutPrices, SupplyTables, SavePlant, MarkRead, ReminderTables, AgreementTables,
        CountedReport, ReportTables, Priced, FeedTables, IndicationTables, EnquiryMessage, AnswerTables,
        PutBidPrices, BidPriceTables,
    }
}

fn write(document @ Document { key, content, .. }: &Document) -> pb::Document {
    if let Some(carried) = document.extension() {
        return pb::Document { extension: extension::wire(carried), ..Default::default() };
    }
    pb::Document {
        kind: KINDS.iter().find(|(own, _)| *own == key.kind).expect("every kind is listed").1.into(),
        owner: present::wire(&key.owner),
        name: key.name.clone(),
        part: key.part,
        content: content.clone().into(),
        extension: None,
    }
}

fn read(wire: pb::Document) -> Result<Document, Refusal> {
    if wire.extension.is_some() {
        let carried = extension::read(wire.extension)?;
        if let Extension::OwnTables(tables) = &carried
            && !tables.is_consistent()
        {
            return Err(Refusal::new(
                Reason::InvalidField,
                msg!("stored-snapshot-invalid", "snapshot: {e}", e = "own plans do not match their orders"),
            ));
        }
        return Ok(Document::carrying(carried));
    }
    let kind = KINDS.iter().find(|(_, kind)| *kind == wire.kind());
    let kind =
        kind.ok_or_else(|| unknown_enum("document.kind", wire.kind, "import mapping or order list"))?.0;
    let owner = present::read(wire.owner, "document.owner")?;
    Ok(Document::new(DocumentKey::new(kind, owner, wire.name, wire.part), wire.content.to_vec()))
}
