//! Tests of what is understood, what is asked, and the answers.

use crate::{assert_problems, book, catalogue, clock, outcome};
use millpool_proto::v1::Calendar;
use millpool_tables::machines::{self, Plant};
use millpool_tables::orders::{self, TableOrder};
use millpool_tables::values::{shifts, shifts_text};
use millpool_tables::write::Language;
use millpool_tables::{Mapping, Review, Workbook, calendar};
use rust_xlsxwriter::{Format, Worksheet};

pub const HEAD: &str = "order,qty,material,size,due";
pub const ROW: &str = "A,100,steel,9x9x9,+9d";

pub fn mapping(text: &str) -> Mapping {
    Mapping::read(text.as_bytes()).expect("a mapping")
}

pub fn review(book: &Workbook, mapping: &Mapping) -> Review<Vec<TableOrder>> {
    orders::review(book, &catalogue(), &[], &[], &clock(), mapping)
}

/// The open questions' subjects, and the content after one round in which the written suggestions are accepted.
#[track_caller]
pub fn accepted<T>(read: impl Fn(&Mapping) -> Review<T>) -> (String, T) {
    let first = read(&Mapping::default());
    let asked: Vec<_> = first
        .decisions
        .iter()
        .filter(|decision| decision.is_open())
        .map(|decision| decision.subject.as_str())
        .collect();
    assert_eq!(asked.is_empty(), first.content.is_some(), "{:#?}", first.problems);
    let file = first.mapping_toml(&catalogue());
    assert_eq!(file.matches("UNCERTAIN").count(), asked.len());
    assert!(file.contains("\nversion = 1\n") && first.mapping_json().contains("\"version\": 1"));
    assert_eq!(mapping(&file), mapping(&first.mapping_json()));
    for decision in &first.decisions {
        let choices = decision.choices(&catalogue(), Language::Chinese);
        assert!(choices.iter().all(|choice| !choice.label.is_ascii()), "{choices:?}");
    }
    let saved = read(&mapping(&file)).mapping_to_save(&Mapping::default());
    assert_eq!(saved.is_none(), asked.is_empty());
    let next = read(&mapping(&saved.unwrap_or_default().to_json()));
    (asked.join("; "), next.content.unwrap_or_else(|| panic!("{:#?}", next.problems)))
}

/// Each order's reference and quantity, and each step's class and minutes.
pub fn summary(orders: &[TableOrder]) -> String {
    let one = |order: &TableOrder| {
        let steps = order
            .steps()
            .iter()
            .map(|step| format!(" {}:{}", step.class_id, (step.total_s + u64::from(step.wait_s)) / 60));
        format!("{} x{}{}", order.order.reference, order.order.quantity, steps.collect::<String>())
    };
    orders.iter().map(one).collect::<Vec<_>>().join("; ")
}

#[track_caller]
pub fn check(book: &Workbook, questions: &str, expected: &str) {
    let (asked, orders) = accepted(|mapping| review(book, mapping));
    assert_eq!((asked.as_str(), summary(&orders).as_str()), (questions, expected));
}

