//! Mermaid's sequence diagrams.

use super::{captions, compile, diagram, errors};

#[test]
fn decoration_adds_no_events() {
    let text = "\u{feff}---\r\ntitle: Login\r\n---\n%%{init:\n{'theme': 'dark'}}%%\nsequenceDiagram\naccDescr {\nA->>B: no\n}\n\
        box Aqua Us\nactor B as The<br/>user\nparticipant A@{ \"alias\": \"API\" }\nend\n%% A->>B: no; A->>B: no\nautonumber 10 5\n\
        B->>+A: Bob #9829; n1#59; #lt;br#gt;; A-->>-B: ok: 200\nactivate A\nNote over A,B: Both\nnote left of A: logs";
    assert_eq!(compile(text).title, "Login");
    assert_eq!(captions(text)[2], "Both");
    assert_eq!(
        diagram(text),
        "Timelines of The user, API. The user: 10. Bob ♥ n1; <br> (1,0). API: receive (1,1) from The user. \
         API: 15. ok: 200 (1,2). The user: receive (2,2) from API. API: logs (1,3). Simplified: a note over several participants is a caption."
    );
}

#[test]
fn arrows_have_their_directions() {
    let read = |arrow: &str| captions(&format!("sequenceDiagram\nn2{arrow}n1: m")).join(" ");
    for arrow in ["->", "-->", "->>", " -->> ", "-)", "--)", "-|/", r"--\\", "()->>()"] {
        assert_eq!(read(arrow), "n2 sends m to n1.", "{arrow}");
    }
    assert_eq!(read("/|--"), "n1 sends m to n2.");
    assert_eq!(read("<<->>"), "n2 sends m to n1. n1 sends m to n2.");
    assert_eq!(read("--x"), "n2 sends m to n1, but it is not received.");
}

#[test]
fn the_figure_says_how_blocks_were_simplified() {
    let text = "sequenceDiagram\nloop daily\nalt ok\nA->>B: x\nelse\npar\nA->>B: no\nand\nA->>B: no\nend\nend\nbreak\nA->>B: no\nend\nB->>A: y\nend";
    assert_eq!(captions(text), ["A sends x to B.", "B sends y to A."]);
    assert!(
        diagram(text)
            .ends_with("Simplified: loops play once; only the first branch of an alt plays; break blocks are skipped.")
    );
}

#[test]
fn mistakes_are_reported_with_their_lines() {
    for line in
        ["A=>B: x", "A->>B", "A->>>B: x", "A->>B,C: x", "A->>B: x; y", "else", "end", "loop", "Note A: x", "%%{init"]
    {
        let errors = errors(&format!("sequenceDiagram\nA->>B: x\n{line}"));
        assert!(errors.len() == 1 && errors[0].starts_with("line 3"), "{line}: {errors:?}");
    }
}

#[test]
fn a_hash_that_begins_no_entity_begins_a_comment() {
    for (commented, clean) in [
        ("A->>B: hello # Acme; B->>A: Acme", "A->>B: hello"),
        ("A->>B: order #35;1#Acme", "A->>B: order #35;1"),
        ("A->>B: x\nNote over A: logs #Acme", "A->>B: x\nNote over A: logs"),
        ("A->>B: x\nNote over A,B: Both # Acme", "A->>B: x\nNote over A,B: Both"),
        ("loop A->B #Acme: x; Acme\nA->>B: x\nend#Acme", "loop A->B\nA->>B: x\nend"),
        ("alt a: b # Acme\nA->>B: x\nelse # Acme\nend", "alt a: b\nA->>B: x\nelse\nend"),
        ("title T # Acme\nautonumber # Acme\nA->>B: x", "title T\nautonumber\nA->>B: x"),
        ("A->>B: x\nactivate B # Acme: x", "A->>B: x\nactivate B"),
        ("actor A as Ann #Acme\nA->>B: x", "actor A as Ann\nA->>B: x"),
        ("actor A@{ 'alias': 'a # b' } # Acme\nA->>B: x", "actor A@{ 'alias': 'a # b' }\nA->>B: x"),
        ("actor A@{\n'alias': 'a # b'\n} # Acme\nA->>B: x", "actor A@{\n'alias': 'a # b'\n}\nA->>B: x"),
    ] {
        let commented = format!("sequenceDiagram # Acme\n{commented}");
        let clean = format!("sequenceDiagram\n{clean}");
        assert_eq!(scenario::for_readers(&commented).unwrap(), clean);
        assert_eq!(captions(&commented), captions(&clean), "{commented}");
        assert_eq!(diagram(&commented), diagram(&clean), "{commented}");
        assert_eq!(compile(&commented).title, compile(&clean).title);
    }
}

#[test]
fn a_hash_stays_in_an_id_and_in_a_quoted_title() {
    let text = "---\ntitle: \"Bug #7\" # Acme\n---\nsequenceDiagram\nparticipant N#1\nN#1->>N #2: order #35;3";
    assert_eq!(compile(text).title, "Bug #7");
    assert_eq!(captions(text), ["N#1 sends “order #3” to N #2."]);
    assert_eq!(scenario::for_readers(text).unwrap(), text.replace(" # Acme", ""));
}
