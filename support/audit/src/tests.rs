use crate::*;

/// A log with one record per byte.
fn tree(records: &[u8]) -> MemoryTree {
    records.chunks(1).map(leaf_hash).collect()
}

fn signed(origin: &str, records: &[u8], backups: &[(&str, usize)]) -> Signed {
    let root_of = |size: usize| root(size as u64, &tree(records)).unwrap();
    let fork = |&(origin, size): &(&str, usize)| Fork {
        origin: origin.into(),
        size: size as u64,
        root: root_of(size),
    };
    let checkpoint = Checkpoint {
        origin: origin.into(),
        size: records.len() as u64,
        root: root_of(records.len()),
        forks: backups.iter().map(fork).collect(),
    };
    let signed = Signed::open(&Signer::from_seed(&[7; 32]).sign(&checkpoint)).unwrap();
    assert_eq!(signed.checkpoint, checkpoint);
    signed
}

fn check_continuity(
    kept: &Signed,
    origin: &str,
    records: &[u8],
    backups: &[(&str, usize)],
) -> Result<Continuity, Error> {
    let proof = prove_consistency(kept.checkpoint.size, records.len() as u64, &tree(records));
    signed(origin, records, backups).follows(kept, &proof.unwrap_or_default())
}

#[test]
fn the_root_matches_the_certificate_transparency_test_vector() {
    let tree: MemoryTree = [&b""[..], b"\x00", b"\x10"].into_iter().map(leaf_hash).collect();
    let hash = root(3, &tree).unwrap();
    assert_eq!(hex::encode(hash), "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77");
}

#[test]
fn a_proof_holds_only_for_its_own_record_and_position() {
    let tree = tree(&Vec::from_iter(0..20));
    for size in 1..=20 {
        let top = root(size, &tree).unwrap();
        for index in 0..size {
            let (leaf, proof) = (leaf_hash(&[index as u8]), prove_inclusion(index, size, &tree).unwrap());
            assert!(verify_inclusion(index, &leaf, size, &top, &proof));
            assert!(!verify_inclusion(index + 1, &leaf, size, &top, &proof));
            assert!(!verify_inclusion(index, &leaf_hash(b"other"), size, &top, &proof));
        }
    }
    assert!(root(21, &tree).is_err());
}

#[test]
fn an_altered_dropped_or_reordered_record_is_detected() {
    let kept = signed("a", b"12345", &[]);
    assert_eq!(check_continuity(&kept, "a", b"12345", &[]), Ok(Continuity::Extends));
    assert_eq!(check_continuity(&kept, "a", b"1234567", &[]), Ok(Continuity::Extends));
    assert_eq!(check_continuity(&signed("a", b"", &[]), "a", b"1", &[]), Ok(Continuity::Extends));
    for records in ["12x4567", "124567", "1324567", "1234x"] {
        assert_eq!(
            check_continuity(&kept, "a", records.as_bytes(), &[]),
            Err(Error::Rewritten(5)),
            "{records}"
        );
    }
    assert_eq!(check_continuity(&kept, "a", b"1234", &[]), Err(Error::Shorter { kept: 5, size: 4 }));
    let stranger = Signed::open(&Signer::from_seed(&[8; 32]).sign(&kept.checkpoint)).unwrap();
    assert_eq!(stranger.follows(&kept, &[]), Err(Error::OtherKey));
}

#[test]
fn a_restore_is_accepted_only_if_declared() {
    let kept = signed("a", b"12345", &[]);
    assert_eq!(check_continuity(&kept, "b", b"123x", &[]), Err(Error::OtherLog));
    assert_eq!(
        check_continuity(&kept, "b", b"123x", &[("a", 3)]),
        Ok(Continuity::Forked { shared: 3, lost: 2 })
    );
    assert_eq!(
        check_continuity(&kept, "b", b"123456x", &[("a", 6)]),
        Ok(Continuity::Forked { shared: 5, lost: 0 })
    );
    assert_eq!(check_continuity(&kept, "b", b"1x3456x", &[("a", 6)]), Err(Error::Rewritten(5)));

    let kept = signed("b", b"123x", &[("a", 3)]);
    assert_eq!(
        check_continuity(&kept, "c", b"123y", &[("a", 3)]),
        Ok(Continuity::Forked { shared: 3, lost: 1 })
    );
    assert_eq!(check_continuity(&kept, "b", b"123y", &[("a", 3)]), Err(Error::Rewritten(4)));
    assert_eq!(check_continuity(&kept, "a", b"12345", &[]), Err(Error::OtherLog));
}

