//! Protobuf mapping of documents.

use super::convert::present;
use super::{Mapped, unknown_enum};
use millpool_alliance::Refusal;
use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_proto::state::v1::{self as pb, document::Kind};

const KINDS: [(DocumentKind, Kind); 2] =
    [(DocumentKind::ImportMapping, Kind::ImportMapping), (DocumentKind::OrderList, Kind::OrderList)];

map!(Document => pb::Document, |own| write(own), |wire| read(wire));

fn write(Document { key, content, .. }: &Document) -> pb::Document {
    pb::Document {
        kind: KINDS.iter().find(|(own, _)| *own == key.kind).expect("every kind is listed").1.into(),
        owner: present::wire(&key.owner),
        name: key.name.clone(),
        part: key.part,
        content: content.clone().into(),
    }
}

fn read(wire: pb::Document) -> Result<Document, Refusal> {
    let kind = KINDS.iter().find(|(_, kind)| *kind == wire.kind());
    let kind =
        kind.ok_or_else(|| unknown_enum("document.kind", wire.kind, "import mapping or order list"))?.0;
    let owner = present::read(wire.owner, "document.owner")?;
    Ok(Document::new(DocumentKey::new(kind, owner, wire.name, wire.part), wire.content.to_vec()))
}
