//! Tests of order lists.

use crate::{Outcome, assert_problems, book, catalogue, clock, outcome};
use millpool_proto::v1::{
    Booking, BookingStatus, MachineClass, Operation, Order, OrderDetails, PauseRule, Size,
};
use millpool_tables::Mapping;
use millpool_tables::booked::{Booked, Standing};
use millpool_tables::orders::{self, TableOrder};
use millpool_tables::values::Clock;

pub const LIST: &str =
    "order,quantity,material,size (mm),mass (kg),due,step,process,setup (min),run (min/piece),wait (h)
A-1,2400,45#,Φ20x35.5,0.09,2027-01-15,10,lathe,30,0.125,
A-2,8,40Cr,200x80x80,7.9,2027-01-20 17:00,10,lathe,30,25,
,,,,,,20,heat treatment,,,48
,,,,,,30,wire-edm,15,40,
";

pub fn read(bytes: impl AsRef<[u8]>) -> Outcome<Vec<TableOrder>> {
    outcome(orders::review(&book(bytes), &catalogue(), &[], &[], &clock(), &Mapping::default()))
}

pub fn orders(bytes: impl AsRef<[u8]>) -> Vec<Order> {
    read(bytes).expect("a valid table").content.into_iter().map(|order| order.order).collect()
}

#[test]
fn steps_become_a_route() {
    let step = |class: &str, setup_s, run_ms_per_piece| Operation {
        class_name: class.into(),
        setup_s,
        run_ms_per_piece,
        pause: PauseRule::BetweenPieces.into(),
        ..Operation::default()
    };
    let [first, second] = <[Order; 2]>::try_from(orders(LIST)).unwrap();
    let expected = Order {
        reference: "A-1".into(),
        quantity: 2400,
        material: "45#".into(),
        size: Some(Size { x_mm: 36, y_mm: 20, z_mm: 20 }),
        mass_g: 90,
        route: vec![step("lathe", 1800, 7500)],
        due_s: clock().now_s() + 12 * 86_400 - 9 * 3600 - 60,
        machines_max: 32,
        details: Some(OrderDetails { diameter_mm: 20, ..OrderDetails::default() }),
        ..Order::default()
    };
    assert_eq!(first, expected);
    let hardened = Operation {
        wait_s: 172_800,
        outside_step: "heat treatment".into(),
        ..step("lathe", 1800, 1_500_000)
    };
    assert_eq!(second.route, [hardened, step("wire-edm", 900, 2_400_000)]);
}

#[test]
fn repeated_cells_other_units_and_shuffled_rows_give_the_same_orders() {
    let text = "工序,设备类型,工序名称,订单号,数量 Qty,材质,规格,单重/g,交货日期,准备工时（小时）,单件工时(秒),外协周期（天）
OP10,lathe,,A-1,\"2,400\",45#,φ20*35.5,90,2027年1月15日,0.5,7.5,-
OP30,wire-edm,切槽,A-2,8件,40Cr,80×200×80,7.9kg,2027/1/20 17:00,0.25,0:40:00,
OP10,lathe,车外圆,A-2,8,40Cr,200x80x80,7900,2027/1/20 17:00,0.5,25min,
OP20,外协,heat treatment,A-2,8,40Cr,200x80x80,7900,2027/1/20 17:00,/,/,2
制表：,,,,,,,,,,,";
    assert_eq!(orders(text), orders(LIST));
}

#[test]
fn outside_steps_first_and_in_a_row_and_a_time_per_lot() {
    let text = "po,qty,material,diameter,length,due,process,run (min/lot),wait (d)\n\
                B,5,steel,50,200,+9d,sawing at the supplier,,1\n,,,,,,mill,45,0.5\n,,,,,,热处理,,2\n,,,,,,painting,,1";
    let order = orders(text).remove(0);
    assert_eq!((order.wait_before_s, order.outside_step_before.as_str()), (86_400, "sawing at the supplier"));
    let [step] = &order.route[..] else { panic!("{order:?}") };
    assert_eq!((step.run_s_per_lot, step.run_ms_per_piece, step.wait_s), (2700, 0, 302_400));
    assert_eq!((step.outside_step.as_str(), order.mass_g), ("热处理, painting", 3925));
}

