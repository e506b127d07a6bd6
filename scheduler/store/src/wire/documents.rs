//! Protobuf mapping of documents.

use super::Mapped;
use super::convert::present;
use millpool_alliance::Refusal;
use millpool_alliance::documents::{Document, DocumentKey, DocumentKind};
use millpool_proto::state::v1::{self as pb, document::Kind};

variants! { DocumentKind => Kind { ImportMapping, OrderList, Quotation, Purchase } }

map!(Document => pb::Document, |own| write(own), |wire| read(wire));

fn write(Document { key, content }: &Document) -> pb::Document {
    pb::Document {
        kind: key.kind.wire(),
        owner: present::wire(&key.owner),
        name: key.name.clone(),
        part: key.part,
        content: content.clone().into(),
        extension: None,
    }
}

fn read(wire: pb::Document) -> Result<Document, Refusal> {
    let kind = DocumentKind::read(wire.kind)?;
    let owner = present::read(wire.owner, "document.owner")?;

    Ok(Document::new(DocumentKey::new(kind, owner, wire.name, wire.part), wire.content.to_vec()))
}
