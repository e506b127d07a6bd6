use super::*;
use clap::Parser as _;

fn load(args: &[&str]) -> Result<Config, BadSetting> {
    let args = std::iter::once("millpool-scheduler").chain(args.iter().copied());
    Config::load(Flags::try_parse_from(args).unwrap())
}

#[test]
fn a_single_development_node_needs_nothing_else() {
    let config = load(&["--single", "true", "--insecure-dev", "true"]).unwrap();
    assert_eq!(config.public_listen.port(), 7400);
    assert_eq!(config.initial_cluster.len(), 1);
}

#[test]
fn a_single_node_makes_its_own_operator() {
    let config = load(&["--single", "--data-dir", "/d"]).unwrap();
    assert_eq!(config.operator_token_file, Some(PathBuf::from("/d/operator.token")));
    assert!(!config.insecure_dev);
}

#[test]
fn the_example_file_is_accepted() {
    let example = concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/scheduler.toml");
    let config = load(&["--config", example]).unwrap();
    assert_eq!((config.node_id, config.initial_cluster.len()), (1, 3));
}

#[test]
fn flags_win_over_the_file() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "single = true\ninsecure_dev = true\nnode_id = 4\ncluster_id = 'file'")
        .unwrap();
    let path = file.path().to_str().unwrap();
    let config = load(&["--config", path, "--cluster-id", "flag"]).unwrap();
    assert_eq!((config.node_id, config.cluster_id.as_str()), (4, "flag"));
}

#[test]
fn what_is_wrong_is_named_with_what_is_accepted() {
    for (args, setting) in [
        (&[][..], "tls_cert"),
        (&["--single", "--public-listen", "10.0.0.1:7400"], "public_listen"),
        (&["--single", "--initial-cluster", "1=a:1/a:2,2=b:1/b:2"], "initial_cluster"),
        (&["--insecure-dev", "true", "--public-listen", "0.0.0.0:1"], "public_listen"),
        (&["--insecure-dev", "true", "--node-id", "0"], "node_id"),
        (&["--insecure-dev", "true", "--initial-cluster", "1=a:1"], "initial_cluster"),
        (&["--insecure-dev", "true", "--initial-cluster", "2=a:1/b:2"], "node_id"),
        (&["--insecure-dev", "true", "--initial-cluster", "1=a:1/b:2,1=a:1/b:2"], "initial_cluster"),
        (&["--insecure-dev", "true", "--log-format", "xml"], "log_format"),
        (&["--single", "--web-listen", "0.0.0.0:7480"], "web_listen"),
        (
            &["--single", "--insecure-dev", "--web-listen", "0.0.0.0:1", "--web-url", "https://a"],
            "web_listen",
        ),
        (&["--single", "--web-listen", "127.0.0.1:1", "--web-url", "https://a/pool"], "web_url"),
        (&["--single", "--web-listen", "127.0.0.1:1", "--web-tls-cert", "x"], "web_tls_key"),
        (&["--single", "--web-listen", "127.0.0.1:1", "--oidc-issuer", "http://idp.example"], "oidc_issuer"),
        (
            &["--single", "--web-listen", "127.0.0.1:1", "--oidc-issuer", "https://idp.example"],
            "oidc_client_id",
        ),
        (&["--single", "--web-url", "https://a"], "web_listen"),
        (&["--single", "--drawings", "s3://pool"], "s3_endpoint"),
        (
            &["--single", "--drawings", "s3://pool", "--s3-endpoint", "https://s3.example"],
            "s3_credentials_file",
        ),
        (&["--single", "--drawings", "ftp://pool"], "drawings"),
        (&["--single", "--web-trusted-proxies", "10.0.0.0/33"], "web_trusted_proxies"),
        (&["--single", "--oidc-client-auth", "jwt"], "oidc_client_auth"),
        (&["--single", "--oidc-login-claims", ","], "oidc_login_claims"),
        (&["--single", "--oidc-login-claims", "email,upn"], "oidc_login_claims"),
        (&["--single", "--web-listen", "127.0.0.1:1", "--web-tls"], "web_tls_cert"),
        (
            &["--single", "--web-listen", "0.0.0.0:1", "--web-tls=false", "--tls-cert=x", "--tls-key=y"],
            "web_listen",
        ),
        (&["--single", "--backup-keep", "3"], "backups"),
        (&["--single", "--backups", "b", "--backup-keep", "0"], "backup_keep"),
        (&["--single", "--solver-priority", "high"], "solver_priority"),
        (&["--single", "--demo"], "demo"),
        (&["--tls-cert", "x"], "tls_key"),
        (&["--single", "true", "--tls-cert", "x", "--tls-key", "y", "--clock-scale", "60"], "clock_scale"),
        (&["--tls-cert", "x", "--tls-key", "y"], "peer_ca"),
        (&["--single", "--otlp-endpoint", "collector:4317"], "otlp_endpoint"),
        (&["--single", "--otlp-endpoint", "http://c:4317", "--otlp-every-s", "0"], "otlp_every_s"),
        (&["--single", "--otlp-endpoint", "https://c:4317"], "otlp_ca"),
    ] {
        assert_eq!(load(args).unwrap_err().setting, setting, "{args:?}");
    }
}

