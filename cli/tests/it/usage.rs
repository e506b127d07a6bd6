//! Tests of usage errors, help and completions.

use crate::fake::pool::{Pool, bare, with_order};
use expect_test::expect;

#[tokio::test]
async fn what_was_typed_wrong_is_named() {
    let cases = [
        (&["quote", "--size", "3x4"][..], "invalid value '3x4' for '--size <XxYxZ>': expected three edges"),
        (
            &["quote", "--mass", "3lb"],
            "invalid value '3lb' for '--mass <MASS>': expected a number with g, kg",
        ),
        (&["quote", "--due", "soon"], "invalid value 'soon' for '--due <TIME>': expected +5d"),
        (&["quote", "--op", "saw"], "invalid value 'saw' for '--op <STEP>': run= missing"),
        (&["quote", "--quantity", "3"], "the order is missing --material, --size, --mass, --op, --due"),
        (&["quote", "--order", "/nowhere.json"], "/nowhere.json: No such file"),
        (&["book", "--cheapest", "--fastest"], "cannot be used with"),
        (&["book", "--option", "0"], "invalid value '0' for '--option <N>'"),
        (&["book", "--option", "2", "--quantity", "3"], "--option 2 needs --quote FILE"),
        (&["book", "--quote", "q.json", "--quantity", "3"], "'--quote <FILE>' cannot be used with"),
        (&["explain", "b000042", "--due", "+5d"], "'[BOOKING]' cannot be used with"),
        (&["offers", "create", "--file", "o.json", "--notice", "2h"], "'--file <FILE>' cannot be used with"),
        (&["principals", "put", "x", "--role", "boss"], "expected buyer, member"),
        (&["offers", "withdraw"], "<ID>"),
        (&["list", "--reference", " "], "expected a reference"),
        (&["quotations", "book", "Q1", "--line", "0"], "expected a line from 1"),
        (&["fly"], "unrecognized subcommand 'fly'"),
    ];
    let pool = Pool::new();
    for (words, told) in cases {
        let ran = pool.run(words).await;
        assert_eq!(ran.exit_code, 2, "{words:?}");
        assert!(ran.notices.contains(told), "{words:?}: {}", ran.notices);
        assert!(ran.answers.is_empty(), "{words:?}");
    }
}

#[tokio::test]
async fn the_time_taken_for_a_bare_date_is_stated() {
    let pool = Pool::new();
    for (typed, taken) in [
        ("2026-12-28", "2026-12-28 00:00+08:00"),
        ("2026年12月28日", "2026-12-28 00:00+08:00"),
        ("fri", "00:00"),
    ] {
        let ran = pool.run(&with_order(&["quote", "--json", "--deadline", typed])).await;

        assert!(ran.json().is_object());
        assert!(ran.notices.starts_with(&format!("--deadline {typed} means {taken},")), "{}", ran.notices);
    }

    for typed in ["2026-12-28 00:00", "+9d", "明天0点"] {
        assert_eq!(pool.run(&with_order(&["quote", "--json", "--deadline", typed])).await.notices, "");
    }
}

#[tokio::test]
async fn the_commands_are_listed_in_chinese() {
    let help = bare(["millpool", "--error-lang=zh", "--help"].map(str::to_owned).to_vec()).await.answers;

    assert!(help.contains("工厂命令:\n  dispatch     查看派工单"), "{help}");
}

