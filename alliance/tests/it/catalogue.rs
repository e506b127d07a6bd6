//! The catalogue's names, and edits to it.

use crate::scenes::build::*;
use millpool_alliance::catalogue::*;
use millpool_alliance::command::Command;
use millpool_alliance::format::Format;
use millpool_alliance::order::Order;
use millpool_alliance::registry::{Machine, MachineClass};
use millpool_alliance::state::State;
use millpool_alliance::{Reason, eligibility};
use std::sync::Arc;

fn ids(name: &str) -> String {
    Catalogue::standard().material_ids(name).join(" ")
}

fn item(id: &str, aliases: &[&str], group: &str) -> Item {
    Item { id: id.into(), aliases: aliases.iter().map(|&alias| alias.into()).collect(), group: group.into() }
}

fn edited(section: &Section, edit: impl FnOnce(&mut Vec<Item>)) -> Section {
    let mut items = section.items().to_vec();
    edit(&mut items);
    items.into()
}

fn with_materials(state: &State, edit: impl FnOnce(&mut Vec<Item>)) -> Command {
    let known = state.catalogue();
    put(Catalogue { materials: edited(&known.materials, edit), ..known.clone() })
}

fn with_classes(state: &State, edit: impl FnOnce(&mut Vec<Item>)) -> Command {
    let known = state.catalogue();
    put(Catalogue { classes: edited(&known.classes, edit), ..known.clone() })
}

fn put(catalogue: Catalogue) -> Command {
    Command::PutCatalogue { expected_revision: catalogue.revision, catalogue: Arc::new(catalogue) }
}

fn mill_for(materials: &[&str]) -> Machine {
    Machine { materials: names(materials), ..machine("m1", "ya-1", MachineClass::Mill) }
}

fn order_of(state: &State, material: &str) -> Order {
    let route = vec![operation(MachineClass::Mill, "a", 60)];
    Order { material: material.into(), material_ids: state.material_ids(material), ..order(route) }
}

#[test]
fn the_default_set_is_valid_and_frozen() {
    assert_eq!(Catalogue::standard().check(), Ok(()));
    let fnv = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    let hash =
        include_str!("../../src/capacity/catalogue/default-16.txt").bytes().fold(0xcbf2_9ce4_8422_2325, fnv);
    assert_eq!(
        hash, 0x2856_8b8f_fc1a_77f3,
        "format 16 logs replay with this set; a different one needs a new format"
    );
}

#[test]
fn materials_resolve_whatever_their_spelling() {
    let cases: [(&str, &[&str]); 13] = [
        (
            "aluminium",
            &["Aluminium", "ALUMINUM", "铝合金", "铝", "Ａｌ", "铝板", "aluminium alloy", "铝合金棒料"],
        ),
        (
            "6061 aluminium",
            &[
                "6061",
                "6061-T6",
                "６０６１－Ｔ６",
                "AL6061",
                "Al 6061 T651",
                "6061铝合金",
                "铝合金6061-T6",
                "A6061",
            ],
        ),
        ("6061 aluminium", &["EN AW-6061", "6061-O", "6061-T6 aluminum", "Aluminium (6061)", "6061铝板"]),
        ("7075 aluminium", &["7075-T651", "7075–T7351"]),
        ("5052 aluminium", &["5052-H32"]),
        (
            "45 carbon-steel steel",
            &["45", "45#", "45＃", "45钢", "45号钢", "45#钢", "AISI 1045", "S45C", "45钢（调质）"],
        ),
        ("Q235 carbon-steel steel", &["Q235B", "q235-a", "Q235钢板", "A3钢", "SS400"]),
        ("40Cr alloy-steel steel", &["40Cr", "40CR", "40Cr圆钢", "40Cr steel"]),
        (
            "304 stainless-steel",
            &["SUS304", "SS304", "304L", "304不锈钢", "不锈钢 304", "304钢", "SUS304(06Cr19Ni10)"],
        ),
        ("stainless-steel", &["stainless steel", "Stainless", "不锈钢", "不锈钢板"]),
        ("H62 brass copper", &["H62", "黄铜H62", "H62铜"]),
        ("TC4 titanium", &["Ti-6Al-4V", "钛合金TC4"]),
        ("carbide", &["钨钢"]),
    ];
    for (expected, spellings) in cases {
        for spelling in spellings {
            assert_eq!(ids(spelling), expected, "{spelling}");
        }
    }
}

