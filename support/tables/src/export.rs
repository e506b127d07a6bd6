//! Lists as tables. Times are local to the zone given.

use crate::catalogue::class_text;
use crate::machines::{NO_SHIFTS, PLANT_SHIFTS, changeover_list, imported_offer};
use crate::values::shifts_text;
use crate::write::{Language, Table, Value};
use jiff::{Timestamp, tz::TimeZone};
use millpool_proto::v1::{Booking, GetPlanResponse, Machine, Offer, Size};
use std::collections::HashMap;

fn time(seconds: i64, zone: &TimeZone) -> Value {
    let at = Timestamp::from_second(seconds).ok().filter(|_| seconds != 0);
    at.map_or_else(blank, |at| Value::Time(at.to_zoned_datetime(zone.clone()).datetime()))
}

pub(crate) fn blank() -> Value {
    Value::Text(String::new())
}

pub(crate) fn ratio(number: impl TryInto<i64>, unit: u32) -> Value {
    number.try_into().map_or_else(|_| blank(), |number: i64| Value::Number(number as f64 / f64::from(unit)))
}

fn size(size: Option<Size>) -> Value {
    size.map_or_else(blank, |size| format!("{}x{}x{}", size.x_mm, size.y_mm, size.z_mm).into())
}

/// The last word of an enum value's name, in lower case.
fn word(name: &str) -> Value {
    name.rsplit('_').next().unwrap_or(name).to_lowercase().into()
}

/// Machines, in the form that [`crate::machines::read`] reads back unchanged. Withheld prices and power are blank.
pub fn machines(machines: &[Machine], offers: &[Offer], language: Language) -> Table {
    let columns = [
        "id|设备编号",
        "plant|工厂",
        "name|设备名称",
        "class|设备类型",
        "axes|轴数",
        "envelope (mm)|行程（mm）",
        "max mass (kg)|最大承重（kg）",
        "tolerance (mm)|精度（mm）",
        "materials|可加工材料",
        "certificates|认证",
        "rate (CNY/h)|单价（元/小时）",
        "setup rate (CNY/h)|调机费（元/小时）",
        "shifts|班次",
        "notice (min)|提前通知（分钟）",
        "setup families|换型族",
        "changeover (min)|换型时间（分钟）",
        "changeovers|换型矩阵",
        "initial family|初始换型族",
        "speed factor|速度系数",
        "idle power (kW)|待机功率（kW）",
        "setup power (kW)|调机功率（kW）",
        "cutting power (kW)|加工功率（kW）",
    ];
    let mut table = Table::new("Machines|设备", &columns, language);
    for machine in machines {
        let offer = imported_offer(offers, &machine.id);
        let shifts = match offer {
            None => NO_SHIFTS.to_owned(),
            Some(offer) if offer.shifts.is_empty() => PLANT_SHIFTS.to_owned(),
            Some(offer) => shifts_text(&offer.shifts),
        };
        let private = |value: Value| if machine.redacted { blank() } else { value };
        let power = machine.power.unwrap_or_default();
        table.rows.push(vec![
            machine.id.as_str().into(),
            machine.plant_id.as_str().into(),
            machine.name.as_str().into(),
            class_text(machine.class(), &machine.class_name).into(),
            machine.axes.into(),
            size(machine.envelope),
            ratio(machine.mass_max_g, 1000),
            ratio(machine.tolerance_um, 1000),
            machine.materials.join(", ").into(),
            machine.certificates.join(", ").into(),
            private(ratio(machine.rate_fen_per_hour, 100)),
            private(ratio(machine.setup_rate_fen_per_hour, 100)),
            shifts.into(),
            offer.map_or_else(blank, |offer| ratio(offer.notice_s, 60)),
            machine.setup_families.join(", ").into(),
            ratio(machine.changeover_default_s, 60),
            changeover_list(machine).join(", ").into(),
            machine.initial_family.as_str().into(),
            ratio(machine.speed_permille, 1000),
            private(ratio(power.idle_w, 1000)),
            private(ratio(power.setup_w, 1000)),
            private(ratio(power.cutting_w, 1000)),
        ]);
    }
    table
}

