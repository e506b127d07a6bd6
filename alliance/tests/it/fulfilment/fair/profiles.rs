//! Draft plants, unread messages and a plant's record.

use super::*;
use millpool_alliance::fulfilment::reminders::{MarkRead, SavePlant};
use millpool_alliance::registry::Plant;

#[test]
fn a_plant_from_the_form_gets_work_once_it_is_complete() {
    let (mut shop, id) = (fair(TERMS), PlantId::trusted("new"));
    let save = |shop: &mut Shop, name, site| {
        let revision = shop.alliance.state.plants().get(&id).map_or(0, |plant| plant.revision);
        let form = SavePlant { plant: Plant { revision, ..plant("new", "a") }, site };
        shop.run(name, Command::SavePlant(form.into()))
    };
    let site = Site {
        address: "东门".into(),
        contact_name: "库房".into(),
        contact_phone: " ".into(),
        ..Site::default()
    };
    assert!(save(&mut shop, "b", site.clone()).is_err());
    save(&mut shop, "a", site.clone()).unwrap();
    shop.alliance.lend(machine("new", "new", MachineClass::Mill), &[(MONDAY, MONDAY + 9 * DAY)]);
    assert_eq!(shop.alliance.state.missing_of_site(&id), ["contact_phone", "position"]);
    assert!(shop.alliance.try_book_on(shaft(1), Terms::default(), &[("new", SOON)], 0).is_err());
    let position = Some(Position { latitude_e6: 29_800_000, longitude_e6: 106_400_000 });
    save(&mut shop, "a", Site { contact_phone: "023".into(), position, ..site.clone() }).unwrap();
    assert!(shop.alliance.state.plants().get(&id).unwrap().north_m > 20_000);
    shop.book(shaft(1), &[("new", SOON)]);
    save(&mut shop, "a", site).unwrap();
    assert!(shop.alliance.state.plant_takes_new_work(&id));
}

#[test]
fn a_message_is_unread_until_its_reader_marks_or_answers_it() {
    let mut shop = booked(std::convert::identity, &["a"]);
    let unread = |shop: &Shop| -> Vec<_> {
        shop.alliance.state.unread().values().map(|it| (it.reader.clone(), it.events.len())).collect()
    };
    shop.on_job("bo", Action::Message, "a").unwrap();
    let read = MarkRead { booking: shop.id, job: shop.job("a").id, last_event: shop.t().events_given };
    shop.on_job("bo", Action::Message, "a").unwrap();
    for (name, left) in [("bo", 2), ("op", 2), ("a", 1), ("a", 1)] {
        shop.run(name, Command::MarkRead(read.clone())).unwrap();
        assert_eq!(unread(&shop), [(account("a"), left)], "{name}");
    }
    assert!(shop.run("b", Command::MarkRead(read)).is_err());
    shop.on_job("a", Action::Message, "a").unwrap();
    assert_eq!(unread(&shop), [(account("bo"), 1)]);
}

#[test]
fn a_record_counts_only_the_plants_own_faults() {
    let mut shop = booked(std::convert::identity, &["c", "a"]);
    let record = |shop: &Shop, id| {
        let it = shop.alliance.state.plant_record(&plant(id, id));
        (it.jobs, it.jobs_on_time, it.pieces, it.pieces_rejected)
    };
    shop.make(0);
    shop.wait(8 * DAY);
    shop.answer("c", TodoKind::Send, Action::Send);
    shop.make_now("a", 1, 20);
    shop.act("bo", Action::RejectParts, shop.lot(), |act| act.pieces = 3).unwrap();
    assert_eq!(record(&shop, "a"), (1, 1, 20, 0), "the plant has not answered yet");
    shop.answer("a", TodoKind::AnswerRejection, Action::Credit);
    assert_eq!([record(&shop, "a"), record(&shop, "c")], [(1, 1, 20, 3), (1, 0, 20, 0)]);
    shop.wait(366 * DAY);
    assert_eq!(record(&shop, "a"), (0, 0, 0, 0));
}

#[test]
fn a_record_needs_ten_jobs_for_three_buyers() {
    for (buyers, is_shown) in [(&["bo", "li"][..], false), (&["bo", "li", "xu"], true)] {
        let mut shop = fair(TERMS);
        for (name, number) in buyers.iter().cycle().zip(1..=10) {
            assert!(!shop.alliance.state.plant_record(&plant("a", "a")).is_meaningful());
            let change = Change::Book {
                buyer: buyer(name).id,
                order: shaft(1).into(),
                terms: Terms::default(),
                hold_s: 0,
            };
            let layout = one_lot(20, &[("a", shop.alliance.now + HOUR)]);
            shop.run("op", Command::Arrange { change, layout }).unwrap();
            shop.id = BookingId::numbered(number);
            shop.make(0);
        }
        assert_eq!(shop.alliance.state.plant_record(&plant("a", "a")).is_meaningful(), is_shown);
    }
}
