//! The unified social credit code of GB 32100-2015, which is a Chinese company's tax number.

/// Its characters, in the order of their values. It leaves out I, O, S, V and Z.
const ALPHABET: &str = "0123456789ABCDEFGHJKLMNPQRTUWXY";
const LENGTH: usize = 18;

/// Why a number is no credit code.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Fault {
    Letter(char),
    CheckDigit,
}

/// Checks a number in capitals. One of another length is an older kind of tax number, and passes.
pub(super) fn check(number: &str) -> Result<(), Fault> {
    if number.len() != LENGTH {
        return Ok(());
    }
    let (mut sum, mut weight) = (0, 1);
    for (at, letter) in number.char_indices() {
        let value = ALPHABET.find(letter).ok_or(Fault::Letter(letter))?;
        // The weights are the powers of 3, and the check digit completes the sum to a multiple of 31.
        sum += value * if at == LENGTH - 1 { 1 } else { weight };
        weight = weight * 3 % ALPHABET.len();
    }
    if sum % ALPHABET.len() == 0 { Ok(()) } else { Err(Fault::CheckDigit) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_one_wrong_character_is_found() {
        const CODE: &str = "91350100M000100Y43";
        for at in 0..LENGTH {
            for letter in ALPHABET.chars() {
                let typed = format!("{}{letter}{}", &CODE[..at], &CODE[at + 1..]);
                assert_eq!(check(&typed).is_ok(), typed == CODE, "{typed}");
            }
        }
        assert_eq!(check("91350100MOOO1OOY43"), Err(Fault::Letter('O')));
        assert_eq!(check("350100123456789"), Ok(()));
    }
}