#[tokio::test]
async fn help_and_completions() {
    let help = bare(vec!["millpool".to_owned(), "--help".to_owned()]).await;
    assert_eq!(help.exit_code, 0);
    expect![[r#"
        Book, lend and manage idle machine time in an alliance of plants

        Usage: millpool [OPTIONS] <COMMAND>

        Commands for everyone:
          login        Check a token, and save it with the endpoints and the CA for later commands
          whoami       Show your role, company and duties, and when your token expires
          logout       Remove the saved token from this computer
          import       Import a spreadsheet: machines, calendar, orders
          export       Export a list as CSV or xlsx
          template     Write an example spreadsheet to fill in and import
          inspect      Estimate an NC program's cycle time, or measure a STEP model; works offline
          schema       Download the API's .proto files, the nodes' addresses and the CA
          completions  Print a shell completion script

        Commands for buyers:
          quote        Get options for an order (machines, dates, price, carbon) without booking
          book         Book an order and print the promise
          confirm      Confirm a held booking
          show         Show a booking with its promise, operations, details and disturbances
          list         List bookings
          amend        Change a booking's order and get a new promise; if refused, the old promise stands
          cancel       Cancel a booking that has not started and release its machine time
          explain      Explain why a booking or order cannot finish sooner, and what would help
          watch        Print changes as they happen, resuming on another node after a failure
          delivery     Resolve a short delivery: accept, remake
          quotations   Price a basket of parts: price, save, list, show, reprice, book, delete
          enquiry      Ask plants for a route and times: ask, list, show, answer, decline, book, close
          parts        Keep your part library: list, show, save, remove
          slots        Book a machine by the hour: list, book, extend, enable, disable, machines
          remote       Operate a machine remotely: open, close, list, show, store, start, pause and more

        Commands for plants:
          dispatch     Show a plant's dispatch list, with own and pool work in sequence
          jobs         Search your plants' current and past jobs
          report       Report work by hand: start, progress, pause, finish, scrap, down, up
          own          Plan your own orders: add, list, show, pin, replan, board, load, buy and more
          plan         Show the production plan
          plants       Manage plants: list, show, put
          machines     Manage machines: list, put
          calendar     Manage a plant's shifts and holidays: show, set, holiday, workday
          offers       Manage offers of machine time: list, create, except, withdraw
          block        Block machine time for your own work or maintenance
          overtime     List the overtime that plants have to staff
          prices       Manage a plant's prices for material, outside steps and delivery: show, set, remove
          kpi          Show machine utilisation, OEE and the other ISO 22400-2 indicators

        Commands for buyers and plants:
          todo         List what your company has to do or is waiting for
          act          Take a step on a booking: accept-job, counter, send, receive, message and more
          track        Show a booking's jobs, transfers and pieces, and the actions that are open to you
          timeline     Show a booking's events and messages
          events       List or follow your company's events, from a cursor
          drawings     Download a booking's drawings: get
          insights     Show promises kept, actual times, lost hours, refused demand, plan history or proofs
          company      Manage your company's settings: show, site, exclude, allow, channel
          people       Manage web app users: list, invite, approve, reset, sign-out and more
          tokens       Manage your company's tokens: list, create, revoke

        Commands for finance and auditors:
          charges      Show a booking's charges and their evidence
          statement    Show or save a buyer's or member's monthly statement
          disputes     Dispute a statement's line: list, open, answer, resolve, reverse
          billing      Keep the books: months, settlement, close, pay, reverse, correct, earlier, journal
          terms        Show or change the policy's commercial rules: fees, VAT, credits and credit limits
          value        Show what sharing is worth: income, ownership
          audit        Check the tamper-evident log: checkpoint, export, verify, records

        Commands for operators:
          status       Show the nodes, the leader, replication progress, plan statistics and warnings
          doctor       Check nodes, versions, clocks, disks, stores, backups, mail and agents, and show remedies
          nodes        Manage cluster nodes: list, add, remove, transfer-leader, snapshot
          backup       Back up the alliance's state and drawings
          restore      Show how to restore a backup
          members      Manage alliance members: list, put
          companies    Manage companies: list, suspend, reinstate, leave, close, link, unlink
          principals   Manage API identities and their tokens: list, put, revoke
          catalogue    Manage machine classes, materials and outside steps: show, add, remove
          policy       Manage the alliance's policy: get, put, preset and more

        Options:
          -h, --help     Print help
          -V, --version  Print version

        Connection:
              --endpoints <HOST:PORT,...>  Coordinators, in order of preference [env: MILLPOOL_ENDPOINTS]
              --ca <FILE>                  CA certificates (PEM); enables TLS, which is required to send a
                                           token to another host [env: MILLPOOL_CA]
              --tls-server-name <NAME>     Expected name in the coordinators' certificates, if not the host
                                           name [env: MILLPOOL_TLS_SERVER_NAME]
              --token-file <FILE>          File with the bearer token [env: MILLPOOL_TOKEN for the token
                                           itself, or MILLPOOL_TOKEN_FILE]
              --timeout <DURATION>         Time limit for a call, including retries
              --config <FILE>              Configuration file [default: millpool/config.toml in the user's
                                           configuration folder] [env: MILLPOOL_CLI_CONFIG]

        Display:
              --json                     Print JSON, using the API's field names
              --utc                      Read and print times in UTC instead of the local time zone
              --color <COLOR>            When to use colour; auto means on a terminal, unless NO_COLOR is
                                         set [default: auto] [possible values: auto, always, never]
              --error-lang <ERROR_LANG>  Language of the command list, errors, findings and events [env:
                                         MILLPOOL_LANG=] [default: en] [possible values: en, zh]

        Getting started (in the demo, use its endpoints, no CA, and the token buyer:visitor):
          millpool login --endpoints node1:7400,node2:7400,node3:7400 --ca ca.pem

        Examples:
          millpool whoami
          millpool quote --quantity 20 --material aluminium --size 200x120x60 --mass 3kg \
              --op 'mill setup=20m run=6m' --due +30d --reference PO-1001 --save quote.json
          millpool book --quote quote.json --cheapest --unique-reference
          millpool show --reference PO-1001
          millpool todo

        'millpool COMMAND --help' explains a command. 中文命令列表：millpool --error-lang zh --help

        Value formats:
          time      +5d, 'fri 17:00', 2026-11-28T17:00:00+08:00; a date alone means 00:00
          machine   its id or its name
          duration  90s, 20m, 1h30m, 5d
          money     1,234.56 (CNY)
          size      200x120x60 (mm)
          mass      800g, 3kg

        Exit codes:
          0  success
          1  refused: the request was rejected, and the reason is printed; or 'doctor' found an error
          2  usage error: a flag, value or file is invalid
          3  unavailable: no coordinator could handle the request, and nothing changed
          4  outcome unknown: a write may have been applied; the message says how to check
        A write interrupted by Ctrl-C prints the same advice and exits by the signal (shell status 130).
        An interrupted 'nodes' command prints nothing and may still complete; check 'millpool status'.
    "#]]
    .assert_eq(&help.answers);
    for shell in ["bash", "zsh", "fish"] {
        let words = ["millpool", "completions", shell];
        let script = bare(words.map(str::to_owned).to_vec()).await;
        assert!(script.exit_code == 0 && script.answers.contains("transfer-leader"), "{shell}");
    }
}
