//! The parts of an address that would have no effect are reported.

use catalog::{address, ignored_params};

/// The places of all problems that the page reports for an address.
fn reported(text: &str) -> Vec<String> {
    let link = session::link::encode(&session::Run::of_lab(catalog::catalog(), "paxos").unwrap()).unwrap();
    let text = text.replace("#RUN", &link);
    let (query, fragment) = text.split_at(text.find('#').unwrap_or(text.len()));
    let query: Vec<(String, String)> = query
        .split('&')
        .filter_map(|pair| pair.split_once('='))
        .map(|(key, value)| (key.into(), value.into()))
        .collect();

    let mut options = address::read(&query, fragment);
    options.problems.extend(ignored_params::find(&query, fragment, &options));
    options.read_run().unwrap();
    options.problems.iter().map(|problem| problem.split(':').next().unwrap().to_owned()).collect()
}

#[test]
fn a_parameter_that_another_part_of_the_address_overrules_is_reported() {
    for (text, places) in [
        ("embed=1&compare=fixed-timeout#scenario=raft", &["compare"][..]),
        (
            "variant=correct&seed=2&set.nodes=3&sites=0&tour=two-generals#scenario=raft",
            &["variant", "seed", "set.nodes", "sites", "tour"],
        ),
        ("tour=cut-the-leader-off&compare=fixed-timeout&lens=checks&t=1s&speed=2", &["compare", "lens", "t", "speed"]),
        ("seed=2&variant=reuses-ballot&set.nodes=5#RUN", &["seed", "variant", "set.nodes"]),
        ("tour=paxos-explained#RUN", &["tour"]),
        ("challenge=race/end-at-two&seed=2&compare=no-lock&t=1s&tour=two-generals", &["seed", "compare", "t", "tour"]),
        ("challenge=race/end-at-two#scenario=raft", &["challenge"]),
        ("recording=test.json&seed=2&compare=correct#RUN", &["seed", "compare", "link"]),
        ("compare=fixed-timeout", &["compare"]),
        ("lab=paxos&t=1s&at=2s", &["at"]),
        ("lab=paxos&embed=1&lens=checks", &["lens"]),
        ("lab=paxos&embed=1&guide=0&chrome=none&lens=checks", &["lens"]),
        ("lab=paxos&stage=ring", &["stage"]),
        ("lab=idempotency&variant=no-key&set.key=on", &["set.key"]),
    ] {
        assert_eq!(reported(text), places, "{text}");
    }
}

#[test]
fn parameters_that_work_together_are_not_reported() {
    for text in [
        "lab=paxos&variant=reuses-ballot&seed=2&set.nodes=5&compare=correct&t=1s&speed=2&lens=checks",
        "lab=paxos&compare=reuses-ballot&name.n1=Oslo&t=1s#RUN",
        "challenge=race/end-at-two&t=1s#RUN",
        "lab=raft-election&tour=cut-the-leader-off&step=2&speed=2&name.n1=Oslo",
        "embed=1&speed=2&compare=#scenario=raft",
        "lab=paxos&embed=1&guide=0&lens=checks",
        "lab=paxos&embed=1&chrome=full&lens=checks",
        "lab=hash-ring&stage=ring",
    ] {
        assert_eq!(reported(text), [""; 0], "{text}");
    }
}
