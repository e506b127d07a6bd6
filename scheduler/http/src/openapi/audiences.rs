//! The order of the reference: by audience, each with its common calls first.
//!
//! An operation's first tag is its service, after which generated clients name their classes.

use millpool_proto::path;
use millpool_scheduler_service::api::SCHEMA;
use prost_reflect::ServiceDescriptor;
use serde_json::{Value, json};

struct Audience {
    name: &'static str,
    /// The calls that most of its programs need.
    common: &'static [&'static str],
    /// The services that are mainly for it, the most used first.
    services: &'static [&'static str],
}

const AUDIENCES: [Audience; 5] = [
    Audience {
        name: "Buyers",
        common: &[
            path::WhoAmI,
            path::Quote,
            path::Book,
            path::GetBooking,
            path::ListBookings,
            path::AmendBooking,
            path::CancelBooking,
            path::ListEvents,
            path::ListTodos,
            path::GetFulfilment,
            path::Act,
            path::GetStatement,
        ],
        services: &[
            "BookingService",
            "AmendmentService",
            "OrderListService",
            "PurchaseService",
            "QuotationService",
            "PartLibraryService",
            "IndicationService",
            "SlotService",
            "SlotExtensionService",
            "RemoteService",
        ],
    },
    Audience {
        name: "Plants",
        common: &[
            path::WhoAmI,
            path::SyncOwnOrders,
            path::ListOwnOrders,
            path::ListEvents,
            path::ListTodos,
            path::ListJobs,
            path::GetFulfilment,
            path::Act,
            path::GetDispatchList,
            path::ReportWork,
            path::BlockTime,
            path::GetStatement,
        ],
        services: &[
            "OwnSyncService",
            "OwnWorkService",
            "OwnDeliveryService",
            "ShopFloorService",
            "CapacityService",
            "PlantService",
            "PlantProfileService",
            "OvertimeService",
        ],
    },
    Audience {
        name: "Buyers and plants",
        common: &[],
        services: &[
            "ConnectionService",
            "EventService",
            "FulfilmentService",
            "DrawingService",
            "EnquiryService",
            "EnquiryMessageService",
            "InboxService",
            "BillingService",
            "AccountingService",
            "AccessService",
            "PeopleService",
            "CatalogueService",
            "HolidayService",
            "ImportMappingService",
            "PlanService",
            "LearningService",
        ],
    },
    Audience {
        name: "Operators and auditors",
        common: &[],
        services: &[
            "AdminService",
            "ClusterService",
            "DiagnosticsService",
            "InsightService",
            "ResultsService",
            "ProofService",
            "AuditService",
        ],
    },
    Audience { name: "Agents", common: &[], services: &["JoinService", "AgentService"] },
];

impl Audience {
    fn common_tag(&self) -> Option<String> {
        (!self.common.is_empty()).then(|| format!("Common calls of {}", self.name.to_lowercase()))
    }
}

/// The tags of one RPC.
pub(super) fn tags_of(service: &str, rpc: &str) -> Vec<String> {
    let audiences = AUDIENCES.iter().filter(|audience| audience.common.contains(&rpc));
    [service.to_owned()].into_iter().chain(audiences.filter_map(Audience::common_tag)).collect()
}

/// All tags, in the order in which a viewer shows them. `comment` gives a service's description.
pub(super) fn tags(comment: impl Fn(&ServiceDescriptor) -> String) -> Vec<Value> {
    let mut tags = Vec::new();
    for name in AUDIENCES.iter().filter_map(Audience::common_tag) {
        tags.push(json!({ "name": name, "description": "Most programs need only these." }));
    }

    for audience in &AUDIENCES {
        for name in audience.services {
            let service = SCHEMA.get_service_by_name(&format!("millpool.v1.{name}"));
            let about = service.as_ref().map(&comment).unwrap_or_default();
            tags.push(json!({ "name": name, "description": format!("{}: {about}", audience.name) }));
        }
    }
    tags
}

/// The `x-tagGroups` extension, from which some viewers build their menu.
pub(super) fn groups() -> Vec<Value> {
    let group = |audience: &Audience| {
        let services = audience.services.iter().map(|name| (*name).to_owned());
        let tags: Vec<String> = audience.common_tag().into_iter().chain(services).collect();
        json!({ "name": audience.name, "tags": tags })
    };
    AUDIENCES.iter().map(group).collect()
}