#[test]
fn contradictory_or_unlisted_names_are_not_guessed() {
    for name in ["2020", "4550", "60611", "45铝", "铝45", "PPO", "APC", "钢铝", "不锈钢45", "wood", "#"]
    {
        assert_eq!(Catalogue::standard().material(name), None, "{name}");
    }
    assert_eq!(ids("Ｏak Wood"), "oakwood");
    assert_eq!(ids(&"x".repeat(1 << 20)), "");
}

#[test]
fn classes_resolve_or_get_suggestions() {
    let class = |name| Catalogue::standard().class("class", name);
    for (name, id) in [
        ("数控车床", "lathe"),
        ("Turning", "lathe"),
        ("加工中心", "mill"),
        ("铣", "mill"),
        ("五轴加工中心", "five-axis"),
        ("5 Axis", "five-axis"),
        ("磨床", "grinder"),
        ("三坐标", "cmm"),
        ("ＥＤＭ", "edm"),
        ("线切割", "wire-edm"),
        ("Test Bench", "test-bench"),
    ] {
        assert_eq!(class(name).map(MachineClass::name), Ok(id), "{name}");
    }
    assert_eq!(class("LATHE"), Ok(MachineClass::Lathe));
    assert!(class("lahte").unwrap_err().accepted.contains("did you mean \"lathe\"?"));
    assert!(class("热处理").unwrap_err().accepted.contains("heat-treatment is an outside step"));
}

#[test]
fn a_group_takes_its_grades_and_nothing_else() {
    for (listed, material, is_taken) in [
        ("铝合金", "6061-T6", true),
        ("钢", "40Cr", true),
        ("碳钢", "45#", true),
        ("碳钢", "40Cr", false),
        ("steel", "SUS304", false),
        ("不锈钢", "45#", false),
        ("6061", "AL6061-T6", true),
        ("6061", "7075", false),
        ("6061", "aluminium", false),
        ("Oak", "oak", true),
        ("oak", "ash", false),
    ] {
        let mut alliance = Alliance::with(vec![mill_for(&[listed])]);
        let booked = alliance.try_book(order_of(&alliance.state, material), &[("m1", EIGHT)]);
        assert_eq!(booked.is_ok(), is_taken, "{listed} and {material}");
    }
}

#[test]
fn misspelt_names_get_suggestions_in_obstacles() {
    let alliance = Alliance::with(vec![mill_for(&["steel", "walnut"])]);
    let suggested = |order: &Order| alliance.state.obstacles(order, 0).remove(0).suggestions;
    let of = |material| suggested(&order_of(&alliance.state, material));
    assert_eq!(of("aluminim")[0], "aluminium");
    assert_eq!(of("wallnut"), ["walnut"]);
    assert!(of("6101铝合金").contains(&"铝合金".to_owned()));
    assert_eq!(of("titanium"), [""; 0], "it is spelt correctly, and nobody cuts it");
    assert_eq!(suggested(&order(vec![operation(MachineClass::Mill, "A", 60)])), ["a"]);
}

#[test]
fn an_edit_applies_to_registered_machines_and_survives_a_snapshot() {
    let mut alliance = Alliance::with(vec![mill_for(&["木材"])]);
    let (revision, hash) = (alliance.station("m1").machine.revision, alliance.state.hash());
    let add = with_materials(&alliance.state, |items| {
        items.extend([item("wood", &["木材"], ""), item("oak", &["橡木"], "wood")]);
    });
    alliance.ok(operator(), add.clone());
    assert_eq!(alliance.station("m1").machine.revision, revision);
    assert_ne!(alliance.state.hash(), hash);
    alliance.book(order_of(&alliance.state, "橡木"), &[("m1", EIGHT)]);
    assert_eq!(alliance.refused(operator(), add).reason, Reason::RevisionMismatch);
    let copy = State::from_image(alliance.state.image());
    assert_eq!((copy.hash(), copy.catalogue()), (alliance.state.hash(), alliance.state.catalogue()));
}

