//! The fields of an encoded protobuf message, for large messages that are not decoded whole.

/// A field's value. Segments and snapshots have no other wire types at their top levels.
pub(crate) enum Value<'a> {
    Number(u64),
    Bytes(&'a [u8]),
}

/// Takes the first field off `rest`, with its number; None if it is malformed or of another wire type.
pub(crate) fn take_field<'a>(rest: &mut &'a [u8]) -> Option<(u64, Value<'a>)> {
    let key = take_varint(rest)?;
    let number = take_varint(rest)?;

    let value = match key & 7 {
        0 => Value::Number(number),
        2 if number <= rest.len() as u64 => {
            let (bytes, after) = rest.split_at(number as usize);
            *rest = after;
            Value::Bytes(bytes)
        }
        _ => return None,
    };
    Some((key >> 3, value))
}

fn take_varint(rest: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    let mut shift = 0;

    while let [byte, after @ ..] = *rest
        && shift < u64::BITS
    {
        *rest = after;
        number |= u64::from(*byte & 0x7f) << shift;
        if *byte < 0x80 {
            return Some(number);
        }
        shift += 7;
    }
    None
}
