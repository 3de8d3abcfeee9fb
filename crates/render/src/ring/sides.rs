//! Finds the groups of nodes that cannot reach each other.

use view::Stage;

/// Numbers each node's connected component, from the largest to the smallest.
pub fn of(stage: &Stage) -> Vec<usize> {
    let count = stage.nodes.len();
    if stage.links.iter().all(view::Link::up) {
        return vec![0; count];
    }
    // A stage omits the links between clients, which nothing uses, and the idle links of a large cluster, which work.
    let mut connected: Vec<Vec<bool>> =
        stage.nodes.iter().map(|a| stage.nodes.iter().map(|b| !(a.small && b.small)).collect()).collect();
    for link in &stage.links {
        let works = link.forward || link.backward;
        (connected[link.a][link.b], connected[link.b][link.a]) = (works, works);
    }
    let mut unseen: Vec<usize> = (0..count).collect();
    let mut groups: Vec<Vec<usize>> = Vec::new();
    while let Some(first) = unseen.pop() {
        let (mut group, mut visited) = (vec![first], 0);
        while let Some(&node) = group.get(visited) {
            group.extend(unseen.iter().filter(|&&other| connected[node][other]));
            unseen.retain(|&other| !connected[node][other]);
            visited += 1;
        }
        groups.push(group);
    }
    view::order::by_key(&mut groups, |group| count - group.len());
    (0..count).map(|node| groups.iter().position(|group| group.contains(&node)).unwrap_or_default()).collect()
}
