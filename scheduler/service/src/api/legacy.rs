//! What the leader of an older release would ignore in a request, during a rolling upgrade.

use super::order::read_order;
use super::status::refused;
use super::{Core, path};
use millpool_alliance::Format;
use millpool_proto::v1;
use prost::Message;
use tonic::Status;

impl Core {
    /// Refuses to forward an order or policy that the cluster's format cannot store: an older leader would ignore its new fields.
    pub(super) async fn refuse_newer_order(&self, rpc: &str, request: &[u8]) -> Result<(), Status> {
        let format = self.consensus.with_view(|view| view.state.0.format());
        if format < Format::V20
            && let Some(feature) = feature_of_format_20(rpc, request)
        {
            return self.require_cluster_format(Format::V20, feature).await;
        }
        if format < Format::V19
            && let Some(feature) = feature_of_format_19(rpc, request)
        {
            return self.require_cluster_format(Format::V19, feature).await;
        }
        if format < Format::V18
            && let Some(feature) = feature_of_format_18(rpc, request)
        {
            return self.require_cluster_format(Format::V18, feature).await;
        }
        if format >= Format::V17 {
            return Ok(());
        }
        if has_fulfilment_fields(rpc, request) {
            return self.require_cluster_format(Format::V17, "fulfilment").await;
        }
        let order = match rpc {
            path::AmendBooking => {
                v1::AmendBookingRequest::decode(request).ok().and_then(|request| request.order)
            }
            path::Book => v1::BookRequest::decode(request).ok().and_then(|request| request.order),
            path::Quote => v1::QuoteRequest::decode(request).ok().and_then(|request| request.order),
            path::PutPolicy if has_commercial_rules(request) => {
                return self.require_cluster_format(Format::V16, "policy.commercial").await;
            }
            _ => return Ok(()),
        };
        // The leader refuses an overdue order itself, after it has looked for the request id.
        let feature = read_order(self, order).ok().and_then(|order| order.required_format(i64::MIN));
        let Some((format, feature)) = feature.filter(|(format, _)| self.applied().format() < *format) else {
            return Ok(());
        };
        self.require_cluster_format(format, feature).await
    }

    async fn require_cluster_format(&self, format: Format, feature: &str) -> Result<(), Status> {
        self.linearize().await?;
        // A new cluster chooses its format a moment after its first election.
        self.wait_while(|state| state.format() < Format::OLDEST).await;
        self.applied().require_format(format, feature).map_err(|refusal| refused(&refusal))
    }
}

/// Whether a report has fields that a leader before format 17 would ignore.
pub(super) fn is_dated(report: &v1::ReportWorkRequest) -> bool {
    report.at_s != 0 || report.started_at_s != 0 || report.confirmed
}

/// The same for any request, apart from its order.
fn has_fulfilment_fields(rpc: &str, request: &[u8]) -> bool {
    match rpc {
        path::ReportWork => v1::ReportWorkRequest::decode(request).is_ok_and(|report| is_dated(&report)),
        path::PutPolicy => v1::PutPolicyRequest::decode(request)
            .ok()
            .and_then(|put| put.policy?.fulfilment)
            .is_some_and(|rules| rules.enabled),
        _ => matches!(
            rpc,
            path::BookSlot | path::PutHourlyMachine | path::Act | path::PutCompany | path::ApplyPreset
        ),
    }
}

