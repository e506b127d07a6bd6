//! Tests of the value parsers.

use super::*;
use jiff::{Timestamp, tz::TimeZone};
use millpool_proto::v1::{MachineClass, PauseRule, Role, Shift, Size};

const DAY_S: i64 = 86_400;

fn clock() -> Clock {
    Clock {
        now: "2026-11-25T10:30:00+08:00".parse().unwrap(), // a Wednesday
        zone: TimeZone::get("Asia/Shanghai").unwrap(),
    }
}

#[test]
fn durations() {
    let good = [
        ("90s", 90),
        ("20m", 1200),
        ("20min", 1200),
        ("1h30m", 5400),
        ("1h 30m", 5400),
        ("1.5h", 5400),
        ("0.5m", 30),
        ("5d", 432_000),
        ("2w", 1_209_600),
        ("0", 0),
        ("0s", 0),
    ];
    for (text, seconds) in good {
        assert_eq!(duration_s(text), Ok(seconds), "{text}");
    }
    for text in ["", "90", "m", "-5m", "5x", "1.m", "0.3s", "5 d 3", "999999w", "1e3s", "٣s", "+5d"] {
        assert!(duration_s(text).is_err(), "{text}");
    }
}

#[test]
fn masses_sizes_and_tolerances() {
    assert_eq!(mass_g("3kg"), Ok(3000));
    assert_eq!(mass_g("0.25 kg"), Ok(250));
    assert_eq!(mass_g("800g"), Ok(800));
    assert_eq!(mass_g("1.2t"), Ok(1_200_000));
    for text in ["", "3", "kg", "-3kg", "3lb", "0.0001kg", "1.2.3kg", "99999999999999999999t"] {
        assert!(mass_g(text).is_err(), "{text}");
    }
    assert_eq!(size("60x200x120"), Ok(Size { x_mm: 60, y_mm: 200, z_mm: 120 }));
    assert_eq!(workpiece("60x200x120"), Ok(Size { x_mm: 200, y_mm: 120, z_mm: 60 }));
    assert_eq!(workpiece("200 × 120 × 60 mm"), Ok(Size { x_mm: 200, y_mm: 120, z_mm: 60 }));
    for text in ["", "200", "200x120", "200x120x60x4", "0x1x1", "axbxc", "200x120x-60", "0.5x2x3"] {
        assert!(size(text).is_err(), "{text}");
    }
    assert_eq!(tolerance_um("20"), Ok(20));
    assert_eq!(tolerance_um("20µm"), Ok(20));
    assert_eq!(tolerance_um("0.02mm"), Ok(20));
    for text in ["", "0.5um", "20nm", "x", "0.0001mm"] {
        assert!(tolerance_um(text).is_err(), "{text}");
    }
}

#[test]
fn money() {
    let good = [
        ("5000", 500_000),
        ("5,000", 500_000),
        ("1,234.56 CNY", 123_456),
        ("1,234,567.8", 123_456_780),
        ("400CNY", 40_000),
        ("¥400", 40_000),
        ("0.01", 1),
    ];
    for (text, fen) in good {
        assert_eq!(money_fen(text), Ok(fen), "{text}");
    }
    for text in ["", "CNY", "-5", "5.001", "1,23", "12,34.5", "1.2.3", "5 EUR", "1,2345", "5.", "1.200"] {
        assert!(money_fen(text).is_err(), "{text}");
    }
}

#[test]
fn times() {
    let at = |text: &str| {
        let s = When::read(text).and_then(|when| when.resolve_s(&clock())).unwrap();
        Timestamp::from_second(s).unwrap().to_zoned_datetime(clock().zone).datetime().to_string()
    };
    assert_eq!(at("now"), "2026-11-25T10:30:00");
    assert_eq!(at("+5d"), "2026-11-30T10:30:00");
    assert_eq!(at("+90m"), "2026-11-25T12:00:00");
    assert_eq!(at("2026-11-28"), "2026-11-28T00:00:00");
    assert_eq!(at("2026-11-28 17:00"), "2026-11-28T17:00:00");
    assert_eq!(at("2026-11-28T17:00"), "2026-11-28T17:00:00");
    assert_eq!(at("2026-11-28T17:00:00Z"), "2026-11-29T01:00:00");
    assert_eq!(at("2026-11-28T17:00:00+08:00"), "2026-11-28T17:00:00");
    assert_eq!(at("fri 17:00"), "2026-11-27T17:00:00");
    assert_eq!(at("Friday"), "2026-11-27T00:00:00");
    assert_eq!(at("wed 11:00"), "2026-11-25T11:00:00");
    assert_eq!(at("wed 10:00"), "2026-12-02T10:00:00");
    assert_eq!(at("tomorrow 08:00"), "2026-11-26T08:00:00");
    assert_eq!(at("today 18:30"), "2026-11-25T18:30:00");
    for text in ["", "soon", "5d", "+5", "fri 25:00", "2026-13-01", "03.04.2027", "17:00", "fri 17"] {
        assert!(When::read(text).is_err(), "{text}");
    }
}

