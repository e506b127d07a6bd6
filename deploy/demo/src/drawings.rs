//! Sample drawings as PDF.

use millpool_cli::client::Client;
use millpool_demo::patience::eventually;
use millpool_proto::v1::Drawing;

/// Uploads a drawing. It is refused while no second node can keep a copy, as when the others are still starting.
pub(crate) async fn upload(client: &Client, name: &str, pdf: &[u8]) -> anyhow::Result<Drawing> {
    eventually("uploading a drawing", async || Ok(client.upload_drawing(name, pdf.to_vec().into()).await?))
        .await
}

/// A one-page drawing of a flange with six holes.
pub(crate) fn flange() -> Vec<u8> {
    let circle = |x: f64, y: f64, r: f64| {
        let point = |step: u32| f64::from(step * 5).to_radians().sin_cos();
        let sides = (1..=72).map(point).map(|(sin, cos)| format!("{:.1} {:.1} l ", x + r * cos, y + r * sin));
        format!("{:.1} {y:.1} m {}S\n", x + r, sides.collect::<String>())
    };
    let holes = (0..6)
        .map(|k| f64::from(k * 60).to_radians().sin_cos())
        .map(|(sin, cos)| circle(280.0 + 135.0 * cos, 320.0 + 135.0 * sin, 13.5));
    let page = format!(
        "1.5 w 20 20 802 555 re S 520 20 302 70 re S 600 140 54 360 re S\n{}{}{}\
         0.4 w [12 3 2 3] 0 d {}80 320 m 680 320 l 280 120 m 280 520 l S\n\
         BT /F 16 Tf 535 62 Td (FLANGE 120 x 18, 6061-T6) Tj /F 10 Tf 0 -24 Td (Bore 40 H7. Six holes 9 on 90. Sample drawing.) Tj ET",
        circle(280.0, 320.0, 180.0),
        circle(280.0, 320.0, 60.0),
        holes.collect::<String>(),
        circle(280.0, 320.0, 135.0),
    );
    pdf(&page)
}

/// A one-page drawing of a stepped shaft with a keyway of this length.
pub(crate) fn shaft(keyway_mm: u32) -> Vec<u8> {
    pdf(&format!(
        "1.5 w 20 20 802 555 re S 520 20 302 70 re S 150 245 210 150 re S 360 236 195 168 re S 555 252 120 136 re S\n\
         180 299 {} 42 re S 0.4 w [12 3 2 3] 0 d 120 320 m 705 320 l S\n\
         BT /F 16 Tf 535 62 Td (SHAFT CDZ-60, 40Cr) Tj /F 10 Tf 0 -24 Td (Keyway 14 N9 x {keyway_mm}. Sample drawing.) Tj ET",
        3 * keyway_mm
    ))
}

fn pdf(page: &str) -> Vec<u8> {
    let objects = [
        "<</Type/Catalog/Pages 2 0 R>>".to_owned(),
        "<</Type/Pages/Kids[3 0 R]/Count 1>>".to_owned(),
        "<</Type/Page/Parent 2 0 R/MediaBox[0 0 842 595]/Contents 4 0 R/Resources<</Font<</F 5 0 R>>>>>>"
            .to_owned(),
        format!("<</Length {}>>stream\n{page}\nendstream", page.len()),
        "<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>".to_owned(),
    ];
    let (mut file, mut index) = ("%PDF-1.4\n".to_owned(), "xref\n0 6\n0000000000 65535 f \n".to_owned());
    for (object, number) in objects.iter().zip(1..) {
        index += &format!("{:010} 00000 n \n", file.len());
        file += &format!("{number} 0 obj\n{object}\nendobj\n");
    }
    format!("{file}{index}trailer<</Size 6/Root 1 0 R>>\nstartxref\n{}\n%%EOF\n", file.len()).into_bytes()
}