/// What a request asks for that a leader before format 18 would ignore or not know.
fn feature_of_format_18(rpc: &str, request: &[u8]) -> Option<&'static str> {
    match rpc {
        path::PutHolidays => Some("a holiday calendar of the alliance or a buyer"),
        path::PutPolicy => {
            let request = v1::PutPolicyRequest::decode(request).ok()?;
            let rules = request.policy?.fulfilment?;
            let fields = [
                (rules.fair_outcomes(), "policy.fulfilment.fair_outcomes"),
                (rules.adaptive_reserves(), "policy.fulfilment.adaptive_reserves"),
                (rules.overtime_limit_fen() > 0, "policy.fulfilment.overtime_limit_fen"),
            ];
            fields.into_iter().find_map(|(is_set, field)| is_set.then_some(field))
        }
        path::CreateOffer => {
            v1::CreateOfferRequest::decode(request).ok()?.offer?.overtime.map(|_| "overtime")
        }
        path::ExtendSlot => Some("extending a slot"),
        path::PutBillingProfile => {
            let request = v1::PutBillingProfileRequest::decode(request).ok()?;
            request.profile?.vat_bp.map(|_| "a member's VAT rate")
        }
        path::PriceBasket
        | path::SaveQuotation
        | path::DeleteQuotation
        | path::RepriceQuotation
        | path::BookQuotation => Some("a basket or a quotation"),
        path::SavePlant => Some("the plant form"),
        path::PutPriceList => Some("a price list"),
        path::MarkMessagesRead => Some("unread messages"),
        _ => {
            let has_supplies =
                |order: &v1::Order| order.supplies.is_some_and(|it| it != v1::Supplies::default());
            orders_in(rpc, request)?.iter().any(has_supplies).then_some("order.supplies")
        }
    }
}

/// The same for format 19.
fn feature_of_format_19(rpc: &str, request: &[u8]) -> Option<&'static str> {
    match rpc {
        path::Book => v1::BookRequest::decode(request).ok()?.unique_reference.then_some("unique_reference"),
        path::BookQuotation => {
            (!v1::BookQuotationRequest::decode(request).ok()?.reference.is_empty()).then_some("reference")
        }
        path::AnswerEnquiry => {
            let answer = v1::AnswerEnquiryRequest::decode(request).ok()?;
            let blank = (answer.size.is_some() || answer.mass_g > 0).then_some("size");
            blank.or((answer.fen_per_piece != 0).then_some("fen_per_piece"))
        }
        path::SavePurchase => Some("a purchase"),
        _ => None,
    }
}

/// The same for format 20.
fn feature_of_format_20(rpc: &str, request: &[u8]) -> Option<&'static str> {
    match rpc {
        path::PlanOrderList => {
            v1::PlanOrderListRequest::decode(request).ok()?.unique_reference.then_some("unique_reference")
        }
        path::SavePurchase => {
            v1::SavePurchaseRequest::decode(request).ok()?.unique_number.then_some("unique_number")
        }
        path::AnswerEnquiry => {
            let answer = v1::AnswerEnquiryRequest::decode(request).ok()?;
            (answer.lead_days > 0 || !answer.open_steps.is_empty()).then_some("lead_days")
        }
        path::SendEnquiryMessage => Some("a message on an enquiry"),
        _ => None,
    }
}

/// The orders in a request that a released leader knows.
fn orders_in(rpc: &str, request: &[u8]) -> Option<Vec<v1::Order>> {
    fn typed<T: Message + Default>(request: &[u8]) -> Option<T> {
        T::decode(request).ok()
    }
    Some(match rpc {
        path::Quote => vec![typed::<v1::QuoteRequest>(request)?.order?],
        path::Book => vec![typed::<v1::BookRequest>(request)?.order?],
        path::AmendBooking => vec![typed::<v1::AmendBookingRequest>(request)?.order?],
        path::OpenEnquiry => vec![typed::<v1::OpenEnquiryRequest>(request)?.order?],
        path::PutPart => vec![typed::<v1::PutPartRequest>(request)?.order?],
        path::PlanOrderList => {
            typed::<v1::PlanOrderListRequest>(request)?.orders.into_iter().flat_map(|row| row.order).collect()
        }
        _ => return None,
    })
}

fn has_commercial_rules(request: &[u8]) -> bool {
    let policy = v1::PutPolicyRequest::decode(request).ok().and_then(|request| request.policy);
    policy
        .and_then(|policy| crate::wire::registry::read_policy(policy).ok())
        .is_some_and(|policy| policy.commercial != Default::default())
}