#[test]
fn times_are_understood_or_asked_about() {
    for (titles, cells, questions, minutes) in [
        ("工时定额(分钟/百件)", "50", "", 50),
        ("run (h/1000 pcs)", "10", "", 60),
        ("run (pcs/h)", "20", "", 300),
        ("run/piece (min)", "2", "", 200),
        ("run (min)", "40min/批", "", 40),
        ("Run time (total min)", "120", "", 120),
        ("run (min),run time (total min),总工时(小时),实际工时(分钟)", "3,300,5,4", "", 300),
        ("装夹时间(分钟/件),加工时间(分钟/件)", "2,6", "", 800),
        ("工时,\n,,,,,,准备,单件\n,,,,,,分钟,秒", "30,45", "", 105),
        ("工时定额(分钟),\n,,,,,,准终,单件", "45,3", "", 345),
        ("run (min)\n,,,,,,min", "3", "", 300),
        ("setup,unit,run,unit", "1,h,30,s", "", 110),
        ("setup (min),run (min)", "20,0", "", 20),
        ("batch size,batch time (min)", "30,40", "batch size", 160),
        ("基本数量,工时(分钟)", "10,5", "基本数量", 50),
        ("工时(分钟/模)", "3", "工时(分钟/模)", 300),
        ("百件工时(分钟)", "50", "百件工时(分钟)", 50),
        ("每小时产量", "20", "每小时产量", 300),
        ("run (min),变更后交期,下单日期", "3,+20d,2027/1/1", "变更后交期", 300),
        ("准备时间(分钟/次),单件工时(分)", "20,2", "", 220),
        ("工时(秒),\n,,,,,,单件,单件", "60,90", "单件 (s); 单件 (s) #2", 100),
        ("工时,工时单位", "30,秒", "", 50),
        ("run", "3", "run", 300),
        ("run (min)", "1:30", "clock-times: run (min)", 150),
        ("单件工时(分钟),辅助时间(秒)", "3,30", "辅助时间(秒)", 350),
        ("单件工时(分钟),标准工时(分钟)", "3,4", "单件工时(分钟); 标准工时(分钟)", 300),
    ] {
        println!("{titles}");
        check(
            &book(format!("{HEAD},process,{titles}\n{ROW},mill,{cells}")),
            questions,
            &format!("A x100 mill:{minutes}"),
        );
    }
}

#[test]
fn steps_statuses_and_lines() {
    for (titles, rows, questions, expected) in [
        ("", "@,粗车外圆,5\n,,,,,热处理,0.6", "", "A x100 lathe:500 :60"),
        (
            "",
            "@,Mill Rework,5\n,,,,,Fix,1\nB,1,steel,1x1x1,+9d,Fix,1",
            "Mill Rework; Fix; no-machining",
            "A x100 mill:500 :100",
        ),
        (",工作中心,wait (d)", "@,lathe,5\n,,,,,mill,4,外协,1", "", "A x100 lathe:500 :1440"),
        (",是否外协", "@,lathe,5,否\n,,,,,mill,4,是", "是否外协", "A x100 lathe:500 :400"),
        (",setup (min),wait (h)", "@,lathe,5\n,,,,,mill,,30,2", "no-run-time: mill", "A x100 lathe:500 :150"),
        (",工序编号,工序顺序", "@,lathe,5,310,1\n,,,,,mill,3,120,2", "", "A x100 lathe:500 mill:300"),
        (",单据状态", "@,lathe,5,已取消\n,,,,,mill,3\nB,1,steel,1x1x1,+9d,mill,1,已确认", "", "B x1 mill:1"),
        (",备注", "@,lathe,5,客户要求暂停", "备注: 客户要求暂停", ""),
        (",status,材料状态", "@,lathe,5,Z7,调质", "status: Z7", "A x100 lathe:500"),
        (
            ",规格型号",
            "@,mill,5,L\n@,mill,6,R",
            "line-numbers: 规格型号",
            "A #L x100 mill:500; A #R x100 mill:600",
        ),
        (",工艺版本", "@,mill,5,A\n@,mill,4,B", "route-versions: 工艺版本", "A x100 mill:400"),
        (",批次", "@,mill,5,a\n@,mill,5,b", "", "A #a x100 mill:500; A #b x100 mill:500"),
        ("", "@,mill,5\n@,mill,5", "repeated-route", "A x100 mill:500 mill:500"),
        (",是否替代工序", "@,mill,5,否\n@,lathe,4,是", "是否替代工序: 是", "A x100 mill:500"),
        (",设备名称", "@,mill,5,数控车床\n同上,,,,,mill,1,同上", "", "A x100 lathe:500 lathe:100"),
        (",备注,欠数", "@,mill,5,图纸已完成会签,40", "欠数; 备注: 图纸已完成会签", "A x100 mill:500"),
        (",工时单位", "@,mill,5,秒", "run (min) / 秒", "A x100 mill:500"),
        ("", "@,mill,5\n注：工时为每10件", "run (min) / 注:工时为每10件", "A x100 mill:50"),
        (",产品编号", "@,mill,5,L\n@,mill,6,R", "", "A L x100 mill:500; A R x100 mill:600"),
        (
            ",part,line",
            "@,mill,5,P,1\nA,40,steel,9x9x9,+20d,mill,5,P,2",
            "",
            "A P #1 x100 mill:500; A P #2 x40 mill:200",
        ),
        (",part,行号", "@,lathe,5,P,1\n@,mill,3,P,2", "", "A x100 lathe:500 mill:300"),
        (
            "",
            "@,mill,5\nA,40,steel,9x9x9,2027/2/1,mill,5",
            "",
            "A #+9d x100 mill:500; A #2027-02-01 x40 mill:200",
        ),
    ] {
        println!("{rows}");
        check(
            &book(format!("{HEAD},process,run (min){titles}\n{}", rows.replace('@', ROW))),
            questions,
            expected,
        );
    }
}

