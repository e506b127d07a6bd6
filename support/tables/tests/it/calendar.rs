//! Tests of calendar tables.

use crate::{Outcome, assert_problems, book, outcome};
use millpool_proto::v1::Calendar;
use millpool_tables::values::shifts_text;
use millpool_tables::{Mapping, calendar};

pub fn read(bytes: impl AsRef<[u8]>) -> Outcome<Calendar> {
    outcome(calendar::review(&book(bytes), &Calendar::default(), &Mapping::default()))
}

fn days(calendar: &Calendar) -> String {
    calendar
        .days
        .iter()
        .map(|day| format!("{}={}", &day.date[5..], day.works_as_weekday))
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn layouts_of_the_same_calendar() {
    for text in [
        "type,days,start,end,works as\nshift,mon-fri,8:00,12:00,\nshift,mon-fri,13:00,17:00,\n\
         holiday,,2027-02-05,2027-02-07,\nmake-up workday,,2027-02-13,,fri",
        "类型,日期,时间,按周几上班,备注\n班次,周一至周五,8:00-17:00,,\n午休,每天,12:00-13:00,,\n休息,周六、周日,,,\n\
         放假,2027年2月5日至7日,,,春节\n调休上班,2027/2/13,,周五,",
        "date,end date,shifts,works as\n,,\"mon-fri 08:00-12:00, 13:00-17:00\",\n2027-2-5 - 2027-2-6,,,\n2027.2.7,,,\n46431,,,5",
    ] {
        let calendar = read(text).unwrap().content;
        assert_eq!(shifts_text(&calendar.shifts), "mon-fri 08:00-12:00, 13:00-17:00", "{text}");
        assert_eq!(days(&calendar), "02-05=0 02-06=0 02-07=0 02-13=5", "{text}");
    }
}

#[test]
fn a_break_after_midnight_moves_the_rest_of_the_shift_to_the_next_day() {
    let calendar = read("days,hours,break\nsat-sun,20:00-06:00,0:00-0:30").unwrap().content;
    assert_eq!(shifts_text(&calendar.shifts), "sat-sun 20:00-24:00; mon,sun 00:30-06:00");
}

#[test]
fn a_list_of_holidays_keeps_the_shifts_and_earlier_dates() {
    let old = read("shifts,date\ntue-sat 8:00-17:00,\n,2027-01-01\n,2027-05-02").unwrap().content;
    let new = outcome(calendar::review(
        &book("节日,放假时间,补班日期\n劳动节,2027/5/1、5/3,2027/5/9"),
        &old,
        &Mapping::default(),
    ))
    .unwrap()
    .content;
    assert_eq!((days(&new).as_str(), &new.shifts), ("01-01=0 05-01=0 05-03=0 05-09=2", &old.shifts));
}

#[test]
fn unclear_dates_are_named() {
    let text = "date,until,type\n03/04/2027,,holiday\n2027-05-01,2027-04-01,holiday\n2027-06-01,,调休\n2027-07-01,,off\n2027-07-01,,workday";
    let expected =
        [("A2", "ambiguous"), ("B3", "on or after 2027-05-01"), ("C4", "放假 or 补班"), ("A6", "row 5 says")];
    assert_problems(read(text), &expected);
}
