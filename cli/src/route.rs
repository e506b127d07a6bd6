//! The steps of a route as users write them: machine operations, and outside steps between them.

use crate::display;
use millpool_messages::Message;
use millpool_proto::v1::{MachineClass, Operation, Order, PauseRule};
use millpool_tables::text::{fold, narrow};
use millpool_tables::values;

const STEP: &str = "a class and then key=value, e.g. \"five-axis family=F1 setup=20m run=6m tol=20\", or an outside \
                    step, e.g. \"heat-treatment wait=2d\"";
const KEYS: &str = "family=, setup=, run=, lot=, wait=, pause=, tol=, axes=, cert= or splittable";

/// The `class` and `class_name` fields for a class as typed. The server resolves names that are not built in.
pub(crate) fn class(name: &str) -> (MachineClass, String) {
    match values::class(name) {
        Ok(class) => (class, String::new()),
        Err(_) => (MachineClass::Unspecified, name.trim().to_owned()),
    }
}

/// Reads one `--op`. An outside step is returned as an operation with only a name and a wait; see [`fold_outside_steps`].
pub fn operation(text: &str) -> Result<Operation, String> {
    let text = text.replace('＝', "=");
    let words: Vec<&str> = text.split_whitespace().collect();
    // A name may have several words, as "heat treatment" does.
    let name_ends = words.iter().position(|word| word.contains('=') || fold(word) == "splittable");
    let (name, settings) = words.split_at(name_ends.unwrap_or(words.len()));
    if name.is_empty() {
        return Err(format!("expected {STEP}"));
    }
    let (class, class_name) = class(&name.join(" "));
    let mut step = Operation { class: class.into(), class_name, ..Operation::default() };
    for word in settings {
        set(&mut step, word)?;
    }
    if step.splittable && step.pause() == PauseRule::Never {
        return Err("splittable contradicts pause=never; give one of them".to_owned());
    }
    // With an explicit `run=0`, the setup is all the work, as in a first-article check.
    if !has_run_time(&step) && settings.iter().any(|word| fold(word).starts_with("run=")) {
        step.run_s_per_lot = std::mem::take(&mut step.setup_s);
    }
    if has_run_time(&step) || is_outside(&step) {
        return Ok(step);
    }
    Err(format!("run= missing (or lot= for a fixed time per lot); expected {STEP}"))
}

fn set(step: &mut Operation, word: &str) -> Result<(), String> {
    let (key, value) = word.split_once('=').unwrap_or((word, ""));
    let bad = |accepted: Message| format!("{key} '{value}' is not {accepted}");
    match fold(key).as_str() {
        "family" => step.setup_family = value.to_owned(),
        "setup" => step.setup_s = values::duration_s(value).map_err(bad)?,
        "run" => (step.run_s_per_piece, step.run_ms_per_piece) = run_time(value).map_err(bad)?,
        "lot" => step.run_s_per_lot = values::duration_s(value).map_err(bad)?,
        "wait" => step.wait_s = values::duration_s(value).map_err(bad)?,
        "pause" => step.set_pause(values::pause_rule(value).map_err(bad)?),
        "tol" | "tolerance" => step.tolerance_um = values::tolerance_um(value).map_err(bad)?,
        "axes" => {
            step.axes_min =
                values::count(value).map_err(|_| bad(Message::verbatim("a number of axes, 2 to 9")))?
        }
        "cert" => step.certificates.extend(values::list(value)),
        "splittable" if value.is_empty() => step.splittable = true,
        _ => return Err(format!("'{word}' is not {KEYS}")),
    }
    Ok(())
}

/// A cycle time as `run_s_per_piece` and `run_ms_per_piece`. The latter is 0 for whole seconds.
pub(crate) fn run_time(text: &str) -> Result<(u32, u32), Message> {
    let ms = values::duration_ms(text)?;
    Ok((ms.div_ceil(1000), if ms.is_multiple_of(1000) { 0 } else { ms }))
}

/// Reads `--machines-max`.
pub(crate) fn machines_max(text: &str) -> Result<u32, Message> {
    const SUB_LOTS_MAX: u32 = 32;
    if ["auto", "as needed", "as-needed", "自动", "按需"].contains(&fold(text).as_str()) {
        return Ok(SUB_LOTS_MAX);
    }
    let count = values::count(&narrow(text)).ok().filter(|count| (1..=SUB_LOTS_MAX).contains(count));
    count.ok_or_else(|| Message::verbatim(format!("1 to {SUB_LOTS_MAX}, or auto")))
}

fn has_run_time(step: &Operation) -> bool {
    step.run_s_per_piece > 0 || step.run_ms_per_piece > 0 || step.run_s_per_lot > 0
}

/// Whether a step is only a wait. One with a built-in class or a machine requirement lacks its run time instead.
fn is_outside(step: &Operation) -> bool {
    let wait = Operation {
        wait_s: step.wait_s,
        class_name: step.class_name.clone(),
        outside_step: step.outside_step.clone(),
        pause: step.pause,
        ..Operation::default()
    };
    step.wait_s > 0 && *step == wait
}