#[test]
fn every_changed_byte_of_a_note_is_refused() {
    let note = signed("两江 +\n", b"123", &[("a b", 2)]).note();
    for at in 0..note.len() {
        let mut changed = note.clone().into_bytes();
        changed[at] ^= 1;
        assert!(Signed::open(&String::from_utf8_lossy(&changed)).is_err(), "byte {at}");
    }
}

fn update(
    history: &mut History,
    origin: &str,
    records: &[u8],
    backups: &[(&str, usize)],
) -> Result<Continuity, Error> {
    let fetch = |since| {
        let proof = prove_consistency(since, records.len() as u64, &tree(records)).unwrap_or_default();
        futures::future::ok::<_, ()>((signed(origin, records, backups).note(), proof))
    };
    futures::executor::block_on(history.update(fetch)).unwrap().map_err(|rejected| rejected.error)
}

#[test]
fn a_restore_cannot_hide_a_change_before_its_backup() {
    let mut history = History::default();
    update(&mut history, "a", b"12", &[]).unwrap();
    update(&mut history, "a", b"12345", &[]).unwrap();
    let before = history.clone();
    assert_eq!(update(&mut history, "b", b"x23y", &[("a", 3)]), Err(Error::Rewritten(2)));
    assert_eq!(history, before);
    assert_eq!(
        update(&mut history, "b", b"123y", &[("a", 3)]),
        Ok(Continuity::Forked { shared: 3, lost: 2 })
    );
    assert_eq!(update(&mut history, "b", b"123yz", &[("a", 3)]), Ok(Continuity::Extends));
}

#[test]
fn the_file_is_bounded_and_versioned() {
    let mut history = History::default();
    for size in 1..KEPT_MAX + 10 {
        update(&mut history, "a", &vec![0; size], &[]).unwrap();
    }
    let text = history.text();
    assert_eq!(text.matches('—').count(), KEPT_MAX);
    assert!(text.starts_with("a\n265\n") && text.contains(&signed("a", &[0], &[]).note()));
    assert_eq!(History::parse(&text.replace('\n', " \r\n")), Ok(history));
    assert_eq!(History::parse(&text.replace("checkpoints 1", "checkpoints 2")), Err(Error::Version));
    assert_eq!(History::parse(""), Err(Error::Malformed("checkpoint file")));
}

#[test]
fn a_rotated_key_follows_its_predecessors_and_no_other() {
    let tree: MemoryTree = b"123456".chunks(1).map(leaf_hash).collect();
    let signed = |signer: &Signer, size| {
        let head =
            Checkpoint { origin: "log".into(), size, root: root(size, &tree).unwrap(), forks: Vec::new() };
        Signed::open(&signer.sign(&head)).unwrap()
    };
    let follows = |new: &Signed, kept: &Signed| {
        new.follows(kept, &prove_consistency(kept.checkpoint.size, new.checkpoint.size, &tree).unwrap())
    };
    let first = || Signer::from_seed(&[1; 32]);
    let (kept, head) = (signed(&first(), 2), signed(&first().rotate(&[2; 32], 2).rotate(&[3; 32], 4), 5));
    assert_eq!(follows(&head, &kept), Ok(Continuity::Extends));
    assert_eq!(History::parse(&head.note()).unwrap().newest(), Some(&head));
    assert_eq!(follows(&signed(&first(), 6), &head), Err(Error::OtherKey), "a retired key");
    assert!(!head.succeeds(&signed(&first(), 3)), "signed after its retirement");
    let stranger = Signer::from_seed(&[9; 32]).rotate(&[3; 32], 4);
    assert_eq!(follows(&signed(&stranger, 5), &kept), Err(Error::OtherKey));
}
