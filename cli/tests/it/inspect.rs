//! Tests of `millpool inspect`, which needs no cluster.

use crate::fake::pool::{Ran, bare};

/// `@` stands for the folder of the parts library's samples.
async fn inspect(line: &str) -> Ran {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../support/parts/tests/data/");
    bare(format!("millpool inspect {line}").split(' ').map(|word| word.replace('@', folder)).collect()).await
}

#[tokio::test]
async fn a_program_is_estimated_and_calibrated() {
    let program = inspect("@mill.nc --measured @mill.nc=200s --json").await.json();
    let fields =
        ["feed_length_mm", "cycle_s", "tools", "axes", "warnings"].map(|field| program[field].to_string());
    assert_eq!(fields, ["824.512", "200.0", "[1,2]", "3", "[]"]);
    assert!(
        program["cycle_low_s"].as_f64().unwrap() < 200.0 && program["cycle_high_s"].as_f64().unwrap() > 200.0
    );
}

#[tokio::test]
async fn a_model_gives_the_flags_of_its_stock() {
    let answers = inspect("@tube.step --density 2.7 --allowance 3").await.answers;
    assert!(answers.contains("--size D46x66 --mass 297g"), "{answers}");
    let missing = inspect("@absent.step").await;
    assert!(missing.exit_code == 2 && missing.notices.contains("absent.step"));
}

#[tokio::test]
async fn naming_the_control_ends_the_doubt() {
    let guessed = inspect("@huazhong.nc").await.answers;
    assert!(guessed.contains("line 5: this block suggests a Huazhong control"), "{guessed}");
    let chosen = inspect("@huazhong.nc --control HUAZHONG --machine lathe --unit mm --json").await.json();
    assert_eq!(["dialect", "warnings"].map(|field| chosen[field].to_string()), ["\"huazhong\"", "[]"]);
}
