//! Tests of file formats, encodings and limits.

use crate::assert_problems;
use crate::orders::{LIST, orders, read};
use millpool_tables::{FILE_BYTES_MAX, Workbook};
use rust_xlsxwriter::{ExcelDateTime, Format, Formula, XlsxError};
use std::io::Write as _;

#[test]
fn csv_as_it_is_saved() {
    let (header, body) = LIST.split_once('\n').unwrap();
    let utf_16 = |text: String| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    let variants: [Vec<u8>; 10] = [
        LIST.replace(',', ";").replace('.', ",").into(),
        utf_16(format!("\u{feff}{LIST}").replace(',', "\t").replace('\n', "\r\n")),
        LIST.replace('\n', "\r").into(),
        format!("\u{feff}sep=|\n{}", LIST.replace(',', "|")).into(),
        format!("\"{}\"", LIST.trim().replace(',', "\", \"").replace('\n', "\"\n\"")).into(),
        format!("Orders; week 1; draft\nOrder:,all\n\n{LIST},,,\nTotal,2408\n").into(),
        format!("{LIST}{header}\n").into(),
        format!("order,quantity,material,size,mass,due,step,process,setup,run,wait\n,pcs,,mm,kg,,,,min,min/pc,h\n{body}").into(),
        format!("Order,,Part,,,,Routing,,Times (min),,\n{}\n{body}", header.replace(" (min)", "").replace(" (min/piece)", "")).into(),
        LIST.replace("0.09", "9E-02").replace("2400", "2\u{a0}400").replace("A-1", "A-1\0").into(),
    ];
    for bytes in variants {
        assert_eq!(orders(&bytes), orders(LIST), "{}", String::from_utf8_lossy(&bytes));
    }
}

#[test]
fn the_header_decides_between_commas_and_semicolons() {
    let commas = "order,qty,material,size,due,process,run (s),remark\nA,1,steel,1x1x1,+9d,mill,1.5,a;b;c;d;e;f;g;h;i;j;k;l;m;n;o;p\n";
    let semicolons = "order;qty;material;size;due;process;run (s);remark\nA;1;steel;1x1x1;+9d;mill;1,5;a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p\n";

    for text in [commas, semicolons] {
        assert_eq!(orders(text)[0].route[0].run_ms_per_piece, 1500, "{text}");
    }
}

#[test]
fn a_csv_file_that_cannot_be_read_is_refused_with_its_cause() {
    let unmarked: Vec<u8> = LIST.encode_utf16().flat_map(u16::to_le_bytes).collect();

    for (bytes, cause) in [
        (&unmarked[..], "UTF-16 without a byte order mark"),
        (b"order,remark\nA,\xd850\n", "line 2 is not UTF-8"),
        (LIST.replace(',', "，").as_bytes(), "replace the full-width commas"),
        (b"a,b\n\"1\n2\",3\n\n4,\"5\n6,7\n", "line 5: a quotation mark"),
        (b"a,b\n1,\"", "line 2: a quotation mark"),
    ] {
        let problem = Workbook::read(bytes).unwrap_err().to_string();
        assert!(problem.contains(cause), "{problem}");
    }
}

#[test]
fn rows_are_numbered_as_in_a_spreadsheet() {
    let text = "order,qty,material,size,due,process,run (s),remark\n\n\nA,1,steel,1x1x1,+9d,mill,1,\"two\nlines\"\n\nB,x,steel,1x1x1,+9d,mill,1,\n\
                C,1,steel,1x1x1,+9d,mill,1,5,oops";
    assert_problems(read(text), &[("B6", "whole number"), ("7", "more cells than the header")]);
}