#[test]
fn stretches() {
    let length = |text: &str| {
        Stretch::read(text)
            .and_then(|stretch| stretch.resolve_after_s(clock().now_s(), &clock()))
            .map(|(start, end)| end - start)
    };
    assert_eq!(length("tomorrow 08:00..+10h"), Ok(36_000));
    assert_eq!(length("2026-11-28 08:00..2026-11-28 18:00"), Ok(36_000));
    assert_eq!(
        length("mon 08:00..fri 17:00"),
        Ok(378_000),
        "both next week, though this one has a Friday too"
    );
    assert_eq!(length("sat 00:00..mon 00:00"), Ok(172_800));
    assert!(length("2026-11-28 08:00..2026-11-28 08:00").is_err());
    assert!(length("2026-11-28 08:00..2026-11-27 08:00").is_err());
    for text in ["2026-11-28 08:00", "sat..sun", "2026-12-24..2026-12-26", "sat..2026-12-26[Asia/Shanghai]"] {
        assert_eq!(Stretch::read(text), Err(expected::stretch()), "{text}");
    }
}

#[test]
fn a_stretch_by_weekdays_is_the_one_that_goes_on_or_else_the_next() {
    let begins = |text: &str| {
        let stretch = Stretch::read(text)?.resolve_after_s(clock().now_s(), &clock())?;
        Ok(Timestamp::from_second(stretch.0).unwrap().to_zoned_datetime(clock().zone).datetime().to_string())
    };
    for (text, start) in [
        ("wed 00:00..+20h", "2026-11-25T00:00:00"),
        ("tue 18:00..wed 12:00", "2026-11-24T18:00:00"),
        ("wed 00:00..+10h", "2026-12-02T00:00:00"),
        ("mon 00:00..sat 00:00", "2026-11-30T00:00:00"),
        ("mon 00:00..mon 00:00", "2026-11-30T00:00:00"),
        ("fri 18:00..2026-11-30 06:00", "2026-11-27T18:00:00"),
        ("wed 20:00..wed 23:00", "2026-11-25T20:00:00"),
        ("fri 20:00..sat 06:00", "2026-11-27T20:00:00"),
    ] {
        assert_eq!(begins(text), Ok(start.to_owned()), "{text}");
    }
    // Counted from a time to come, it begins after that.
    let from_s = clock().now_s() + 5 * DAY_S;
    let stretch = Stretch::read("mon 00:00..+12h").unwrap().resolve_after_s(from_s, &clock()).unwrap();
    assert_eq!(stretch.0, from_s - 10 * 3600 - 1800 + 7 * DAY_S, "the Monday after that one");
    let refused: Result<String, millpool_messages::Message> = begins("sat 20:00..sat 06:00");
    assert!(refused.is_err_and(|accepted| accepted.english().contains("next morning")));
}

#[test]
fn one_shift() {
    let weekdays = |text: &str| shift(text).unwrap().weekdays;
    let night = shift("mon-fri 18:00-06:00").unwrap();
    assert_eq!(night, Shift { weekdays: vec![1, 2, 3, 4, 5], start_minute: 1080, end_minute: 360 });
    assert_eq!(weekdays("sat,sun 00:00-24:00"), [6, 7]);
    assert_eq!(weekdays("fri-mon 00:00-24:00"), [1, 5, 6, 7]);
    assert_eq!(weekdays("daily 08:00-12:00"), [1, 2, 3, 4, 5, 6, 7]);
    assert_eq!(shift("sun 00:00-24:00").unwrap().end_minute, 1440);
    for text in [
        "",
        "mon",
        "mon 8-12",
        "xyz 08:00-12:00",
        "mon 08:00-25:00",
        "mon 24:00-25:00",
        "mon 08:60-9:00",
        "mon 4294967295:00-06:00",
    ] {
        assert!(shift(text).is_err(), "{text}");
    }
}

#[test]
fn classes_and_roles() {
    assert_eq!(class("five-axis"), Ok(MachineClass::FiveAxis));
    assert_eq!(class("5-axis"), Ok(MachineClass::FiveAxis));
    assert_eq!(class("CMM"), Ok(MachineClass::Cmm));
    assert!(class("saw").is_err());
    assert_eq!(role("operator"), Ok(Role::Operator));
    assert!(role("boss").is_err());
}

