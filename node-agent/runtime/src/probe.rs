//! The `probe` command: passes a URL to the protocol that has its scheme.

use crate::{protocols, recording};
use millpool_agent_core::fault::printable;
use millpool_agent_core::probe::{Report, Request};
use url::Url;

/// Exit code when the endpoint cannot be read.
const EXIT_UNAVAILABLE: u8 = 69;
/// How long a probe listens for signals before it records them, s.
const LISTEN_BEFORE_RECORDING_S: u64 = 10;

/// Runs the command and returns its exit code.
pub fn run(request: Request) -> u8 {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    match runtime.map_err(|error| error.to_string()).and_then(|runtime| runtime.block_on(probe(request))) {
        Ok(report) => {
            // A reader that has gone needs no more.
            let _ = std::io::Write::write_all(&mut std::io::stdout(), report.as_bytes());
            0
        }
        Err(why) => {
            eprintln!("millpool-node-agent probe: {}", printable(&why));
            EXIT_UNAVAILABLE
        }
    }
}

/// Reads the endpoint and returns the report, or why it cannot be read.
pub async fn probe(request: Request) -> Result<String, String> {
    let Some(path) = &request.record else { return describe(request).await };

    let mut brief = request.clone();
    brief.seconds = brief.seconds.min(LISTEN_BEFORE_RECORDING_S);
    recording::record(&request, path, Box::pin(describe(brief))).await.map_err(|error| format!("{error:#}"))
}

async fn describe(mut request: Request) -> Result<String, String> {
    // MTConnect has no presets, so this is JSON.
    if request.preset.is_some() && request.url.starts_with("http") {
        request.url.insert_str(0, "json+");
    }
    request.url = with_default_port(&request.url);
    let (url, mut report) = (&request.url, Report::default());
    let parsed = Url::parse(url);
    let scheme = parsed.as_ref().map_or("", Url::scheme);
    protocols::probe(scheme, &request, &mut report).await.unwrap_or_else(|| {
        let schemes = protocols::schemes().map(|(scheme, _)| format!("{scheme}://"));
        Err(format!("URL = {url:?}: expected {}", protocols::one_of(schemes)))
    })?;
    Ok(report.text)
}

/// Adds the protocol's standard port if the URL has none, because the configuration requires one.
fn with_default_port(given: &str) -> String {
    let Ok(mut url) = Url::parse(given) else { return given.to_owned() };
    let Some((scheme, Some(port))) = protocols::schemes().find(|(known, _)| *known == url.scheme()) else {
        return given.to_owned();
    };

    let is_added = url.port().is_none() && url.set_port(Some(port)).is_ok();
    let complete = if is_added { url.as_str() } else { given };
    if scheme == "opc.tcp" { complete } else { complete.trim_end_matches('/') }.to_owned()
}

#[cfg(test)]
mod tests {
    use super::with_default_port;

    #[test]
    fn a_missing_port_is_the_standard_one() {
        for (given, used) in [
            ("opc.tcp://cnc/ua", "opc.tcp://cnc:4840/ua"),
            ("opc.tcp://cnc:4841/ua/", "opc.tcp://cnc:4841/ua/"),
            ("mqtt://[::1]/", "mqtt://[::1]:1883"),
            ("mqtts://broker", "mqtts://broker:8883"),
            ("http://cnc", "http://cnc"),
            ("cnc", "cnc"),
        ] {
            assert_eq!(with_default_port(given), used);
        }
    }
}