#[test]
fn meters_are_sent_nowhere_unless_a_collector_is_named() {
    assert_eq!(load(&["--single"]).unwrap().otlp, None);
    let named = load(&["--single", "--otlp-endpoint", "http://127.0.0.1:4317"]).unwrap().otlp.unwrap();
    assert_eq!((named.endpoint.as_str(), named.every_s), ("http://127.0.0.1:4317", 10));
    let refused = load(&["--single", "--otlp-endpoint", "http://c:4317/v1/metrics"]).unwrap_err();
    let said =
        "otlp_endpoint is \"http://c:4317/v1/metrics\"; accepted: http://host:port or https://host:port";
    assert!(refused.to_string().starts_with(said), "{refused}");
}

#[test]
fn settings_without_an_end_are_refused() {
    let refused = load(&["--config", "/dev/zero"]).unwrap_err().to_string();
    assert!(refused.contains("/dev/zero") && refused.contains("at most 16777216 bytes"), "{refused}");
}

#[test]
fn an_unknown_setting_in_the_file_is_refused() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "sinlge = true").unwrap();
    let refused = load(&["--config", file.path().to_str().unwrap()]).unwrap_err();
    assert!(refused.to_string().contains("sinlge"), "{refused}");
}

#[test]
fn an_overridden_store_is_noticed() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "single = true\ndrawings = '/a'\nbackups = '/b'").unwrap();
    let flags =
        Flags::parse_from(["", "--config", file.path().to_str().unwrap(), "--drawings=/a", "--backups=/c"]);
    assert_eq!(Config::load(flags).unwrap().overridden_stores, ["backups"]);
}

#[test]
fn only_restore_takes_drill_and_then_needs_no_reason() {
    let parse = |line: &str| Flags::try_parse_from(line.split(' '));
    for (line, drill, given) in [
        ("m restore f --drill --single", true, "drill"),
        ("m restore f --reason monthly --drill --single", true, "monthly"),
        ("m restore f --reason flood --single", false, "flood"),
    ] {
        let flags = parse(line).unwrap();
        let Some(Act::Restore { reason, drill: is_drill, .. }) = flags.act else { panic!("{line}") };
        assert_eq!((reason.as_str(), is_drill), (given, drill), "{line}");
    }
    for line in ["m restore f", "m --drill", "m salvage f --drill", "m init a n1 --drill"] {
        assert!(parse(line).is_err(), "{line}");
    }
}

/// This only reads settings; no authority is contacted.
#[test]
fn acme_names_what_it_lacks() {
    let complete = "--single --acme --web-listen=0.0.0.0:443 --web-url=https://Pool.example/ --tls-cert=c --tls-key=k \
                    --acme-key-file=a";
    let changed = |from: &str, to: &str| {
        let line = format!("m {}", complete.replace(from, to));
        Config::load(Flags::parse_from(line.split_whitespace())).map(|config| config.acme)
    };
    let acme = changed("", "").unwrap().unwrap();
    assert_eq!((acme.name.as_str(), acme.listen.to_string().as_str()), ("pool.example", "0.0.0.0:80"));
    assert!(changed("--acme ", "--acme=false ").unwrap().is_none());
    for (from, to, setting) in [
        ("--acme ", "", "acme"),
        ("--web-listen=0.0.0.0:443", "", "web_listen"),
        (":443", ":80", "acme_listen"),
        ("Pool.example", "10.0.0.1", "web_url"),
        ("https", "http", "web_url"),
        ("--tls-cert=c --tls-key=k", "", "tls_cert"),
        ("--acme-key-file=a", "", "acme_key_file"),
        ("--single", "--single --web-tls=false", "web_tls"),
        ("--single", "--single --web-tls-cert=w --web-tls-key=k", "web_tls_cert"),
        ("--single", "--single --acme-directory=http://ca.example", "acme_directory"),
    ] {
        assert_eq!(changed(from, to).unwrap_err().setting, setting, "{from} to {to}");
    }
}
