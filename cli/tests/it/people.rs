//! Tests of `millpool people`.

use crate::fake::Fault;
use crate::fake::pool::{Pool, Ran};
use millpool_proto::v1::{Person, PersonAction, PersonStatus, Role};

const INVITE: &str = "invite purchasing --name Purchasing --role buyer --company acme --company-name Acme";

async fn people(pool: &Pool, words: &str) -> Ran {
    pool.run(&["people"].into_iter().chain(words.split(' ')).collect::<Vec<_>>()).await
}

#[tokio::test]
async fn an_invitation_is_printed_as_a_path_or_a_link() {
    let pool = Pool::new();
    let invited = people(&pool, INVITE).await;
    assert!(
        invited.answers.ends_with("\n/invitation#first-secret\n"),
        "{}{}",
        invited.answers,
        invited.notices
    );
    let person = pool.cluster.state.lock().unwrap().people["purchasing"].clone();
    assert_eq!(person.role(), Role::Buyer);
    assert_eq!([person.name, person.company_id, person.company_name], ["Purchasing", "acme", "Acme"]);

    let reset = people(&pool, "reset purchasing --web-url https://pool.example/").await.answers;
    assert!(reset.ends_with("\nhttps://pool.example/invitation#second-secret\n"), "{reset}");
    assert_eq!(people(&pool, "reset purchasing --json").await.json()["invitation"], "second-secret");
}

#[tokio::test]
async fn a_lost_invitation_says_how_to_get_another() {
    let pool = Pool::new();
    pool.node.fail_next([Fault::AnswerLost]);
    let ran = people(&pool, INVITE).await;
    assert_eq!(ran.exit_code, 0, "{}", ran.notices);
    assert!(!ran.answers.contains("/invitation#"), "{}", ran.answers);
    assert!(ran.notices.contains("millpool people reset purchasing"), "{}", ran.notices);
}

#[tokio::test]
async fn each_command_sends_its_action() {
    let pool = Pool::new();
    people(&pool, INVITE).await;
    for (words, action, company, join_existing) in [
        ("approve purchasing --company acme", PersonAction::Approve, "acme", false),
        ("approve purchasing --company acme --join-existing", PersonAction::Approve, "acme", true),
        ("reset purchasing", PersonAction::Reset, "", false),
        ("sign-out purchasing", PersonAction::SignOut, "", false),
        ("disable purchasing", PersonAction::Disable, "", false),
        ("enable purchasing", PersonAction::Enable, "", false),
    ] {
        let ran = people(&pool, words).await;
        assert!(ran.exit_code == 0 && ran.answers.contains("purchasing"), "{words}: {}", ran.notices);
        let sent = pool.cluster.state.lock().unwrap().person_updates.pop().unwrap();
        assert_eq!(
            (sent.action(), sent.company_id.as_str(), sent.join_existing),
            (action, company, join_existing)
        );
    }
    assert_eq!(people(&pool, "disable unknown").await.exit_code, 1);
}

#[tokio::test]
async fn only_a_removal_takes_the_flags_for_tokens_and_the_last_administrator() {
    let pool = Pool::new();
    for (flags, is_set) in [("", false), (" --revoke-tokens --confirm-last", true)] {
        let ran = people(&pool, &format!("remove purchasing{flags}")).await;
        assert_eq!(ran.answers, "Removed purchasing.\n", "{}", ran.notices);

        let sent = pool.cluster.state.lock().unwrap().person_removals.pop().unwrap();
        assert_eq!(
            (sent.login.as_str(), sent.revoke_tokens, sent.confirm_last),
            ("purchasing", is_set, is_set)
        );
    }

    assert_eq!(people(&pool, "disable purchasing --revoke-tokens").await.exit_code, 2);
}

#[tokio::test]
async fn an_applicants_text_is_listed_as_text() {
    let pool = Pool::new();
    let applicant = Person {
        login: "sales".to_owned(),
        status: PersonStatus::Applied.into(),
        application_note: "pumps\x1b[2J".to_owned(),
        ..Person::default()
    };
    pool.cluster.state.lock().unwrap().people.insert("sales".to_owned(), applicant);
    let listed = people(&pool, "list").await.answers;
    assert!(listed.contains("applied") && listed.contains("pumps\\u{1b}[2J"), "{listed}");
    assert_eq!(people(&pool, "list --json").await.json()["people"][0]["status"], "PERSON_STATUS_APPLIED");
}

#[tokio::test]
async fn bad_arguments_are_refused_before_anything_is_sent() {
    let pool = Pool::new();
    for (words, message) in [
        ("invite a.b --name A --role buyer", "--role buyer needs --company"),
        ("invite a.b --name A --role agent", "expected buyer, member, operator or auditor"),
        ("reset a.b --web-url pool.example", "e.g. https://pool.example"),
        ("approve a.b", "--company <ID>"),
    ] {
        let ran = people(&pool, words).await;
        assert!(ran.exit_code == 2 && ran.notices.contains(message), "{words}: {}", ran.notices);
    }
    assert!(pool.node.calls().is_empty());
}
