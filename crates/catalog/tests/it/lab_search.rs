//! The lab search of the home page.

fn found(query: &str) -> Vec<&'static str> {
    catalog::matching_labs(query).iter().map(|lab| lab.card.id).collect()
}

#[test]
fn an_empty_query_matches_every_lab() {
    assert_eq!(found("  ").len(), catalog::catalog().labs.len());
}

#[test]
fn every_word_must_match_in_any_order_and_case() {
    assert!(found("ELECTION raft").contains(&"raft-election"));
    assert!(!found("ELECTION raft").contains(&"hash-ring"));
    assert_eq!(found("raft xyzzy"), [""; 0]);
}

#[test]
fn a_lab_is_found_by_its_aliases_topics_and_tours() {
    for lab in catalog::catalog().iter() {
        let card = &lab.card;
        let tours = catalog::catalog().tours_of(card.id).map(|tour| tour.title);
        for query in card.aliases.iter().chain(card.topics).copied().chain(tours) {
            assert!(found(query).contains(&card.id), "{query} does not find {}", card.id);
        }
    }
}
