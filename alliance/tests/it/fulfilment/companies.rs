//! Companies' settings, alerts and the limits on messages.

use super::shop::*;
use millpool_alliance::Format;
use millpool_alliance::details::Drawing;

fn robot(target: &str) -> Channel {
    let (secret, language, last_error) = Default::default();
    Channel {
        name: "group".into(),
        kind: ChannelKind::Wecom,
        target: target.into(),
        secret,
        language,
        delivered: 0,
        last_error,
    }
}

#[test]
fn an_excluded_company_loses_provisional_work_and_gets_no_more() {
    let mut shop = Shop::new();
    let excluded_members = vec![MemberId::trusted("a")];
    shop.book(
        with_options(shaft(1), OrderOptions { excluded_members, ..Default::default() }),
        &[("c", SOON + 3 * DAY)],
    );
    shop.settings("bo", |company| company.excluded_members = vec![MemberId::trusted("c")]).unwrap();
    assert_eq!(
        ["a", "c", "b"].map(|plant| shop.replan(PlanKind::Repair, plant, SOON).is_ok()),
        [false, false, true]
    );
}

#[test]
fn a_position_moves_only_an_own_plant() {
    let mut shop = Shop::new();
    let position = Some(Position { latitude_e6: 29_663_000, longitude_e6: 106_651_000 });
    let site = Site { plant: Some(PlantId::trusted("a")), position, ..Site::default() };
    shop.settings("b", |company| company.sites = vec![site.clone()]).unwrap_err();
    shop.settings("a", |company| company.sites = vec![site]).unwrap();
    let plant = shop.alliance.state.plants().values().next().unwrap();
    assert!((plant.east_m - 9672).abs() < 25 && plant.north_m == 11_119, "{plant:?}");
}

#[test]
fn a_webhook_stays_within_the_allowed_origins() {
    let mut shop = Shop::new();
    for url in [
        "https://qyapi.weixin.qq.com.example/x",
        "https://qyapi.weixin.qq.com@other.example/",
        "http://qyapi.weixin.qq.com/x",
    ] {
        assert_eq!(
            shop.settings("a", |company| company.channels = vec![robot(url)]).unwrap_err().field,
            "company.channels[0].target"
        );
    }
}

#[test]
fn alerts_wait_until_they_are_delivered() {
    let (mut shop, channel) = (Shop::new(), robot("https://qyapi.weixin.qq.com/send?key=1"));
    shop.settings("a", |company| company.channels = vec![channel.clone()]).unwrap();
    shop.settings("a", |company| company.channels = vec![robot(&channel.shown_target())]).unwrap();
    assert_eq!(shop.alliance.state.companies().get(&account("a")).unwrap().channels, [channel]);
    shop.book(shaft(2), &[("b", SOON), ("a", SOON + 3 * DAY)]);
    shop.on_job("bo", Action::Message, "b").unwrap();
    let waiting = |shop: &Shop| -> Vec<String> {
        shop.alliance
            .state
            .alerts_after(&account("a"), 0)
            .map(|alert| format!("{} {} {}", alert.number, alert.summary.id(), alert.reference))
            .collect()
    };
    assert_eq!(waiting(&shop), ["1 event-channel-test ", "2 event-job-planned "]);
    shop.fulfil(
        "op",
        Fulfil::Delivered(Delivered {
            account: account("a"),
            channel: "group".into(),
            number: 2,
            error: String::new(),
        }),
    )
    .unwrap();
    shop.until(SOON + 2 * DAY);
    assert_eq!(waiting(&shop), ["3 event-job-accepted-by-rule PO-1"]);
}

#[test]
fn messages_are_limited_without_blocking_a_decline() {
    let mut shop = Shop::new();
    shop.book(shaft(1), &[("a", SOON)]);
    assert_eq!(
        shop.act("a", Action::Message, shop.job("a").id, |act| act.text = "长".repeat(501))
            .unwrap_err()
            .field,
        "text"
    );
    assert_eq!((0..102).filter(|_| shop.on_job("a", Action::Message, "a").is_ok()).count(), 100);
    shop.on_job("bo", Action::Message, "a").unwrap();
    shop.on_job("a", Action::DeclineJob, "a").unwrap();
}

#[test]
fn an_operator_hears_of_a_disputed_count_only_once_it_is_escalated() {
    let mut shop = super::fair::fair(Default::default());
    let channel = robot("https://qyapi.weixin.qq.com/send?key=1");
    shop.settings("op", |company| company.channels = vec![channel]).unwrap();
    let alerts = |shop: &Shop| {
        let all = shop.alliance.state.alerts_after(&Account::Fee, 0);
        all.filter(|alert| alert.summary.id() == "event-needs-operator").count()
    };

    shop.book(shaft(1), &[("a", SOON)]);
    shop.make(0);
    shop.answer("a", TodoKind::Send, Action::Send);
    shop.act("bo", Action::Receive, shop.subject("bo", TodoKind::Receive), |act| act.pieces = 15).unwrap();
    assert_eq!(alerts(&shop), 0);

    shop.until(MONDAY + 4 * DAY);
    assert_eq!(alerts(&shop), 1);
}

#[test]
fn a_message_can_carry_an_archive_from_format_18() {
    for (format, refused_field) in [(Format::V17, Some("files[0].name")), (Format::V18, None)] {
        let mut shop = Shop::in_format(format, Default::default());
        shop.book(shaft(1), &[("a", SOON)]);

        let files = vec![Drawing { name: "shaft.zip".into(), ..drawing(1) }];
        let sent = shop.act("bo", Action::Message, shop.job("a").id, |act| act.files = files);
        assert_eq!(sent.err().map(|refusal| refusal.field).as_deref(), refused_field);
    }
}
