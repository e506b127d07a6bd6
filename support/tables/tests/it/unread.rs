//! Columns and sheets that would give a wrong result if they were ignored, and those that would not.

use crate::mapping::{HEAD, ROW, accepted, check, formatted, mapping, review, summary};
use crate::{book, catalogue};
use millpool_proto::v1::Calendar;
use millpool_tables::machines::{self, Plant};
use millpool_tables::values::shifts_text;
use millpool_tables::write::Language;
use millpool_tables::{Mapping, Workbook, calendar};
use rust_xlsxwriter::Format;

fn table(titles: &str, rows: &str) -> Workbook {
    book(format!("{HEAD},{titles}\n{}", rows.replace('@', ROW).replace('&', "B,10,steel,9x9x9,+9d")))
}

#[test]
fn columns_are_judged_by_title_and_values() {
    for (titles, rows, questions, expected) in [
        (",装夹数量", "@,mill,45,5", "装夹数量", "A x100 mill:900"),
        (",外协厂商", "@,mill,5,\n&,mill,5,自制", "", "A x100 mill:500; B x10 mill:50"),
        (",Material Lead Days", "@,mill,5,7", "Material Lead Days", "A x100 mill:500"),
        (",Cavities", "@,mill,4,4", "Cavities", "A x100 mill:100"),
        (",完工数", "@,mill,5,80\n&,mill,5,10", "完工数", "A x20 mill:100"),
        (",QtyCompleted", "@,mill,5,0", "", "A x100 mill:500"),
        (",结转数", "@,mill,5,30", "结转数", "A x100 mill:500"),
        (",一夹", "@,mill,5,6", "一夹", "A x100 mill:500"),
        (",抽检数量,打印次数,图纸份数,合格证份数,附件数", "@,mill,5,5,2,2,2,3", "", "A x100 mill:500"),
        (
            ",Sample qty,Invoiced qty,Min order qty,Qty per carton",
            "@,mill,5,5,20,10,20",
            "",
            "A x100 mill:500",
        ),
        (",release,齐套日", "@,mill,5,2027/1/6,2027/1/8", "齐套日", "A x100 mill:500"),
        (",release,齐套日", "@,mill,5,2027/1/6,2027/1/5", "", "A x100 mill:500"),
        (",Scrap %", "@,mill,5,8", "Scrap %", "A x100 mill:500"),
        (",齐套日", "@,mill,5,2027/1/8", "齐套日", "A x100 mill:500"),
        (",甲", "@,mill,5,\n&,mill,5,A", "甲", "A x100 mill:500; B x10 mill:50"),
        (",甲", "@,mill,5,2\n@,lathe,1,1", "甲", "A x100 lathe:100 mill:500"),
        (",可选设备", "@,lathe,5,L1\n,,,,,lathe,6,L2", "alternative-rows", "A x100 lathe:500"),
        (",process,run (min)", "@,lathe,5,mill,3\n&,mill,1", "", "A x100 lathe:500 mill:300; B x10 mill:10"),
        (
            ",工序2,工时2(秒),工序3,工时3(秒)",
            "@,lathe,5,mill,30,lathe,6",
            "",
            "A x100 lathe:500 mill:50 lathe:10",
        ),
        ("", "@,mill,5\nB,0,steel,9x9x9,+9d,mill,5", "", "A x100 mill:500"),
        (
            ",单价,下单日期,备注,客户编号,库存数量,序号",
            "@,mill,5,12,2027/1/2,未取消,77,30,1",
            "",
            "A x100 mill:500",
        ),
    ] {
        println!("{titles}");
        check(&table(&format!("process,run (min){titles}"), rows), questions, expected);
    }
    check(
        &table("process,每节拍产出数量,每节拍时间(min)", "@,mill,5,45"),
        "每节拍产出数量; 每节拍时间(min)",
        "A x100 mill:900",
    );
    let erp = book(format!(
        "order,Qty To Manufacture,material,size,due,process,run (min),Batch Size (Operations)\n{ROW},mill,5,1"
    ));
    check(&erp, "Qty To Manufacture; Batch Size (Operations)", "A x100 mill:500");
}

#[test]
fn a_number_format_gives_the_unit() {
    for (code, minutes) in [("0\"秒\"", 75), ("0.0\\ \\s", 75), ("0\"分钟/批\"", 45), ("0.00_ ", 4500)] {
        let file = formatted(|sheet| sheet.write_with_format(1, 6, 45, &Format::new().set_num_format(code)));
        check(&file, "", &format!("A x100 lathe:{minutes} mill:200; B x1 mill:1"));
    }
}

#[test]
fn similar_texts_share_a_question_and_exact_answers_still_count() {
    let rows: Vec<_> = (71..=100).map(|n| format!("D{n},100,steel,9x9x9,+9d,mill,1,入库 {n}/100")).collect();
    let file = table("process,run (min),进度", &rows.join("\n"));
    let (asked, orders) = accepted(|mapping| review(&file, mapping));
    assert_eq!((asked.as_str(), orders.len()), ("进度: *入库* (take); 进度: *入库* (skip)", 29));
    let written = mapping(&review(&file, &Mapping::default()).mapping_json());
    let exact = written.with(&mapping("[statuses]\n'进度: 入库 71/100' = 'skip'"));
    assert_eq!(review(&file, &exact).content.unwrap().len(), 28);
}