/// Moves each outside step of the route into the wait after the operation before it, or into the order's first wait.
pub(crate) fn fold_outside_steps(order: &mut Order) -> Result<(), String> {
    let steps = std::mem::take(&mut order.route);
    let has_steps = !steps.is_empty();
    for step in steps {
        if !is_outside(&step) {
            order.route.push(step);
            continue;
        }
        let (wait_s, names) = match order.route.last_mut() {
            Some(before) => (&mut before.wait_s, &mut before.outside_step),
            None => (&mut order.wait_before_s, &mut order.outside_step_before),
        };
        *wait_s = wait_s.saturating_add(step.wait_s);
        let all = [names.as_str(), &step.class_name, &step.outside_step];
        *names = all.into_iter().filter(|name| !name.is_empty()).collect::<Vec<_>>().join(" + ");
    }
    if has_steps && order.route.is_empty() {
        return Err("the route has only outside steps; it needs an operation with a run time (run= or lot=)"
            .to_owned());
    }
    Ok(())
}

/// A wait with the name of its outside step: "2 d heat-treatment". Empty for none.
pub(crate) fn wait_in_words(wait_s: u32, outside_step: &str) -> String {
    match wait_s {
        0 => outside_step.to_owned(),
        _ => format!("{} {outside_step}", display::duration(wait_s.into())).trim_end().to_owned(),
    }
}

/// When an operation may pause. Empty for the default, which is between pieces.
pub(crate) fn pause_in_words(step: &Operation) -> &'static str {
    match step.pause() {
        PauseRule::Never => "never",
        PauseRule::Automatic => "only if it must",
        PauseRule::Anywhere => "anywhere",
        PauseRule::Unspecified if step.splittable => "anywhere",
        PauseRule::Unspecified | PauseRule::BetweenPieces => "",
    }
}

/// A route with one line per step.
pub(crate) fn in_words(order: &Order) -> String {
    let mut lines = vec![wait_in_words(order.wait_before_s, &order.outside_step_before)];
    for step in &order.route {
        let time =
            |seconds: u32| if seconds == 0 { String::new() } else { display::duration(seconds.into()) };
        let number = |number: u32| if number == 0 { String::new() } else { number.to_string() };
        let run = match step.run_ms_per_piece {
            0 => time(step.run_s_per_piece),
            ms => format!("{} s", f64::from(ms) / 1000.0),
        };
        let mut line = display::named_class(step.class(), &step.class_name).to_owned();
        for (name, value) in [
            ("family", step.setup_family.clone()),
            ("setup", time(step.setup_s)),
            ("run", run),
            ("lot", time(step.run_s_per_lot)),
            ("tol", number(step.tolerance_um)),
            ("axes", number(step.axes_min)),
            ("cert", step.certificates.join(" ")),
            ("pauses", pause_in_words(step).to_owned()),
        ] {
            if !value.is_empty() {
                line += &format!(", {name} {value}");
            }
        }
        lines.extend([line, wait_in_words(step.wait_s, &step.outside_step)]);
    }
    lines.retain(|line| !line.is_empty());
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order(steps: &[&str]) -> Result<Order, String> {
        let mut order =
            Order { route: steps.iter().map(|text| operation(text).unwrap()).collect(), ..Order::default() };
        fold_outside_steps(&mut order).map(|()| order)
    }

    #[test]
    fn a_step_takes_any_class_fractional_cycles_and_a_pause_rule() {
        let expected = Operation {
            class_name: "Wire EDM".to_owned(),
            run_s_per_piece: 8,
            run_ms_per_piece: 7500,
            run_s_per_lot: 7200,
            wait_s: 172_800,
            pause: PauseRule::BetweenPieces.into(),
            certificates: vec!["a".to_owned(), "b".to_owned()],
            ..Operation::default()
        };
        assert_eq!(operation("Wire EDM run＝７.５s　lot=2h WAIT=2天 pause=pieces cert=a，b"), Ok(expected));
        assert_eq!(operation("cmm setup=20m run=0"), operation("cmm lot=20m"));
        assert_eq!(
            operation("cmm lot=20m").map(|step| (step.class(), step.run_s_per_lot)),
            Ok((MachineClass::Cmm, 1200))
        );
        for text in [
            "lathe wait=2d",
            "热处理",
            "edm setup=20m wait=2d",
            "mill run=1m splittable pause=never",
            "run=1m",
        ] {
            assert!(operation(text).is_err(), "{text}");
        }
    }

    #[test]
    fn outside_steps_become_waits() {
        let steps = [
            "forging wait=1d",
            "lathe run=1m wait=1h",
            "热处理 wait=2d",
            "heat treatment wait=1h",
            "cmm lot=5m",
        ];
        let folded = order(&steps).unwrap();
        assert_eq!((folded.wait_before_s, folded.outside_step_before.as_str()), (86_400, "forging"));
        let waits: Vec<_> =
            folded.route.iter().map(|step| (step.wait_s, step.outside_step.as_str())).collect();
        assert_eq!(waits, [(50 * 3600, "热处理 + heat treatment"), (0, "")]);
        assert_eq!(
            in_words(&folded),
            "1 d forging\nlathe, run 1 min\n2 d 2 h 热处理 + heat treatment\ncmm, lot 5 min"
        );
        assert!(order(&["outside wait=2d"]).unwrap_err().contains("only outside steps"));
    }

    #[test]
    fn the_number_of_sub_lots_is_bounded() {
        assert_eq!(
            ["auto", "６", "32", "33", "0"].map(|text| machines_max(text).ok()),
            [Some(32), Some(6), Some(32), None, None]
        );
    }
}