#[test]
fn routings_and_process_cards_are_joined_by_part_number() {
    let list = "订单号,图号,数量,交期\nA,P-1,10,+9d\nA,P-2,20,+9d\nB,p-1,30,+9d\nC,P-9,1,+9d";
    let routing =
        "图号,材料,工序号,工序名称,单件工时(分钟)\nP-1,steel,20,mill,2\n,,10,lathe,1\nP-7,steel,10,unused,x";
    let card = "工艺过程卡\n零件图号,P-2,材料：40Cr\n工序号,工序名称,单件工时(分钟)\n10,mill,3";
    let files =
        [("r.csv", routing), ("o.csv", list), ("c.csv", card)].map(|(name, text)| (name, text.as_bytes()));
    assert_eq!(Workbook::read_all(&[files[0], ("empty.csv", b"")]).unwrap_err().sheet, "empty.csv");
    let book = Workbook::read_all(&files).unwrap();
    check(
        &book,
        "size; no-routing: P-9",
        "A P-1 x10 lathe:10 mill:20; A P-2 x20 mill:60; B x30 lathe:30 mill:60",
    );
    let orders = accepted(|mapping| review(&book, mapping)).1;
    assert_eq!(orders[1].order.material, "40Cr");
    let names = ["p-1_rev2.PDF", "P-10.pdf", "P-1-2.pdf", "P-2法兰.step"];
    assert_eq!(orders::drawings(&orders, &names), [[0], [3], [0]]);
}

#[test]
fn answers_override_suggestions_and_wrong_ones_are_located() {
    let book = book("Auftrag,Menge,Termin,Vorgang,Dauer\nA-1,10,2027-02-01,mill,6");
    check(&book, "Auftrag; Menge; Termin; Vorgang; Dauer; material; size", "A-1 x10 mill:60");
    let written = mapping(&review(&book, &Mapping::default()).mapping_json());
    let with = |text: &str| review(&book, &written.with(&mapping(text)));
    let edited = with(
        "[columns]\ndauer = 'run (h/100 pieces)'\n[steps]\nmill = '线切割'\n[constants]\nsetup = '4 min'",
    );
    assert_eq!(summary(&edited.content.unwrap()), "A-1 x10 wire-edm:40");
    for (text, expected) in [
        ("[columns]\nDauer = 'run (kg)'", "row 1, column E 'Dauer': 'run (kg)' is not a possible answer"),
        ("[columns]\nDauer = 'quantity'", "column B is read as 'quantity' too"),
        ("[steps]\nmill = 'loom'", "row 2, column D"),
        ("[constants]\nsize = 'big'", "constant for 'size': 'big' cannot be used"),
        ("[constants]\ncolour = 'red'", "'colour'"),
    ] {
        let problems = with(text).problems;
        assert!(problems.iter().any(|found| found.to_string().contains(expected)), "{problems:#?}");
    }
    assert!(Mapping::read(b"[steps]\na = b").unwrap_err().english().starts_with("line 2"));
    assert_eq!(Mapping::read(b"[step]").unwrap_err().id(), "table-mapping-section");
}

