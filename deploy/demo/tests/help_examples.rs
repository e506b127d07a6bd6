//! Runs the examples in `millpool --help` against the demo, in a shell and as they are printed.
//!
//! Examples that need the user's own files or a job in a certain state are only parsed, in `cli/src/help.rs`.

#![allow(clippy::unwrap_used)]

use rustix::process::{Pid, Signal, kill_process};
use std::io::{self, BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use tempfile::TempDir;

const DEMO: &str = env!("CARGO_BIN_EXE_millpool-demo");
const MANUAL: &str = include_str!("../../../docs/programmers/cli.md");

struct Demo {
    process: Child,
    folder: TempDir,
    endpoints: String,
}

impl Demo {
    /// `scale` is the speed factor of its clock.
    fn start(scale: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut command = Command::new(DEMO);
        command.args(["--orders", "5", "--scale", scale]).current_dir(&folder).stdout(Stdio::piped());
        let mut demo = Self { process: command.spawn().unwrap(), folder, endpoints: String::new() };

        let mut printed = BufReader::new(demo.process.stdout.take().unwrap());
        let mut text = String::new();
        while !text.contains("the web app is ready") {
            assert_ne!(printed.read_line(&mut text).unwrap(), 0, "the demo ended:\n{text}");
        }
        std::thread::spawn(move || io::copy(&mut printed, &mut io::sink()));

        demo.endpoints = between(&text, "three coordinators on ", ";").replace(' ', "");
        demo
    }

    fn write(&self, name: &str, content: &str) {
        std::fs::write(self.folder.path().join(name), content).unwrap();
    }

    /// The output of a command line, followed by its notices.
    fn exits(&self, code: i32, line: &str) -> String {
        let programs = Path::new(DEMO).parent().unwrap().display();
        let mut shell = Command::new("sh");
        shell.env_clear().env("HOME", self.folder.path()).env("TZ", "Asia/Shanghai");
        shell.env("PATH", format!("{programs}:/usr/bin:/bin")).current_dir(&self.folder);

        let ended = shell.args(["-c", line]).output().unwrap();
        let text = String::from_utf8([ended.stdout, ended.stderr].concat()).unwrap();
        println!("$ {line}\n{text}");
        assert_eq!(ended.status.code(), Some(code), "{line}");
        text
    }

    fn shows(&self, code: i32, line: &str, expected: &str) {
        assert!(self.exits(code, line).contains(expected), "{line} should show {expected}");
    }

    fn login(&self, token: &str) {
        self.exits(0, &format!("echo {token} | millpool login --endpoints {}", self.endpoints));
        self.shows(0, "millpool whoami", &token.replace(':', " "));
    }

    fn examples(&self, command: &str) {
        let help = self.exits(0, &format!("millpool {command} --help")).replace("\\\n", "") + "\n";
        let examples: Vec<_> = between(&help, "\nExample", "\n\n").lines().skip(1).collect();
        assert!(!examples.is_empty(), "{command}");

        for example in examples {
            // The tests do not depend on jq.
            self.exits(0, &self.with_real_ids(example.split(" | jq").next().unwrap()));
        }
    }

    /// The sample numbers stand for the caller's newest booking and quotation.
    fn with_real_ids(&self, example: &str) -> String {
        for (sample, list) in [("b000042", "millpool list"), ("Q20270104-001", "millpool quotations list")] {
            if example.contains(sample) {
                let table = self.exits(0, list);
                let newest = table.lines().skip(2).filter_map(|row| row.split_whitespace().next()).max();
                return example.replace(sample, newest.unwrap());
            }
        }
        example.to_owned()
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        // Unlike SIGKILL, this lets it stop its coordinators and agents.
        let _already_ended = kill_process(Pid::from_child(&self.process), Signal::INT);
        let _status = self.process.wait();
    }
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    text.split_once(start).unwrap().1.split_once(end).unwrap().0
}

#[test]
fn the_examples_work_in_the_demo() {
    let demo = Demo::start("1");
    for name in ["bracket.toml", "shaft.toml", "orders.toml"] {
        demo.write(name, between(MANUAL, &format!("# {name}\n"), "```"));
    }
    demo.write("bracket.pdf", "%PDF-1.4\n%%EOF\n");

    as_buyer(&demo);
    as_plant(&demo);
    as_operator(&demo);
}

#[test]
fn relative_dates_follow_the_demos_clock() {
    let demo = Demo::start("60");
    demo.login("buyer:visitor");

    // The demo's clock is over a week ahead, so this computer's "+5d" would be in its past.
    let order =
        "--quantity 20 --material aluminium --size 200x120x60 --mass 3kg --op 'mill setup=20m run=6m'";
    let booking = demo.exits(0, &format!("millpool book {order} --due +5d"));
    assert!(between(&booking, "  due ", "\n").ends_with("(in 5 d)"));
    assert!(between(&booking, "  booked ", "\n").ends_with("(now)"));
}

fn as_buyer(demo: &Demo) {
    demo.login("buyer:visitor");
    for command in
        ["", "quote", "book", "explain", "quotations", "events", "schema", "tokens create", "template"]
    {
        demo.examples(command);
    }
    assert!(demo.folder.path().join("millpool-api/proto/millpool/v1/booking.proto").exists());

    let again = "millpool book --order bracket.toml --reference PO-1001 --unique-reference";
    demo.shows(1, again, "see 'millpool show b0");
    assert_eq!(demo.exits(0, "millpool list --reference PO-1001").matches(" b0").count(), 1);
    demo.shows(1, "millpool show --reference PO-1002", "no booking has the reference");
    demo.shows(0, "millpool events", "PO-1001");

    let again = demo.exits(0, &demo.with_real_ids("millpool quotations book Q20270104-001"));
    assert_eq!(again.matches("already booked").count(), 2);

    demo.exits(1, "echo mp_wrong | millpool login");
    demo.shows(0, "millpool whoami", "buyer visitor");
}

fn as_plant(demo: &Demo) {
    demo.login("member:maple");
    demo.examples("block");
    demo.exits(0, "millpool block --plant maple mon..wed --undo");
    for command in ["machines put", "offers create", "prices set", "calendar set"] {
        demo.examples(command);
    }

    // Under the new hours, the next search may trade one late order for another, which needs consent.
    demo.exits(0, "millpool own replan --seconds 3 --accept-late");
    demo.examples("own add");
    demo.examples("own when");

    demo.shows(0, "millpool own sync orders.toml", "added");
    for command in ["machines list", "offers list --machine '立式加工中心 1 号'"] {
        demo.shows(0, &format!("millpool {command}"), "立式加工中心 1 号");
    }
    demo.exits(0, "millpool offers withdraw '立式加工中心 1 号/nights-1' --accept-disturbance");
}

fn as_operator(demo: &Demo) {
    demo.login("operator:demo");
    for command in ["plan", "kpi", "export", "members put", "plants put", "principals put", "terms"] {
        demo.examples(command);
    }

    demo.shows(0, "millpool logout", "Logged out");
}