#[test]
fn a_list_of_materials_is_not_ordered() {
    let orders = format!("{HEAD},part,process,run (min)\n{ROW},P-1,mill,5");
    let files = [
        ("a.csv", orders.as_bytes()),
        ("b.csv", "订单号,物料编码,需求数量,需求日期\nA,B-1,100,+5d".as_bytes()),
    ];
    check(&Workbook::read_all(&files).unwrap(), "(订单号, 物料编码, 需求数量)", "A x100 mill:500");
}

#[test]
fn a_layout_is_confirmed_once_and_a_new_column_again() {
    let unconfirmed = |file: &Workbook, saved: &Mapping| -> Vec<String> {
        let review = review(file, &saved.clone().confirming_layout(true));
        assert_eq!(review.content.is_none(), review.decisions.iter().any(|it| it.unconfirmed));
        review.decisions.into_iter().filter(|it| it.unconfirmed).map(|it| it.subject).collect()
    };
    let (file, none) =
        (table("process,run (min),colour,empty,price", "@,mill,5,red,,12"), Mapping::default());
    assert_eq!(unconfirmed(&file, &none), ["price", "colour"]);
    let saved = review(&file, &mapping(&review(&file, &none).mapping_json()).confirming_layout(true))
        .mapping_to_save(&none)
        .unwrap();
    assert!(unconfirmed(&file, &saved).is_empty());
    assert_eq!(
        unconfirmed(&table("process,run (min),empty,,price", "@,mill,5,7,8,12"), &saved),
        ["empty", "#9"]
    );
}

#[test]
fn guesses_are_marked() {
    let written =
        review(&table("process,run,装夹数量", "@,mill,45,5"), &Mapping::default()).mapping_toml(&catalogue());
    let guesses: Vec<_> =
        written.lines().filter(|line| line.contains("# GUESS")).map(|line| &line[..5]).collect();
    assert_eq!(guesses, ["\"run\""]);
}

#[test]
fn faulty_orders_are_left_out_only_on_request() {
    let file = table("process,run (min)", "@,lathe,5\n,,,,,mill,soon\n&,mill,1");
    assert!(review(&file, &Mapping::default()).content.is_none());
    let read = review(&file, &Mapping::default().skipping_errors(true));
    assert_eq!(summary(&read.content.unwrap()), "B x10 mill:10");
    let again = review(&book(read.faulty.workbook(Language::Chinese).unwrap()), &Mapping::default());
    assert_eq!(
        again.problems.iter().map(|found| (found.row, &*found.column)).collect::<Vec<_>>(),
        [(3, "G")]
    );
}

#[test]
fn negations_and_names_in_a_calendar() {
    for (titles, cells, weekday, name) in [
        ("status", "Not working", 0, ""),
        ("status", "not a workday", 0, ""),
        ("status", "Not a holiday", 1, ""),
        ("类型", "无需上班", 0, ""),
        ("类型", "非节假日", 1, ""),
        ("Non-working", "yes", 0, ""),
        ("Notes,名称", "gate B,春节", 0, "春节"),
        ("备注,法定假日", "值守,春节", 0, "春节"),
    ] {
        let (_, read) = accepted(|mapping| {
            calendar::review(
                &book(format!("date,{titles}\n2027-02-06,{cells}")),
                &Calendar::default(),
                mapping,
            )
        });
        assert_eq!((read.days[0].works_as_weekday, read.days[0].name.as_str()), (weekday, name), "{cells}");
    }
    let shifts =
        crate::calendar::read("班次名称,星期,工作开始时间,工作结束时间\n早班,周一,7:30:00,15:30:00").unwrap();
    assert_eq!(shifts_text(&shifts.content.shifts), "mon 07:30-15:30");
}

#[test]
fn a_machine_has_the_axes_in_its_name() {
    let file = book(
        "id,name,class,envelope,rate,status\na,,四轴加工中心,9x9x9,9\nb,4-axis,mill,9x9x9,9\nc,,mill,9x9x9,9,not in use",
    );
    let plant = Plant { id: "hall", machines: &[], offers: &[], catalogue: &catalogue() };
    let (_, rows) = accepted(|mapping| machines::review(&file, plant, &[], mapping));
    assert_eq!(rows.into_iter().map(|row| row.imported.machine.unwrap().axes).collect::<Vec<_>>(), [4, 4]);
}

#[test]
fn a_step_with_a_vendor_books_no_machine_and_material_is_no_wait() {
    let file = table("process,run (min),外协厂商,Material Lead Days", "@,lathe,5,,7\n@,mill,3,城东厂,7");
    let suggested = review(&file, &Mapping::default()).mapping_json();

    let orders = review(&file, &mapping(&suggested)).content.unwrap();

    let waits_s: Vec<_> = orders[0].order.route.iter().map(|step| step.wait_s).collect();
    assert_eq!(waits_s, [100 * 3 * 60]);
}
