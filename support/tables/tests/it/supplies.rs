//! The columns that say who supplies the material, and whether the parts are delivered.

use crate::{book, catalogue, clock};
use millpool_proto::v1::{Booking, BookingStatus, Handover, MaterialSupply, Order, OrderOptions, Supplies};
use millpool_tables::booked::{Booked, Standing};
use millpool_tables::orders::{self, TableOrder};
use millpool_tables::{Mapping, Review, Topic};

fn review(title: &str, value: &str, is_mapped: bool) -> Review<Vec<TableOrder>> {
    let mut mapping = Mapping::default();
    if is_mapped {
        mapping.answer(Topic::Columns, title, "material-supply");
    }
    let text = format!(
        "order,qty,material,mass,size,due,process,run (min/piece),{title}\nA,5,steel,6g,9x9x9,2027-02-01,mill,5,{value}\n"
    );
    orders::review(&book(text), &catalogue(), &[], &[], &clock(), &mapping)
}

fn line(value: &str) -> TableOrder {
    review("供料方式", value, true).content.expect("an order").remove(0)
}

#[test]
fn the_column_is_read_only_when_it_is_mapped() {
    for (value, is_supplied) in
        [("包工包料", true), ("Turnkey", true), ("来料加工", false), ("free-issue", false), ("", false)]
    {
        assert_eq!(line(value).order.supplies.unwrap_or_default().material, is_supplied, "{value}");
    }
    assert!(review("是否来料", "是", true).content.is_none(), "yes does not say who");

    let unmapped = review("供料方式", "包工包料", false);
    assert!(unmapped.notes.iter().any(|note| note.english().contains("material-supply")));
    assert_eq!(unmapped.content.unwrap()[0].order.supplies, None);
}

#[test]
fn an_amendment_changes_only_the_material_supply() {
    let (catalogue, clock) = (catalogue(), clock());
    let delivered = Supplies { delivery: true, ..Default::default() };
    let checked = OrderOptions { first_article: true, ..Default::default() };
    let options =
        Some(OrderOptions { material_supply: MaterialSupply::BuyerSends.into(), ..checked.clone() });
    let order = Some(Order { supplies: Some(delivered), options, ..line("").order });
    let bookings = [Booking { order, status: BookingStatus::Confirmed.into(), ..Default::default() }];
    let booked = Booked::new(&bookings, &catalogue, &clock);

    assert_eq!(booked.standing(&line("")), Standing::Same(&bookings[0]));
    assert_eq!(booked.standing(&line("包料")), Standing::Changed(&bookings[0], vec!["material supply"]));
    let amended = booked.amended(&line("包料"), &bookings[0]);
    assert_eq!(amended.supplies, Some(Supplies { material: true, ..delivered }));
    assert_eq!(amended.options, Some(checked));
}

#[test]
fn supplied_material_is_not_priced_by_a_default_mass() {
    let mut mapping = Mapping::default();
    mapping.answer(Topic::Columns, "供料", "material-supply");
    for (value, is_read) in [("包工包料", false), ("来料加工", true)] {
        let text = format!(
            "order,qty,material,size,due,process,run (min/piece),供料\nA,5,steel,9x9x9,2027-02-01,mill,5,{value}\n"
        );
        assert_eq!(
            orders::review(&book(text), &catalogue(), &[], &[], &clock(), &mapping).content.is_some(),
            is_read
        );
    }
}

#[test]
fn a_numbered_line_finds_the_booking_from_a_quotation() {
    let (catalogue, clock) = (catalogue(), clock());
    let text = "order,line,part,qty,material,size,due,process,run (min/piece)\nA,10,P1,12,steel,9x9x9,2027-02-01,mill,5\n";
    let table = orders::review(&book(text), &catalogue, &[], &[], &clock, &Mapping::default())
        .content
        .unwrap()
        .remove(0);
    let mut order = Order { quantity: 10, ..table.order.clone() };
    order.details.as_mut().unwrap().line = "Q20261231-001/1".into();
    let bookings =
        [Booking { order: Some(order), status: BookingStatus::Confirmed.into(), ..Default::default() }];
    assert!(matches!(Booked::new(&bookings, &catalogue, &clock).standing(&table), Standing::Changed(..)));
}

fn handed_over(value: &str) -> Review<Vec<TableOrder>> {
    let mut mapping = Mapping::default();
    mapping.answer(Topic::Columns, "交货方式", "handover");
    let text = format!(
        "order,qty,material,mass,size,due,process,run (min/piece),交货方式\nA,5,steel,6g,9x9x9,2027-02-01,mill,5,{value}\n"
    );
    orders::review(&book(text), &catalogue(), &[], &[], &clock(), &mapping)
}

#[test]
fn a_mapped_column_asks_for_delivery() {
    for (value, handover) in
        [("送货上门", Handover::Deliver), ("Pick-up", Handover::Collect), ("", Handover::Unspecified)]
    {
        let order = handed_over(value).content.unwrap().remove(0).order;

        assert_eq!(order.supplies.unwrap_or_default().delivery, handover == Handover::Deliver, "{value}");
        assert_eq!(order.options.unwrap_or_default().handover(), handover);
    }
    assert!(handed_over("随便").content.is_none());

    let unmapped = review("交货方式", "送货", false);
    assert!(unmapped.notes.iter().any(|note| note.english().contains("'handover'")));
    assert_eq!(unmapped.content.unwrap()[0].order.supplies, None);
}

#[test]
fn adding_delivery_keeps_the_other_options() {
    let catalogue = catalogue();
    let clock = clock();
    let checked = OrderOptions { first_article: true, ..Default::default() };
    let order = Some(Order { options: Some(checked.clone()), ..line("").order });
    let bookings = [Booking { order, status: BookingStatus::Confirmed.into(), ..Default::default() }];
    let booked = Booked::new(&bookings, &catalogue, &clock);
    let table = handed_over("送货").content.unwrap().remove(0);

    let amended = booked.amended(&table, &bookings[0]);

    assert_eq!(booked.standing(&table), Standing::Changed(&bookings[0], vec!["handover"]));
    assert_eq!(amended.supplies, Some(Supplies { delivery: true, ..Default::default() }));
    assert_eq!(amended.options, Some(OrderOptions { handover: Handover::Deliver.into(), ..checked }));
}

#[test]
fn collecting_replaces_a_delivery_without_a_price() {
    let catalogue = catalogue();
    let clock = clock();
    let options = Some(OrderOptions { handover: Handover::Deliver.into(), ..Default::default() });
    let order = Some(Order { options, ..line("").order });
    let bookings = [Booking { order, status: BookingStatus::Confirmed.into(), ..Default::default() }];
    let table = handed_over("自提").content.unwrap().remove(0);

    let standing = Booked::new(&bookings, &catalogue, &clock).standing(&table);

    assert_eq!(standing, Standing::Changed(&bookings[0], vec!["handover"]));
}