/// Bookings, one per row.
pub fn bookings(bookings: &[Booking], zone: &TimeZone, language: Language) -> Table {
    let columns = [
        "booking|预订号",
        "order|订单号",
        "buyer|采购方",
        "status|状态",
        "quantity|数量",
        "material|材料",
        "size (mm)|毛坯尺寸（mm）",
        "route|工艺路线",
        "due|交期",
        "promised|承诺完成",
        "planned completion|计划完成",
        "late (h)|延期（小时）",
        "at risk|有风险",
        "price (CNY)|价格（元）",
        "good pieces|合格数",
        "due at most (CNY)|应付上限（元）",
        "charged (CNY)|已计费（元）",
    ];
    let mut table = Table::new("Bookings|预订", &columns, language);
    for booking in bookings {
        let (order, promise) =
            (booking.order.clone().unwrap_or_default(), booking.promise.clone().unwrap_or_default());
        let steps = order
            .route
            .iter()
            .flat_map(|step| [class_text(step.class(), &step.class_name), &step.outside_step]);
        let steps: Vec<&str> = [order.outside_step_before.as_str()]
            .into_iter()
            .chain(steps)
            .filter(|name| !name.is_empty())
            .collect();
        let late_s = booking.completes_at_s - order.due_s;
        table.rows.push(vec![
            booking.id.as_str().into(),
            order.reference.as_str().into(),
            booking.buyer.as_str().into(),
            word(booking.status().as_str_name()),
            order.quantity.into(),
            order.material.as_str().into(),
            size(order.size),
            steps.join(" > ").into(),
            time(order.due_s, zone),
            time(promise.by_s, zone),
            time(booking.completes_at_s, zone),
            if late_s > 0 { ratio((late_s + 359) / 360, 10) } else { blank() },
            language.choose(if booking.at_risk { "yes|是" } else { "" }).into(),
            promise.price.map_or_else(blank, |price| ratio(price.total_fen, 100)),
            booking.delivery.map_or_else(blank, |delivery| delivery.pieces_good.into()),
            booking.delivery.map_or_else(blank, |delivery| ratio(delivery.amount_due_fen, 100)),
            booking.charged_fen.map_or_else(blank, |fen| ratio(fen, 100)),
        ]);
    }
    table
}

/// Offers, one per row.
pub fn offers(offers: &[Offer], zone: &TimeZone, language: Language) -> Table {
    let columns = [
        "offer|共享编号",
        "machine|设备编号",
        "shifts (plant time)|班次（工厂时间）",
        "standing|长期",
        "from|开始",
        "until|结束",
        "notice (min)|提前通知（分钟）",
        "open (h)|开放时长（小时）",
    ];
    let mut table = Table::new("Offers|共享", &columns, language);
    for offer in offers {
        let open_s: i64 = offer.open.iter().map(|window| window.end_s - window.start_s).sum();
        let follows_plant = offer.standing && offer.shifts.is_empty();
        table.rows.push(vec![
            offer.id.as_str().into(),
            offer.machine_id.as_str().into(),
            if follows_plant { PLANT_SHIFTS.into() } else { shifts_text(&offer.shifts).into() },
            language.choose(if offer.standing { "yes|是" } else { "" }).into(),
            time(offer.open.first().map_or(offer.from_s, |window| window.start_s), zone),
            time(offer.open.last().map_or(offer.until_s, |window| window.end_s), zone),
            ratio(offer.notice_s, 60),
            ratio(open_s / 36, 100),
        ]);
    }
    table
}

/// The plan as a dispatch list: operations and changeovers by machine and start. `bookings` supplies order details.
pub fn plan(plan: &GetPlanResponse, bookings: &[Booking], zone: &TimeZone, language: Language) -> Table {
    let columns = [
        "machine|设备编号",
        "start|开始",
        "end|结束",
        "setup family|换型族",
        "changeover (min)|换型时间（分钟）",
        "state|状态",
        "booking|预订号",
        "order|订单号",
        "operation|工序",
        "quantity|数量",
        "material|材料",
        "then|后续外协",
    ];
    let orders: HashMap<&str, _> =
        bookings.iter().filter_map(|booking| Some((booking.id.as_str(), booking.order.as_ref()?))).collect();
    let mut rows = Vec::new();
    for (entry, at) in plan.entries.iter().filter_map(|entry| Some((entry, entry.assignment.as_ref()?))) {
        let order = orders.get(entry.booking_id.as_str());
        let quantity =
            Some(at.sub_lot_quantity).filter(|pieces| *pieces > 0).or(order.map(|order| order.quantity));
        let step = order.and_then(|order| order.route.get(at.operation as usize));
        let row = vec![
            entry.machine_id.as_str().into(),
            time(at.start_s, zone),
            time(at.end_s, zone),
            entry.setup_family.as_str().into(),
            ratio(at.changeover_s, 60),
            word(at.state().as_str_name()),
            if at.sub_lot > 1 {
                format!("{}-{}", entry.booking_id, at.sub_lot).into()
            } else {
                entry.booking_id.as_str().into()
            },
            order.map_or("", |order| &order.reference).into(),
            (at.operation + 1).into(),
            quantity.map_or_else(blank, Value::from),
            order.map_or("", |order| &order.material).into(),
            step.map_or("", |step| &step.outside_step).into(),
        ];
        rows.push((&entry.machine_id, at.start_s, row));
    }
    for changeover in &plan.changeovers {
        let window = changeover.window.unwrap_or_default();
        let mut row = vec![
            changeover.machine_id.as_str().into(),
            time(window.start_s, zone),
            time(window.end_s, zone),
            changeover.setup_family.as_str().into(),
            ratio(changeover.changeover_s, 60),
            "changeover".into(),
        ];
        row.resize(columns.len(), blank());
        rows.push((&changeover.machine_id, window.start_s, row));
    }
    rows.sort_by_key(|(machine, start_s, _)| (*machine, *start_s));
    Table {
        rows: rows.into_iter().map(|(.., row)| row).collect(),
        ..Table::new("Plan|派工单", &columns, language)
    }
}
