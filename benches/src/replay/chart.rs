//! The replay's results as an SVG chart: four measures against demand.

use super::summary::{NOTES, reaches};
use super::{Level, Measures, REPORTED_UTILISATION, SERIES};
use millpool_cli::svg::Canvas;

/// Width and height of the sheet and of one plot, pixels.
const SHEET: (f64, f64) = (1000.0, 800.0);
const PLOT: (f64, f64) = (410.0, 210.0);
const MARGIN: f64 = 24.0;
/// The stroke of each series.
const STROKES: [&str; 3] = [
    r##"stroke="#d9730d" stroke-width="2""##,
    r##"stroke="#1668dc" stroke-width="2.5""##,
    r##"stroke="#667085" stroke-width="1.5" stroke-dasharray="5 4""##,
];

struct Panel {
    title: &'static str,
    value: fn(&Measures) -> Option<f64>,
    /// A horizontal line for the alliance's own figure.
    reported: Option<f64>,
}

const PANELS: [Panel; 4] = [
    Panel {
        title: "Completed utilisation, % of staffed hours",
        value: |m| Some(m.utilisation),
        reported: Some(REPORTED_UTILISATION),
    },
    Panel { title: "Orders accepted, %", value: |m| Some(m.accepted), reported: None },
    Panel { title: "Promises kept, %", value: |m| m.promises_kept, reported: None },
    Panel { title: "Cost, CNY per hour of completed work", value: |m| Some(m.cost), reported: None },
];

pub(super) fn svg(title: &str, levels: &[Level]) -> String {
    let mut canvas = Canvas::new(title, SHEET, "");
    canvas.text("v", MARGIN, 34.0, title);
    for (series, name) in SERIES.into_iter().enumerate() {
        let x = MARGIN + 320.0 * series as f64;
        polyline(&mut canvas, &[(x, 60.0), (x + 24.0, 60.0)], STROKES[series]);
        canvas.text("group", x + 32.0, 64.0, name);
        canvas.text("sub", x + 32.0, 82.0, &reaches(levels, series));
    }
    for (index, panel) in PANELS.iter().enumerate() {
        panel.draw(
            &mut canvas,
            (60.0 + 490.0 * (index % 2) as f64, 140.0 + 300.0 * (index / 2) as f64),
            levels,
        );
    }
    for (index, note) in NOTES.into_iter().enumerate() {
        canvas.text("sub", MARGIN, 724.0 + 18.0 * index as f64, note);
    }
    canvas.finish()
}

impl Panel {
    fn draw(&self, canvas: &mut Canvas, (left, top): (f64, f64), levels: &[Level]) {
        let values = levels.iter().flat_map(Level::series).filter_map(|m| (self.value)(&m));
        let (x_axis, y_axis) = (
            Axis::over(levels.iter().map(|level| level.demand.into())),
            Axis::over(values.chain(self.reported)),
        );
        let (right, bottom) = (left + PLOT.0, top + PLOT.1);
        let x = |demand: f64| left + PLOT.0 * x_axis.share(demand);
        let y = |value: f64| bottom - PLOT.1 * y_axis.share(value);
        canvas.text("group", left - 36.0, top - 16.0, self.title);
        for tick in y_axis.ticks() {
            polyline(canvas, &[(left, y(tick)), (right, y(tick))], r##"stroke="#e4e7ec""##);
            canvas.text_end("k", left - 8.0, y(tick) + 4.0, &tick.to_string());
        }
        for tick in x_axis.ticks() {
            canvas.text("k", x(tick) - 7.0, bottom + 18.0, &tick.to_string());
        }
        canvas.text_end("k", right, bottom + 36.0, "Demand, % of staffed hours");
        if let Some(value) = self.reported {
            polyline(
                canvas,
                &[(left, y(value)), (right, y(value))],
                r##"stroke="#1f2733" stroke-dasharray="1 3""##,
            );
            canvas.text("k", left + 2.0, y(value) + 14.0, &format!("{value} % reported"));
        }
        for (series, stroke) in STROKES.into_iter().enumerate() {
            let point =
                |level: &Level| Some((x(level.demand.into()), y((self.value)(&level.series()[series])?)));
            let points: Vec<_> = levels.iter().filter_map(point).collect();
            polyline(canvas, &points, stroke);
            for (x, y) in points {
                canvas.put(format_args!(
                    r#"<circle cx="{x:.1}" cy="{y:.1}" r="1.5" pathLength="1" fill="none" {stroke}/>"#
                ));
            }
        }
    }
}

fn polyline(canvas: &mut Canvas, points: &[(f64, f64)], stroke: &str) {
    let points: Vec<_> = points.iter().map(|(x, y)| format!("{x:.1},{y:.1}")).collect();
    canvas.put(format_args!(r#"<polyline points="{}" fill="none" {stroke}/>"#, points.join(" ")));
}

/// A linear axis from `first` to `last` times a round step.
struct Axis {
    step: f64,
    first: i32,
    last: i32,
}

impl Axis {
    fn over(values: impl Iterator<Item = f64>) -> Axis {
        let (low, high) =
            values.fold((f64::MAX, f64::MIN), |(low, high), value| (low.min(value), high.max(value)));
        // A narrower range would make a small difference look large.
        let low = low.min(high - 10.0);
        let mut steps = (0..9).flat_map(|power| [1.0, 2.0, 5.0].map(|digit| digit * 10_f64.powi(power)));
        let step = steps.find(|step| high - low <= 6.0 * step).unwrap_or(high);
        let last = (high / step).ceil() as i32;
        Axis { step, first: (low / step).floor() as i32, last }
    }

    fn ticks(&self) -> impl Iterator<Item = f64> {
        (self.first..=self.last).map(|index| f64::from(index) * self.step)
    }

    fn share(&self, value: f64) -> f64 {
        (value / self.step - f64::from(self.first)) / f64::from(self.last - self.first)
    }
}
