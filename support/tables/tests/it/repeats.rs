//! Repeat orders from the part library.

use crate::{book, catalogue, clock};
use millpool_proto::v1::{
    Booking, BookingStatus, Drawing, LibraryPart, Operation, Order, OrderDetails, Size,
};
use millpool_tables::booked::{Booked, Standing};
use millpool_tables::orders::{self, TableOrder};
use millpool_tables::{Mapping, Review};

fn part(number: &str, revision: &str, is_latest: bool, run_s_per_piece: u32) -> LibraryPart {
    let drawings = vec![Drawing { name: format!("{revision}.pdf"), ..Default::default() }];
    let order = Order {
        material: "steel".into(),
        size: Some(Size { x_mm: 200, y_mm: 50, z_mm: 50 }),
        mass_g: 3100,
        route: vec![Operation { class_name: "lathe".into(), run_s_per_piece, ..Default::default() }],
        details: Some(OrderDetails {
            part: number.into(),
            part_revision: revision.into(),
            drawings,
            diameter_mm: 50,
            ..Default::default()
        }),
        ..Default::default()
    };
    LibraryPart {
        number: number.into(),
        revision: revision.into(),
        is_latest,
        order: Some(order),
        ..Default::default()
    }
}

fn library() -> [LibraryPart; 3] {
    [part("ZX-1", "A", false, 60), part("ZX-1", "B", true, 90), part("00420", "", true, 30)]
}

fn review(text: &str, parts: &[LibraryPart]) -> Review<Vec<TableOrder>> {
    orders::review(&book(text), &catalogue(), &[], parts, &clock(), &Mapping::default())
}

#[test]
fn number_quantity_and_date_make_an_order() {
    let text = "图号,版本,数量,交期\nｚｘ－1,,10,2027/2/1\nZX-1,a,20,2027/2/1\n420,,30,2027/2/2\n";
    let read = review(text, &library()).content.unwrap();
    let totals: Vec<_> = read.iter().map(|line| line.steps()[0].total_s).collect();
    assert_eq!(totals, [900, 1200, 900]);
    let Order { reference, due_s, .. } = read[0].order.clone();
    let known = library()[1].order.clone().unwrap();
    assert_eq!(read[0].order, Order { reference, due_s, quantity: 10, machines_max: 32, ..known });
}

#[test]
fn an_unknown_part_or_revision_is_named() {
    for (row, name) in [("ZX-2,", "ZX-2"), ("ZX-1,C", "ZX-1 C")] {
        let read = review(&format!("part,rev,qty,due\n{row},5,+9d\n"), &library());
        let open: Vec<_> = read
            .decisions
            .iter()
            .filter(|decision| decision.is_open())
            .map(|decision| decision.subject.clone())
            .collect();
        assert_eq!(open, [format!("no-routing: {name}")]);
        assert!(read.content.is_none());
    }
}

#[test]
fn a_changed_library_neither_books_again_nor_amends_the_route() {
    let (catalogue, clock) = (catalogue(), clock());
    let line = |text: &str, parts: &[LibraryPart]| review(text, parts).content.unwrap().remove(0);
    let newer = [part("ZX-1", "C", true, 500)];
    for text in ["part,qty,due\nZX-1,5,2027-02-01\n", "order,part,qty,due\nP,ZX-1,5,2027-02-01\n"] {
        let order = line(text, &library()).order;
        let bookings = [Booking {
            order: Some(order.clone()),
            status: BookingStatus::Confirmed.into(),
            ..Default::default()
        }];
        let booked = Booked::new(&bookings, &catalogue, &clock);
        assert!(matches!(booked.standing(&line(text, &newer)), Standing::Same(_)));
        let amended = booked.amended(&line(&text.replace(",5,", ",6,"), &newer), &bookings[0]);
        assert_eq!((amended.quantity, amended.route, amended.details), (6, order.route, order.details));
    }
}