#[test]
fn all_problems_are_reported_together() {
    let text = "order,qty,material,size,due,step,process,run (min),setup,wait (h)
A,2.5,steel,1x1x1,03/04/2027,10,lathe,1,20,
B,5,steel,1x1x1,+9d,10,milll,1:30,0,
B,6,,,,10,heat treatment,,,
C,5,\u{1b}[31m,1x1x1,+9d,10,lathe,,,";
    let expected = [
        ("I1", "no unit"),
        ("B2", "whole number"),
        ("E2", "ambiguous"),
        ("G3", "did you mean mill?"),
        ("H3", "hours or minutes"),
        ("B4", "row 3 of the same order"),
        ("F4", "this step number too"),
        ("J4", "outside the pool"),
        ("C5", "'\\u{1b}[31m'"),
        ("H5", "empty"),
    ];
    assert_problems(read(text), &expected);
}

#[test]
fn a_decimal_comma_is_read_only_where_it_is_unambiguous() {
    let table = |mass: &str, run: &str| {
        format!(
            "order;qty;material;size;due;process;mass (kg);run (s)\nA;1;steel;1x1x1;+9d;mill;{mass};{run}"
        )
    };
    assert_eq!(orders(table("1,250", "7,5"))[0].mass_g, 1250);
    assert_eq!(orders(table("1,250", "7.5"))[0].mass_g, 1_250_000);
    assert_eq!(orders(table("1.250,5", "7"))[0].mass_g, 1_250_500);
    assert_problems(read(table("1,250", "7")), &[("G2", "write 1250 or 1.2500")]);
}

#[test]
fn contact_and_address_columns_become_details_and_remarks_stay_private() {
    let table = |titles: &str, phone: &str| {
        format!(
            "order,qty,material,size,due,process,run (s),{titles}\n\
             A,5,steel,1x1x1,+9d,lathe,60,采购部,{phone},渝北区 8 号,去毛刺,内部\n,,,,,mill,60,,,,,\n\
             B,5,steel,1x1x1,+9d,lathe,60,,,,,内部"
        )
    };
    let expected = OrderDetails {
        diameter_mm: 0,
        line: String::new(),
        part: String::new(),
        part_revision: String::new(),
        drawings: Vec::new(),
        contact_name: "采购部".into(),
        contact_phone: "023-5550100".into(),
        delivery_address: "渝北区 8 号".into(),
        note: "去毛刺".into(),
    };
    let english = "Contact,Phone,Delivery address,Note to plant,note";
    for titles in [english, "联系人,联系电话,收货地址,给工厂的备注,备注"] {
        let details: Vec<_> =
            orders(table(titles, "023-5550100")).into_iter().map(|order| order.details).collect();
        assert_eq!(details, [Some(expected.clone()), None], "{titles}");
    }
    assert_problems(read(table(english, "1.38E+10")), &[("I2", "all digits")]);
}

fn booking(order: &Order, status: BookingStatus) -> Booking {
    let mut order = order.clone();
    // As the coordinator returns it.
    order.route[0].class_name.clear();
    order.route[0].class = MachineClass::Lathe.into();
    Booking {
        id: "b1".into(),
        order: Some(order),
        status: status.into(),
        created_at_s: clock().now_s() + 5,
        ..Booking::default()
    }
}

#[test]
fn an_order_is_recognised_days_later_with_a_relative_date_and_without_a_reference() {
    let table = |due: &str| {
        format!(
            "qty,material,size,due,process,run (s)\n5,steel,1x1x1,{due},数控车床,60\n5,steel,1x1x1,{due},数控车床,60"
        )
    };
    let catalogue = catalogue();
    let later = Clock { now: "2027-01-09T15:00:00+08:00".parse().unwrap(), ..clock() };
    for due in ["+21d", "fri 17:00", "2027/2/1"] {
        let bookings = [booking(&orders(table(due))[0], BookingStatus::Confirmed)];
        let again =
            outcome(orders::review(&book(table(due)), &catalogue, &[], &[], &later, &Mapping::default()))
                .unwrap()
                .content;
        let booked = Booked::new(&bookings, &catalogue, &later);
        assert_eq!(booked.standing(&again[0]), Standing::Same(&bookings[0]), "{due}");
        assert!(
            matches!(booked.standing(&again[1]), Standing::New { .. }),
            "the second, equal order is not booked yet"
        );
    }
    assert_eq!(orders(table("+21d"))[1].reference, "import-383049c49e-2");
}

#[test]
fn a_changed_order_is_new_only_after_its_booking_was_cancelled() {
    let table = |quantity: u32, due: &str| {
        let text =
            format!("order,qty,material,size,due,process,run (s)\nA,{quantity},steel,1x1x1,{due},lathe,60");
        read(text).unwrap().content.remove(0)
    };
    let (catalogue, clock, first, changed) = (catalogue(), clock(), table(5, "+21d"), table(6, "+20d"));
    let live = [booking(&first.order, BookingStatus::Confirmed)];
    let standing = Booked::new(&live, &catalogue, &clock).standing(&changed);
    assert_eq!(standing, Standing::Changed(&live[0], vec!["quantity", "due date"]));

    let cancelled = [booking(&first.order, BookingStatus::Cancelled)];
    let (before, after) = (Booked::new(&[], &catalogue, &clock), Booked::new(&cancelled, &catalogue, &clock));
    assert_eq!(before.standing(&first), before.standing(&changed), "racing imports share a request id");
    assert_eq!(after.standing(&first), Standing::Same(&cancelled[0]));
    assert!(matches!(after.standing(&changed), Standing::New { .. }));
    assert_ne!(after.standing(&changed), before.standing(&changed));
}

#[test]
fn a_second_part_under_an_order_number_does_not_book_the_first_again() {
    let one = "order,part,qty,material,size,due,process,run (s)\nA,shaft,5,steel,1x1x1,+9d,lathe,60";
    let both = read(format!("{one}\n,flange,7,steel,2x2x2,+9d,mill,60")).unwrap().content;
    assert_eq!([&both[0].order.reference, &both[1].order.reference], ["A shaft", "A flange"]);
    let (bookings, catalogue, clock) =
        ([booking(&orders(one)[0], BookingStatus::Confirmed)], catalogue(), clock());
    let booked = Booked::new(&bookings, &catalogue, &clock);
    assert_eq!(booked.standing(&both[0]), Standing::Same(&bookings[0]));
    assert!(matches!(booked.standing(&both[1]), Standing::New { .. }));
}

/// How the lines in `after` stand once those in `before` are booked as b0, b1 and so on. A line is `part,line,quantity,day`.
fn reimported(before: &str, after: &str, as_stored: fn(&mut Order)) -> String {
    let table = |lines: &str| {
        let rows = lines
            .split(' ')
            .map(|line| line.rsplit_once(',').expect("a day"))
            .map(|(line, day)| format!("A,steel,1x1x1,lathe,60,{line},2027/2/{day}"));
        format!(
            "order,material,size,process,run (s),part,line,qty,due\n{}",
            rows.collect::<Vec<_>>().join("\n")
        )
    };
    let mut bookings = Vec::new();
    for mut order in orders(table(before)) {
        as_stored(&mut order);
        bookings.push(Booking {
            id: format!("b{}", bookings.len()),
            ..booking(&order, BookingStatus::Confirmed)
        });
    }
    let (catalogue, clock) = (catalogue(), clock());
    let comparison = Booked::new(&bookings, &catalogue, &clock)
        .compare(&read(table(after)).expect("a valid table").content);
    let standings = comparison.standings.iter().map(|standing| match standing {
        Standing::New { .. } => "new".to_owned(),
        Standing::Same(booking) => booking.id.clone(),
        Standing::Changed(booking, differences) => format!("{} {}", booking.id, differences.join(" ")),
    });
    standings
        .chain(comparison.missing.iter().map(|booking| format!("{} missing", booking.id)))
        .collect::<Vec<_>>()
        .join(", ")
}

#[test]
fn a_line_keeps_its_identity() {
    for (before, after, expected) in [
        ("shaft,,100,1", "cover,,100,1 shaft,,120,1", "new, b0 quantity"),
        ("shaft,,100,1", "cover,,100,1", "new, b0 missing"),
        ("shaft,,5,1 cover,,5,1", "cover,,6,1", "b1 quantity, b0 missing"),
        ("p,1,60,1 p,2,40,9", "p,2,45,9 p,1,60,1 p,3,10,20", "b1 quantity, b0, new"),
        ("p,1,60,1 p,2,40,9", "p,1,40,9", "b1, b0 missing"),
        ("p,1,60,1 p,2,40,9", "p,2,40,9 p,3,10,20", "b1, new, b0 missing"),
        ("p,1,60,1", "p,2,60,1", "new, b0 missing"),
        ("p,1,60,1", "p,2,60,9", "new, b0 missing"),
        ("00456,,60,1", "456,,60,1", "b0"),
        ("p-a,1,60,1", "p-b,1,60,1", "b0 part"),
        ("p,1,60,1 q,2,40,9", "q,1,45,12", "b1 quantity due date, b0 missing"),
        ("p,,60,1 p,,40,9", "p,,40,12 p,,60,1", "b1 due date, b0"),
    ] {
        assert_eq!(reimported(before, after, |_| {}), expected, "{after}");
    }
}

#[test]
fn lines_booked_without_a_part_and_due_at_midnight_are_recognised() {
    let released: fn(&mut Order) = |order| (order.details, order.due_s) = (None, order.due_s - 86_340);
    assert_eq!(reimported("left,,5,1", "left,,5,1 right,,5,1", released), "b0, new");
    assert_eq!(reimported("shaft,,5,1", "cover,,9,9 shaft,,6,1", released), "new, b0 quantity");
    assert_eq!(reimported("a,1,5,1 b,2,5,1", "b,2,5,1", released), "b1, b0 missing");
}

#[test]
fn round_stock_keeps_its_diameter() {
    for (titles, cells, stock) in [
        ("size", "Φ60x180", Some((60, 180))),
        ("size (cm)", "φ12x2", Some((120, 20))),
        ("diameter (mm),length (mm)", "59.5,180", Some((60, 180))),
        ("size", "60x60x180", None),
    ] {
        let table =
            format!("order,qty,material,due,process,run (s),{titles}\nA,5,steel,+9d,lathe,60,{cells}");
        assert_eq!(millpool_tables::values::round_stock(&orders(table)[0]), stock, "{cells}");
    }
}

#[test]
fn a_delivery_on_the_former_date_of_a_moved_one_gets_a_new_request_id() {
    let table = |days: &[u8]| {
        let rows: Vec<_> =
            days.iter().map(|day| format!("A,p,5,steel,1x1x1,lathe,60,2027/2/{day}")).collect();
        read(format!("order,part,qty,material,size,process,run (s),due\n{}", rows.join("\n")))
            .unwrap()
            .content
    };
    let (catalogue, clock, first) = (catalogue(), clock(), table(&[1, 9]));
    let none = Booked::new(&[], &catalogue, &clock);
    let moved = none.amended(&table(&[1, 12])[1], &booking(&first[1].order, BookingStatus::Confirmed));
    let bookings = [&first[0].order, &moved].map(|order| booking(order, BookingStatus::Confirmed));
    let standings = Booked::new(&bookings, &catalogue, &clock).compare(&table(&[1, 9, 12])).standings;
    assert!(
        matches!(standings[..], [Standing::Same(_), Standing::New { .. }, Standing::Same(_)]),
        "{standings:?}"
    );
    assert_ne!(standings[1], none.standing(&first[1]));
}
