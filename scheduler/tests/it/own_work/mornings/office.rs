//! The planner's office: a simulated coordinator, the table reader, and the clock.

use super::export::Export;
use super::floor::{Floor, Lists, SHIFTS};
use super::{HOUR, morning_s};
use crate::harness::{Cluster, change_policy, plant, put_member, put_plant};
use crate::own_work::{Api, apply, plan};
use crate::simulated::{now_ms, set_now_ms};
use millpool_proto::v1::report_work_request::Report;
use millpool_proto::v1::{self, OwnOrderStatus};
use millpool_proto::web::v1::OwnImport;
use millpool_tables::values::Clock;
use millpool_tables::{Mapping, Review, Workbook, own};
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

pub const PLANT: &str = "hall";
/// The time that the coordinator's background tasks get in each hour.
const AWAKE: Duration = Duration::from_secs(5);

/// Own orders by reference.
pub type Orders = BTreeMap<String, v1::OwnOrderView>;

pub struct Office {
    _cluster: Cluster,
    api: Api,
    catalogue: v1::Catalogue,
    mapping: Mapping,
}

impl Office {
    /// Founds the plant, and imports its first export.
    pub async fn open(export: &Export, floor: &Floor) -> Office {
        Office::open_under(export, floor, |_| {}).await
    }

    /// The same, with a change to the default policy.
    pub async fn open_under(export: &Export, floor: &Floor, change: fn(&mut v1::Policy)) -> Office {
        set_now_ms(morning_s(0) * 1000);
        let cluster = Cluster::simulated(1).await;
        change_policy(&cluster.operator(0), change).await;

        let operator = cluster.operator(0).library();
        operator.put_member(put_member("acme")).await.unwrap();
        operator.put_plant(put_plant(plant(PLANT, "acme", 0))).await.unwrap();

        let api = cluster.client(0, "member:acme").library();
        api.put_calendar(v1::PutCalendarRequest { calendar: Some(calendar()), ..Default::default() })
            .await
            .unwrap();
        let catalogue = api.get_catalogue(Default::default()).await.unwrap().catalogue.unwrap();
        let mapping = Mapping::read(export.answers.as_bytes()).unwrap();
        let office = Office { _cluster: cluster, api, catalogue, mapping };

        office.import(&export.write(floor)).await;
        office
    }

    /// Lets the day before a morning pass, an hour at a time.
    pub async fn wait_for(&self, day: i64) {
        for hour in 1..=24 {
            set_now_ms((morning_s(day - 1) + hour * HOUR) * 1000);
            tokio::time::sleep(AWAKE).await;
        }
    }

    async fn read(&self, file: &[u8]) -> Review<OwnImport> {
        let request = v1::ListOwnOrdersRequest { includes_assumed_done: true, ..Default::default() };
        let shop = own::Shop {
            plant_id: PLANT,
            machines: &self.board(0).await.machines,
            orders: &self.api.all_own_orders(request).await.unwrap(),
            catalogue: &self.catalogue,
            clock: &Clock {
                now: jiff::Timestamp::from_millisecond(now_ms()).unwrap(),
                zone: jiff::tz::TimeZone::get("Asia/Shanghai").unwrap(),
            },
        };
        own::review(&Workbook::read(file).unwrap(), shop, &self.mapping)
    }

    /// Imports an export, which must raise no question.
    pub async fn import(&self, file: &[u8]) {
        let review = self.read(file).await;
        let problems: Vec<_> = review.problems.iter().map(ToString::to_string).collect();
        let import = review.content.unwrap_or_else(|| panic!("{problems:#?}"));

        self.commit(import.change.unwrap()).await;
    }

    pub async fn commit(&self, change: v1::OwnChange) {
        let draft = plan(&self.api, change).await.unwrap();
        assert_eq!(draft.refusal, None);
        assert_eq!(draft.doubts, []);
        assert_eq!(draft.overruled, []);

        apply(&self.api, &draft).await.unwrap();
    }

    pub async fn orders(&self) -> Orders {
        let done =
            v1::ListOwnOrdersRequest { statuses: vec![OwnOrderStatus::Done.into()], ..Default::default() };
        let mut views = self.api.all_own_orders(done).await.unwrap();
        views.extend(self.api.all_own_orders(Default::default()).await.unwrap());

        views.into_iter().map(|view| (view.order.as_ref().unwrap().reference.clone(), view)).collect()
    }

    pub async fn board(&self, day: i64) -> v1::GetPlanningBoardResponse {
        self.board_for(day..day + 1).await
    }

    async fn board_for(&self, days: Range<i64>) -> v1::GetPlanningBoardResponse {
        let window = Some(v1::Window { start_s: morning_s(days.start), end_s: morning_s(days.end) });
        let request = v1::GetPlanningBoardRequest { plant_id: PLANT.into(), window, consistency: None };
        self.api.get_planning_board(request).await.unwrap()
    }

    /// The sheets that would now be printed for a day.
    pub async fn lists(&self, day: i64) -> Lists {
        self.lists_for(day..day + 1).await
    }

    pub async fn lists_for(&self, days: Range<i64>) -> Lists {
        self.board_for(days).await.machines.into_iter().map(|row| (first_name(&row), row.bars)).collect()
    }

    pub async fn rename(&self, old: &str, name: &str) {
        let machine = v1::OwnMachine { name: name.into(), ..self.machine(old).await };
        self.commit(v1::OwnChange { machines: vec![machine], ..Default::default() }).await;
    }

    /// The date that the plant can give for a part.
    pub async fn delivery_date(&self, part: &str, quantity: u32) -> i64 {
        let request = v1::EstimateOwnDeliveryRequest { part: part.into(), quantity, ..Default::default() };
        self.api.estimate_own_delivery(request).await.unwrap().completes_at_s
    }

    /// What a change would do. It is not applied.
    pub async fn preview(&self, change: v1::OwnChange) -> v1::OwnDraft {
        plan(&self.api, change).await.unwrap()
    }

    async fn machine(&self, name: &str) -> v1::OwnMachine {
        let mut rows = self.board(0).await.machines.into_iter();
        rows.find(|row| first_name(row) == name).unwrap().machine.unwrap()
    }

    pub async fn report_down(&self, machine: &str, expected_until_s: i64) {
        let down = v1::MachineDown { reason: "spindle".into(), expected_until_s, ..Default::default() };
        self.report(machine, Report::Down(down)).await;
    }

    pub async fn report_up(&self, machine: &str) {
        self.report(machine, Report::Up(v1::MachineUp {})).await;
    }

    async fn report(&self, name: &str, report: Report) {
        let machine_id = self.machine(name).await.id;
        let request = v1::ReportWorkRequest { machine_id, report: Some(report), ..Default::default() };
        self.api.report_work(request).await.unwrap();
    }
}

/// The name by which the floor and the ERP know a machine.
fn first_name(row: &v1::BoardMachine) -> String {
    row.former_names.first().unwrap_or(&row.machine.as_ref().unwrap().name).clone()
}

fn calendar() -> v1::Calendar {
    let shifts = SHIFTS.map(|hours| v1::Shift {
        weekdays: (1..=6).collect(),
        start_minute: hours.start as u32 * 60,
        end_minute: hours.end as u32 * 60,
    });
    v1::Calendar { plant_id: PLANT.into(), shifts: shifts.into(), ..Default::default() }
}