/// Order A with two steps in rows 2 and 3, and order B in row 4.
pub fn formatted(
    edit: impl FnOnce(&mut Worksheet) -> Result<&mut Worksheet, rust_xlsxwriter::XlsxError>,
) -> Workbook {
    let mut file = rust_xlsxwriter::Workbook::new();
    let sheet = file.add_worksheet();
    let text = format!("{HEAD},process,run (min)\n{ROW},lathe,6\n,,,,,mill,2\nB,1,steel,1x1x1,+9d,mill,1");
    for (row, line) in (0..).zip(text.lines()) {
        sheet.write_row(row, 0, line.split(',')).expect("a row");
    }
    edit(sheet).expect("an edit");
    book(file.save_to_buffer().expect("a file"))
}

#[test]
fn hidden_struck_out_and_merged_cells() {
    let (plain, struck) = (Format::new(), Format::new().set_font_strikethrough());
    let hidden = formatted(|sheet| sheet.set_row_hidden(2)?.set_row_hidden(3));
    check(&hidden, "hidden-steps; hidden-rows", "A x100 lathe:600 mill:200; B x1 mill:1");
    let skipped = review(&hidden, &mapping("[rules]\nhidden-rows = 'skip'\nhidden-steps = 'take'"));
    assert!(skipped.notes.iter().any(|note| note.english() == "hidden rows are skipped (row 4)"));
    assert_eq!(summary(&skipped.content.unwrap()), "A x100 lathe:600 mill:200");
    check(&formatted(|sheet| sheet.write_with_format(1, 0, "A", &struck)), "struck-rows", "B x1 mill:1");
    check(
        &formatted(|sheet| sheet.write_with_format(1, 5, "lathe", &struck)),
        "struck-rows",
        "A x100 mill:200; B x1 mill:1",
    );
    check(
        &formatted(|sheet| sheet.write_rich_string(1, 1, &[(&struck, "20"), (&plain, "30")])),
        "",
        "A x30 lathe:180 mill:60; B x1 mill:1",
    );
    check(
        &formatted(|sheet| sheet.merge_range(1, 6, 2, 6, "6", &plain)),
        "merged-times: run",
        "A x100 lathe:300 mill:300; B x1 mill:1",
    );
    let clock = Format::new().set_num_format("h:mm");
    check(
        &formatted(|sheet| sheet.write_with_format(1, 6, 0.0625, &clock)),
        "clock-times: run (min)",
        "A x100 lathe:150 mill:200; B x1 mill:1",
    );
}

/// The file has order A with a corrected quantity, B hidden and C struck out. Its strings span several records.
#[test]
fn the_marks_of_an_xls_file() {
    check(&book(include_bytes!("marks.xls")), "hidden-rows; struck-rows", "A x30 mill:60; B x5 mill:10");
}