fn workbook(quantity: Option<Formula>) -> Result<Vec<u8>, XlsxError> {
    let mut book = rust_xlsxwriter::Workbook::new();
    book.add_worksheet().write(0, 0, "Read me first")?;
    let plain = Format::new();
    let sheet = book.add_worksheet().set_name("订单")?;
    sheet.merge_range(0, 0, 0, 10, "一月订单", &plain)?;
    for (column, title) in
        (0..).zip(["订单号", "数量", "材料", "毛坯尺寸", "单重(kg)", "交期", "工序号", "工序名称"])
    {
        sheet.merge_range(1, column, 2, column, title, &plain)?;
    }
    sheet.merge_range(1, 8, 1, 10, "工时（分钟）", &plain)?.write_row(2, 8, ["准备", "单件", "等待(h)"])?;
    sheet.write(3, 0, "A-1")?.write(3, 1, 2400)?.write_row(3, 2, ["45#", "Φ20x35.5"])?.write(
        3,
        4,
        0.1 - 0.01,
    )?;
    for (column, text) in (0..).zip(["A-2", "8", "40Cr", "200x80x80", "7.9", ""]) {
        sheet.merge_range(4, column, 6, column, text, &plain)?;
    }
    let date = Format::new().set_num_format("yyyy\"年\"m\"月\"d\"日\"");
    sheet.write_with_format(3, 5, &ExcelDateTime::from_ymd(2027, 1, 15)?, &date)?;
    sheet.write_with_format(4, 5, &ExcelDateTime::from_ymd(2027, 1, 20)?.and_hms(17, 0, 0)?, &date)?;
    sheet.write_column(3, 6, [10, 10, 20, 30])?.write_column(
        3,
        7,
        ["lathe", "lathe", "heat treatment", "wire-edm"],
    )?;
    sheet.write_row(3, 8, [30.0, 0.125])?.write_row(4, 8, [30, 25])?.write(5, 10, 48)?.write(6, 8, 15)?;
    sheet.write_with_format(6, 9, 40.0 / 1440.0, &Format::new().set_num_format("h:mm:ss"))?;
    // A stray cell makes the used range 17 billion cells.
    sheet.write(1_048_575, 16_383, "x")?;
    if let Some(formula) = quantity {
        sheet.write(3, 1, formula)?;
    }
    book.add_worksheet().set_hidden(true).write_row(0, 0, ["order", "qty"])?.write_row(1, 0, ["old", "x"])?;
    book.save_to_buffer()
}

#[test]
fn xlsx_with_merged_cells_dates_and_several_sheets() {
    assert_eq!(orders(workbook(None).unwrap()), orders(LIST));
    assert_eq!(orders(workbook(Some(Formula::new("24*100").set_result("2400"))).unwrap()), orders(LIST));
    let problems = read(workbook(Some(Formula::new("1/0").set_result("#DIV/0!"))).unwrap()).unwrap_err();
    assert!(
        problems[0]
            .to_string()
            .starts_with("sheet '订单', row 4, column B '数量': the cell shows the error #DIV/0!"),
        "{problems:?}"
    );
}

#[test]
fn files_past_a_limit_or_of_another_kind_are_refused() {
    let refusal = |bytes: &[u8]| Workbook::read(bytes).unwrap_err().message.to_string();
    assert!(refusal(&vec![b'a'; FILE_BYTES_MAX + 1]).contains("20 MB"));
    assert!(refusal("1\n".repeat(101_000).as_bytes()).contains("100,000 rows"));
    assert!(refusal(b"order,note\nA,\"open\nB,x\n").contains("line 2"));
    assert!(refusal(b"<html><table>").contains("save it as xlsx"));
    assert!(refusal(&workbook(None).unwrap()[..2000]).contains("cannot be read"));
    assert_problems(read(""), &[("0", "empty")]);
    assert_problems(
        read("id,class,envelope,rate,shifts\na,mill,1x1x1,60,"),
        &[("0", "millpool import machines")],
    );

    let mut zip = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    zip.start_file("xl/sharedStrings.xml", zip::write::SimpleFileOptions::default()).unwrap();
    zip.write_all(b"<sst/>").unwrap();
    let mut bytes = zip.finish().unwrap().into_inner();
    let directory = bytes.windows(4).position(|window| window == b"PK\x01\x02").unwrap();
    bytes[directory + 24..directory + 28].copy_from_slice(&(201_u32 << 20).to_le_bytes());
    assert!(refusal(&bytes).contains("200 MB"));
}