#[test]
fn chinese_units_and_full_width_characters() {
    assert_eq!(duration_s("１小时３０分钟"), Ok(5400));
    assert_eq!(duration_s("2天"), Ok(172_800));
    assert_eq!(duration_ms("7.5s"), Ok(7500));
    assert_eq!(duration_ms("0.125 min"), Ok(7500));
    assert_eq!(duration_ms_rounded("0.333333333333 min", Rounding::Nearest), Ok(20_000));
    assert_eq!(mass_g("３．９公斤"), Ok(3900));
    assert_eq!(mass_g_rounded("0.0851㎏", Rounding::Up), Ok(86));
    assert_eq!(tolerance_um("±0.01毫米"), Ok(10));
    assert_eq!(money_fen("￥１，２００．５元"), Ok(120_050));
    assert_eq!(money_fen("1.2万元"), Ok(1_200_000));
    assert_eq!([count("２０"), count("2,400件"), count("120.0")], [Ok(20), Ok(2400), Ok(120)]);
    for text in ["", "-1", "2.5", "1.000", "0,125", "10²", "20kg", "5000000000"] {
        assert!(count(text).is_err(), "{text}");
    }
    assert_eq!(list("铝合金，钢、45# ; 钢；tool steel,"), ["铝合金", "钢", "45#", "tool steel"]);
    assert_eq!(pause_rule("Between pieces"), Ok(PauseRule::BetweenPieces));
    assert_eq!(pause_rule("不可中断"), Ok(PauseRule::Never));
}

#[test]
fn round_stock_and_decimal_sizes() {
    for text in
        ["Φ50x200", "φ50×200", "Ø50*200mm", "⌀49.5 x L200", "D50x200", "200xΦ50", "Φ50x5x200", "Φ5x20cm"]
    {
        assert_eq!(workpiece(text), Ok(Size { x_mm: 200, y_mm: 50, z_mm: 50 }), "{text}");
    }
    assert_eq!(workpiece("200x120x60.5"), Ok(Size { x_mm: 200, y_mm: 120, z_mm: 61 }));
    for text in ["1200.9x450x400", "1,200×450×400", "X1200 Y450 Z400", "1200/450/400", "1.2m x 450mm x 400"]
    {
        assert_eq!(size(text), Ok(Size { x_mm: 1200, y_mm: 450, z_mm: 400 }), "{text}");
    }
    for text in ["Φ50", "1 200x300", "Φ50xΦ60", "Φ50x200x300", "1x2x3x"] {
        assert!(workpiece(text).is_err(), "{text}");
    }
}

#[test]
fn dates_as_people_write_them() {
    let day = jiff::civil::date(2027, 1, 15);
    for text in [
        "2027/1/15",
        "2027-1-15",
        "2027.1.15",
        "2027年1月15日",
        "２０２７／０１／１５",
        "20270115",
        "15.01.2027",
        "1/15/2027",
        "15-Jan-2027",
        "January 15, 2027",
        "2027年1月15日（周五）",
    ] {
        assert_eq!(date(text), Ok(day), "{text}");
        assert_eq!(When::read(text), Ok(When::Local(day.at(0, 0, 0, 0))), "{text}");
    }
    for text in ["2027/1/15 17:30", "2027年1月15日下午5点半", "1/15/2027 5:30:00 PM", "2027.1.15 17时30分"]
    {
        assert_eq!(When::read(text), Ok(When::Local(day.at(17, 30, 0, 0))), "{text}");
    }
    assert_eq!(When::read("2027/1/14 24:00"), Ok(When::Local(day.at(0, 0, 0, 0))));
    assert_eq!(When::read("周五17:00"), When::read("fri 17:00"));
    assert_eq!(When::read("21天后"), When::read("+21d"));
    let ambiguous = When::read("03/04/2027").unwrap_err();
    assert!(ambiguous.english().contains("ambiguous: write 2027-03-04 or 2027-04-03"), "{ambiguous}");
    for text in ["2027/2/30", "1月15日", "27/1/15", "2027年1月15日（周六）", "2027/1"] {
        assert!(When::read(text).is_err(), "{text}");
    }
}

#[test]
fn several_shifts() {
    let day = "mon-fri 08:00-12:00, 13:00-17:00";
    for (text, expected) in [
        (day, day),
        ("周一至周五 8:00-12:00，13:00-17:00", day),
        ("星期一～五 上午8:00—12:00、下午1:00—5:00", day),
        ("工作日：8点到12点；13点到17点", day),
        ("周一、三、五 20:00-次日4:00", "mon,wed,fri 20:00-04:00"),
        ("Mon to Fri 8am-5pm\nSat 8:00-12:00", "mon-fri 08:00-17:00; sat 08:00-12:00"),
        ("每天 0:00-24:00", "mon-sun 00:00-24:00"),
        ("7×24小时", "mon-sun 00:00-24:00"),
    ] {
        assert_eq!(shifts_text(&shifts(text).unwrap()), expected, "{text}");
        assert_eq!(shifts(expected), shifts(text));
    }
    assert!(shift(day).is_err());
    for text in ["8:00-17:00", "mon-fri 8:00-17:00 sat", "mon 8:00-次日9:00", "两班倒"] {
        assert!(shifts(text).is_err(), "{text}");
    }
}
