//! Statements and settlements as spreadsheets. A CSV file has the first sheet only, so its rows repeat the month and status.

use super::{labels, local_time};
use crate::export::{blank, ratio};
use crate::write::{Format, Language, Table, Value, workbook};
use millpool_proto::v1::{Account, AccountKind, Settlement, Statement, StatementLine};

/// A row's cells, each with its column's name.
type Row = Vec<(&'static str, Value)>;

fn table<T: Default>(name: &str, items: &[T], language: Language, row: impl Fn(&T) -> Row) -> Table {
    let columns: Vec<_> = row(&T::default()).into_iter().map(|(column, _)| column).collect();
    let rows = items.iter().map(|item| row(item).into_iter().map(|(_, value)| value).collect()).collect();
    Table { rows, ..Table::new(name, &columns, language) }
}

fn write(sheets: &[Table], format: Format) -> Result<Vec<u8>, String> {
    if format == Format::Csv { sheets[0].write(format) } else { workbook(sheets) }
}

/// The cells of an optional part, blank if it is absent.
fn optional<T: Default>(part: Option<&T>, row: impl Fn(&T) -> Row) -> Row {
    part.map_or_else(|| row(&T::default()).into_iter().map(|(column, _)| (column, blank())).collect(), &row)
}

fn heading(statement: &Statement, language: Language) -> Row {
    vec![
        ("company|单位", statement.name.as_str().into()),
        ("month|账期", statement.month.as_str().into()),
        ("status|状态", language.choose(labels::status(statement.provisional)).into()),
        ("notice|声明", language.choose(labels::NOTICE).into()),
    ]
}

fn line(line: &StatementLine, statement: &Statement, language: Language) -> Row {
    let item = line.item.clone().unwrap_or_default();
    let word = |both| Value::from(language.choose(both));
    let time = |at_s| if at_s == 0 { blank() } else { Value::Time(local_time(at_s, statement.utc_offset_s)) };
    let mut row = vec![
        ("line|序号", ratio(line.number, 1)),
        ("entry|凭证号", ratio(line.entry_id, 1)),
        ("posted|入账时间", time(line.posted_at_s)),
        ("kind|类别", word(labels::kind(item.kind()))),
        ("booking|订单", item.booking_id.as_str().into()),
        ("reference|参考号", item.reference.as_str().into()),
        ("amount (CNY)|金额（元）", ratio(line.amount_fen, 100)),
        ("VAT (CNY)|增值税（元）", ratio(line.tax_fen, 100)),
        ("fee (CNY)|服务费（元）", ratio(line.fee_fen, 100)),
        ("paid (CNY)|收付款（元）", ratio(line.paid_fen, 100)),
        ("buyer|需求方", statement.buyer_names.get(&item.buyer_id).unwrap_or(&item.buyer_id).as_str().into()),
        (
            "member|成员企业",
            statement.member_names.get(&item.member_id).unwrap_or(&item.member_id).as_str().into(),
        ),
        ("machine|设备", item.machine_id.as_str().into()),
        ("operation|工序", labels::job(&item).into()),
        ("energy (kWh)|电量（kWh）", ratio(item.energy_wh, 1000)),
        ("CO2e (kg)|碳排放（kg CO2e）", ratio(item.carbon_g, 1000)),
    ];
    row.extend(optional(item.evidence.as_ref(), |evidence| {
        vec![
            ("time source|工时来源", word(labels::source(evidence.source()))),
            ("started|开工时间", time(evidence.started_at_s)),
            ("finished|完工时间", time(evidence.finished_at_s)),
            ("setup (s)|调机（秒）", ratio(evidence.setup_s, 1)),
            ("run (s)|加工（秒）", ratio(evidence.run_s, 1)),
            ("not charged (s)|不计费（秒）", ratio(evidence.excluded_s, 1)),
            ("setup rate (CNY/h)|调机费（元/小时）", ratio(evidence.setup_rate_fen_per_hour, 100)),
            ("rate (CNY/h)|单价（元/小时）", ratio(evidence.rate_fen_per_hour, 100)),
            ("metered (CNY)|按工时计（元）", ratio(evidence.metered_fen, 100)),
            ("capped at the promise|按承诺价封顶", word(if evidence.capped { "yes|是" } else { "no|否" })),
            ("pieces ordered|订购数", evidence.pieces_ordered.into()),
            ("pieces good|合格数", evidence.pieces_good.into()),
            ("pieces scrapped|报废数", evidence.pieces_scrapped.into()),
            ("pieces charged|计费数", evidence.pieces_charged.into()),
            ("energy source|电量来源", word(labels::energy_source(evidence.energy_measured))),
        ]
    }));
    row.extend(optional(
        item.evidence.as_ref().and_then(|evidence| evidence.grid_factor.as_ref()),
        |factor| {
            vec![
                ("grid factor (kg/kWh)|电网排放因子（kg/kWh）", ratio(factor.mg_per_kwh, 1_000_000)),
                (
                    "grid factor source|因子来源",
                    format!("{} {}, {}", factor.region, factor.year, factor.source).into(),
                ),
            ]
        },
    ));
    let unless_zero = |value| if value == Value::Number(0.0) { blank() } else { value };
    row.extend([
        ("late (s)|延期（秒）", unless_zero(ratio(item.late_s, 1))),
        ("refers to entry|原凭证号", unless_zero(ratio(item.refers_to, 1))),
        ("note|备注", item.note.into()),
    ]);
    row.extend(heading(statement, language));
    row
}

/// A statement's lines with their evidence. A workbook also has sheets for the bookings and the totals.
pub fn statement(statement: &Statement, language: Language, format: Format) -> Result<Vec<u8>, String> {
    let lines = table("Lines|明细", &statement.lines, language, |one| line(one, statement, language));
    let bookings = table("Bookings|按订单汇总", &statement.bookings, language, |booking| {
        vec![
            ("booking|订单", booking.booking_id.as_str().into()),
            ("reference|参考号", booking.reference.as_str().into()),
            ("amount (CNY)|金额（元）", ratio(booking.amount_fen, 100)),
            ("machine time (s)|机时（秒）", ratio(booking.machine_s, 1)),
            ("energy (kWh)|电量（kWh）", ratio(booking.energy_wh, 1000)),
            ("CO2e (kg)|碳排放（kg CO2e）", ratio(booking.carbon_g, 1000)),
        ]
    });
    let mut summary = Table::new("Summary|合计", &["item|项目", "value (CNY)|内容（元）"], language);
    let totals = labels::totals(statement).into_iter().map(|(name, fen)| (name, ratio(fen, 100)));
    let rows = totals.chain(heading(statement, language));
    summary.rows.extend(rows.map(|(name, value)| vec![language.choose(name).into(), value]));
    write(&[lines, bookings, summary], format)
}

/// Who pays whom. A workbook also has a sheet of every account's balance.
pub fn settlement(settlement: &Settlement, language: Language, format: Format) -> Result<Vec<u8>, String> {
    let name = |account: &Option<Account>| -> Value {
        let kind = language.choose(labels::account(account.as_ref()));
        match account {
            Some(party) if matches!(party.kind(), AccountKind::Buyer | AccountKind::Member) => {
                format!("{kind} {}", party.id).into()
            }
            _ => kind.into(),
        }
    };
    let transfers = table("Settlement|结算清单", &settlement.transfers, language, |transfer| {
        vec![
            ("payer|付款方", name(&transfer.payer)),
            ("payee|收款方", name(&transfer.payee)),
            ("company|单位", transfer.name.as_str().into()),
            ("amount (CNY)|金额（元）", ratio(transfer.amount_fen, 100)),
            ("outstanding (CNY)|未结清（元）", ratio(transfer.outstanding_fen, 100)),
            ("month|账期", settlement.month.as_str().into()),
            ("status|状态", language.choose(labels::status(settlement.provisional)).into()),
        ]
    });
    let balances = table("Balances|科目余额", &settlement.accounts, language, |totals| {
        vec![
            ("account|科目", name(&totals.account)),
            ("opening (CNY)|期初余额（元）", ratio(totals.opening_fen, 100)),
            ("total (CNY)|本期发生额（元）", ratio(totals.total_fen, 100)),
            ("paid (CNY)|收付款（元）", ratio(totals.paid_fen, 100)),
            ("closing (CNY)|期末余额（元）", ratio(totals.closing_fen, 100)),
        ]
    });
    write(&[transfers, balances], format)
}