#[test]
fn an_edit_cannot_invalidate_a_machine_or_booked_work() {
    let edm = machine("e1", "ya-1", MachineClass::of_id("edm"));
    let mut alliance = Alliance::with(vec![mill_for(&["铝合金"]), edm]);
    let booking = alliance.book(order_of(&alliance.state, "6061-T6"), &[("m1", EIGHT)]);
    let drop_alias = |items: &mut Vec<Item>| items[0].aliases.retain(|alias| !alias.starts_with('铝'));
    let repoint = with_materials(&alliance.state, |items| {
        drop_alias(items);
        items.push(item("铝合金", &[], ""));
    });
    for (command, why) in [
        (
            with_classes(&alliance.state, |items| items.retain(|item| item.id != "edm")),
            "e1 has the class edm",
        ),
        (with_materials(&alliance.state, drop_alias), "m1 lists the material 铝合金"),
        (repoint.clone(), "m1 would no longer take 6061-T6 for b000001"),
    ] {
        let refusal = alliance.refused(operator(), command);
        assert!(
            refusal.reason == Reason::WouldDisturb && refusal.message.english().contains(why),
            "{refusal}"
        );
        assert_eq!(alliance.state.catalogue().revision, 0);
        assert_eq!(alliance.station("m1").machine.material_ids, names(&["aluminium"]));
    }
    alliance.ok(operator(), Command::Cancel { booking, reason: String::new() });
    alliance.ok(operator(), repoint);
}

#[test]
fn an_ambiguous_or_incomplete_catalogue_is_refused() {
    let mut alliance = Alliance::empty();
    let material = |new: &[Item]| with_materials(&alliance.state, |items| items.extend_from_slice(new));
    let cases = [
        (material(&[item("alloy-x", &["ＡＬ"], "")]), "already stands for aluminium"),
        (material(&[item("x1", &[], "stel")]), "did you mean \"steel\""),
        (material(&[item("x1", &[], "x2"), item("x2", &[], "x1")]), "no cycle"),
        (material(&[item("--", &[], "")]), "a letter or a digit"),
        (material(&vec![item("x", &[], ""); ITEMS_MAX]), "0 to 2000"),
        (with_classes(&alliance.state, |items| items.push(item("热处理", &[], ""))), "used once"),
        (with_classes(&alliance.state, |items| items.retain(|item| item.id != "cmm")), "built in"),
    ];
    for (command, accepted) in cases {
        let refusal = alliance.refused(operator(), command);
        assert!(refusal.accepted.contains(accepted), "{refusal}");
    }
}

#[test]
fn format_15_matches_exact_text_until_the_format_rises_or_the_state_is_restored() {
    let mut alliance = Alliance::empty();
    alliance.state = State::default();
    alliance.ok(operator(), Command::RaiseFormat { to: Format::V15 });
    alliance.ok(operator(), Command::PutMember { member: member("ya"), expected_revision: 0 });
    alliance.plant(plant("ya-1", "ya"));
    alliance.lend(mill_for(&["aluminium"]), &[(EIGHT, EIGHT + DAY)]);
    let takes = |state: &State, material| {
        let order = order_of(state, material);
        state.stations().values().any(|s| eligibility::eligible(&order, &order.route[0], &s.machine))
    };
    assert!(takes(&alliance.state, "aluminium") && !takes(&alliance.state, "6061"));
    let machine = machine("e1", "ya-1", MachineClass::of_id("edm"));
    let with_ids = Order { material_ids: vec!["aluminium".into()], ..order_of(&alliance.state, "aluminium") };
    for command in [
        Command::PutMachine { machine, expected_revision: 0 },
        put(Catalogue::standard().clone()),
        book(with_ids, terms(millpool_alliance::order::Objective::Fastest), &[("m1", EIGHT)], 0),
    ] {
        assert!(alliance.refused(operator(), command).message.english().contains("storage format 16"));
    }
    assert!(takes(&alliance.state.clone().restored("old", MONDAY, "test"), "6061"));
    alliance.ok(operator(), Command::RaiseFormat { to: Format::V16 });
    assert!(takes(&alliance.state, "6061"));
}
