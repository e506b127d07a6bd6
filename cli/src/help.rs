//! The top-level help, which lists the commands by role in English or Chinese.

use crate::args::Cli;
use clap::{Command, CommandFactory as _};

struct Group {
    heading: &'static str,
    chinese_heading: &'static str,
    /// Names and Chinese summaries. The English ones are in the commands' definitions.
    commands: &'static [(&'static str, &'static str)],
}

const GROUPS: &[Group] = &[
    Group {
        heading: "Commands for everyone",
        chinese_heading: "通用命令",
        commands: &[
            ("login", "验证令牌并保存连接设置"),
            ("whoami", "查看当前身份和权限"),
            ("logout", "删除本机保存的令牌"),
            ("import", "导入表格：设备、日历、订单"),
            ("export", "导出 CSV 或 xlsx 表格"),
            ("template", "生成导入模板"),
            ("inspect", "离线估算数控程序工时，或测量 STEP 模型"),
            ("schema", "下载接口定义、节点地址和 CA 证书"),
            ("completions", "输出命令补全脚本"),
        ],
    },
    Group {
        heading: "Commands for buyers",
        chinese_heading: "采购方命令",
        commands: &[
            ("quote", "获取报价，不下单"),
            ("book", "下单并查看承诺"),
            ("confirm", "确认预留的订单"),
            ("show", "查看订单"),
            ("list", "列出订单"),
            ("amend", "修改订单"),
            ("cancel", "取消订单"),
            ("explain", "说明为何不能更早完工"),
            ("watch", "实时查看订单或计划的变化"),
            ("delivery", "处理短交：接受或补做"),
            ("quotations", "多个零件一起报价、保存报价单并下单"),
            ("enquiry", "向工厂询问工艺和工时"),
            ("parts", "管理零件库"),
            ("slots", "按小时预订设备"),
            ("remote", "远程操作设备"),
        ],
    },
    Group {
        heading: "Commands for plants",
        chinese_heading: "工厂命令",
        commands: &[
            ("dispatch", "查看派工单"),
            ("jobs", "查找本厂的任务"),
            ("report", "手动报工"),
            ("own", "为自有订单排产"),
            ("plan", "查看生产计划"),
            ("plants", "管理工厂"),
            ("machines", "管理设备"),
            ("calendar", "管理班次和节假日"),
            ("offers", "管理共享的设备时间"),
            ("block", "为自用或维修停用设备时间"),
            ("overtime", "列出需要安排人员的加班"),
            ("prices", "管理材料、外协和送货价格"),
            ("kpi", "查看设备利用率、OEE 等指标"),
        ],
    },
    Group {
        heading: "Commands for buyers and plants",
        chinese_heading: "采购方和工厂共用命令",
        commands: &[
            ("todo", "列出待办事项"),
            ("act", "处理订单：接单、还价、发货、收货、留言等"),
            ("track", "查看订单的任务、转运和件数"),
            ("timeline", "查看订单的动态和留言"),
            ("events", "列出或持续接收本公司的事件"),
            ("drawings", "下载图纸"),
            ("insights", "查看守约率、实际工时等分析"),
            ("company", "管理公司设置"),
            ("people", "管理用户"),
            ("tokens", "管理本公司的令牌"),
        ],
    },
    Group {
        heading: "Commands for finance and auditors",
        chinese_heading: "财务和审计命令",
        commands: &[
            ("charges", "查看订单的费用及依据"),
            ("statement", "查看或保存月度对账单"),
            ("disputes", "对账单争议"),
            ("billing", "月结、收付款和更正"),
            ("terms", "查看或修改商务条款"),
            ("value", "查看共享带来的收益"),
            ("audit", "核验防篡改日志"),
        ],
    },
    Group {
        heading: "Commands for operators",
        chinese_heading: "运营方命令",
        commands: &[
            ("status", "查看集群状态"),
            ("doctor", "检查部署并给出处理建议"),
            ("nodes", "管理集群节点"),
            ("backup", "备份数据和图纸"),
            ("restore", "查看如何恢复备份"),
            ("members", "管理联盟成员"),
            ("companies", "暂停、恢复、注销或关联公司"),
            ("principals", "管理 API 身份及其令牌"),
            ("catalogue", "管理设备类别、材料和外协工序"),
            ("policy", "管理联盟规则"),
        ],
    },
];

/// The grammar, with the grouped list in place of clap's.
pub(crate) fn grammar(words: &[String]) -> Command {
    let grammar = Cli::command();
    let list = list(&grammar, wants_chinese(words));

    grammar
        .mut_subcommands(|command| command.hide(true))
        .override_usage("millpool [OPTIONS] <COMMAND>")
        .help_template(format!(
            "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{list}{{all-args}}{{after-help}}"
        ))
}

/// Reads `--error-lang` ahead of clap, which prints help before it returns any value.
fn wants_chinese(words: &[String]) -> bool {
    let mut parts =
        words.iter().flat_map(|word| word.splitn(2, '=')).skip_while(|part| *part != "--error-lang");
    match parts.nth(1) {
        Some(language) => language == "zh",
        None => std::env::var("MILLPOOL_LANG").is_ok_and(|language| language == "zh"),
    }
}

fn list(grammar: &Command, in_chinese: bool) -> String {
    let header = grammar.get_styles().get_header();
    let literal = grammar.get_styles().get_literal();

    let mut text = String::new();
    for group in GROUPS {
        let heading = if in_chinese { group.chinese_heading } else { group.heading };
        text += &format!("{header}{heading}:{header:#}\n");

        for &(name, chinese) in group.commands {
            let summary = match grammar.find_subcommand(name).and_then(Command::get_about) {
                Some(english) if !in_chinese => english.to_string(),
                _ => chinese.to_owned(),
            };
            text += &format!("  {literal}{name:11}{literal:#}  {summary}\n");
        }
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    /// clap wraps longer lines outside a terminal, and a wrapped example cannot be pasted.
    const WIDTH: usize = 100;

    #[test]
    fn every_command_is_in_one_group() {
        let grammar = Cli::command();
        let mut defined: Vec<_> = grammar.get_subcommands().map(Command::get_name).collect();
        let mut listed: Vec<_> =
            GROUPS.iter().flat_map(|group| group.commands).map(|(name, _)| *name).collect();

        defined.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, defined);
    }

    fn closing_texts(command: &Command) -> String {
        let own = command.get_after_help().map(ToString::to_string).unwrap_or_default();
        own + "\n" + &command.get_subcommands().map(closing_texts).collect::<String>()
    }

    #[test]
    fn every_example_parses_and_can_be_pasted() {
        let mut grammar = Cli::command();
        let text = closing_texts(&grammar);
        let is_example = |line: &&str| line.starts_with("  millpool ") || line.starts_with("      --");

        let wide: Vec<_> =
            text.lines().filter(is_example).filter(|line| line.chars().count() > WIDTH).collect();
        assert!(wide.is_empty(), "{wide:#?}");

        for example in text.replace("\\\n", "").replace("$(date +", "").lines().filter(is_example) {
            let words =
                shlex::split(example).unwrap().into_iter().take_while(|word| word != "|" && word != ">");
            if let Err(error) = grammar.try_get_matches_from_mut(words) {
                panic!("{example}\n{error}");
            }
        }
    }
}