#[test]
fn a_machine_register() {
    let text = "设备编号,设备类型,最大加工直径,X轴行程,Z轴行程,单价(元),机时费(元/小时),可加工材料,星期,班次,设备状态
c1,卧式数控车床,360,200,750,286000,90,铝合金、钢等,,周一至周五 8:00-12:00，1:30-5:30,在用
c2,lathe,360,200,750,286000,90,钢,周六,,在用
c3,lathe,,,,,,,,,已报废
k1,空压机,,,,9000,,,,,在用";
    let (catalogue, hours) = (catalogue(), shifts("mon-sat 08:00-17:00").unwrap());
    let plant = Plant { id: "hall", machines: &[], offers: &[], catalogue: &catalogue };
    let (asked, rows) = accepted(|mapping| machines::review(&book(text), plant, &hours, mapping));
    assert_eq!(asked, "空压机; early-hours: 周一至周五 8:00-12:00,1:30-5:30");
    let lent: Vec<_> = rows.iter().map(|row| shifts_text(&row.imported.shifts)).collect();
    assert_eq!(lent, ["mon-fri 08:00-12:00, 13:30-17:30", "sat 08:00-17:00"]);
    let mut lathe = rows[0].imported.machine.clone().unwrap();
    assert_eq!(
        (lathe.rate_fen_per_hour, lathe.envelope.unwrap().z_mm, lathe.materials.join(" ").as_str()),
        (9000, 750, "铝合金 钢")
    );

    lathe.certificates = vec!["ISO9001".into()];
    let plant = Plant { machines: &[lathe], ..plant };
    for (cell, kept) in [("", 1), ("none", 0)] {
        let rows = outcome(machines::review(
            &book(format!("id,rate,certificates\nc1,99,{cell}")),
            plant,
            &[],
            &Mapping::default(),
        ))
        .unwrap()
        .content;
        assert_eq!(rows[0].imported.machine.as_ref().unwrap().certificates.len(), kept);
    }
    assert_problems(
        outcome(machines::review(&book("id,单价(元)\nc1,286000"), plant, &[], &Mapping::default())),
        &[("B1", "not certain")],
    );
}

#[test]
fn calendar_remarks_and_flags() {
    let old: Calendar = crate::calendar::read("date,name\n2027-02-04,Festival").unwrap().content;
    for (text, questions, expected) in [
        (
            "开始日期,结束日期,备注\n2027-02-05,2027-02-06,春节假期，初八上班",
            "春节假期,初八上班",
            "04=0 05=0 06=0",
        ),
        ("日期,名称,是否放假\n2027-02-03,厂庆,是\n2027-02-07,厂庆,否", "", "03=0 04=0 07=1"),
        ("设备编号,日期,类型\nv1,2027-02-05,停工\n,2027-02-06,放假", "machine-rows", "04=0 06=0"),
    ] {
        let (asked, new) = accepted(|mapping| calendar::review(&book(text), &old, mapping));
        let days: Vec<_> =
            new.days.iter().map(|day| format!("{}={}", &day.date[8..], day.works_as_weekday)).collect();
        assert_eq!((asked.as_str(), days.join(" ").as_str()), (questions, expected));
    }
    let halves = book("星期,上午,下午\n周一,8:00-12:00,13:00-17:00");
    let (_, new) = accepted(|mapping| calendar::review(&halves, &old, mapping));
    assert_eq!(shifts_text(&new.shifts), "mon 08:00-12:00, 13:00-17:00");
    for text in
        ["星期,开始时间,结束时间\n周一至周五,次日1:00,次日6:00", "星期,时段\n周一至周五,次日1:00-次日6:00"]
    {
        assert_eq!(shifts_text(&crate::calendar::read(text).unwrap().content.shifts), "tue-sat 01:00-06:00");
    }
}

#[test]
fn a_mapping_without_a_version_has_version_1() {
    let released = r#"{"columns":{"定额":"run (min/100 pieces)"},"rules":{"missing-orders":"finished"}}"#;

    for version in ["1", "1.0", "\"1\""] {
        let stated = released.replacen('{', &format!("{{\"version\":{version},"), 1);
        assert_eq!(mapping(&stated), mapping(released));
        assert_eq!(mapping(&stated).to_json(), released);
    }
}

#[test]
fn an_unknown_version_is_refused_before_its_sections_are_read() {
    for version in ["2", "0", "-1", "1.5", "true"] {
        let text = format!("version = {version}\n[crews]\nnight = 2");
        let refusal = Mapping::read(text.as_bytes()).unwrap_err().to_string();
        assert!(refusal.starts_with(&format!("the mapping's version is '{version}'")), "{refusal}");
    }
}
