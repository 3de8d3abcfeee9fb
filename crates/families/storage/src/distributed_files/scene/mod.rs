//! The lab's scene: the client and the name nodes, and three racks of data nodes with their chunks.

mod callout;
mod shelves;

use lab::prelude::*;

use super::lab::{FilesLab, PACE};
use super::placement::{RACKS, rack, rack_number};
use super::{CHUNKS_MAX, Config, Msg, NAME_NODES, NameNode, Node, NodeSet, Note, PRIMARY, STANDBY};
use callout::Story;
use shelves::Shelves;

pub(super) const CHUNK_HUE: Option<u32> = Some(0);

/// The history that the scene shows. Everything else is read from the world and the census.
#[derive(Clone)]
pub(super) struct FileScene {
    config: Config,
    shelves: Shelves,
    story: Story,
    endangered: Level,
    busy_nodes: Level,
}

impl SceneModel<FilesLab> for FileScene {
    fn observe(&mut self, record: &Record<Node>, LabContext { world, oracle, .. }: LabContext<'_, FilesLab>) {
        let census = &oracle.census;
        self.story.observe(record);
        self.shelves.observe(record, world, census);
        self.endangered.set(record.time_us, census.under_replicated + census.lost);
        let copies = active_name_node(world).map_or(&[][..], |(_, name_node)| &name_node.copies);
        let busy = NodeSet::of(copies.iter().flat_map(|copy| [copy.source, copy.target])) & census.live;
        self.busy_nodes.set(record.time_us, busy.len().into());
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        match node {
            PRIMARY => Identity::new("Name node", NodeKind::Coordinator),
            STANDBY => Identity::new("Standby", NodeKind::Coordinator),
            _ if node < self.config.client() => Identity::new("", NodeKind::Database),
            _ if node == self.config.client() => Identity::new("Client", NodeKind::Client),
            _ => Identity::new("Spare", NodeKind::Service),
        }
    }

    fn scene(&self, context: LabContext<'_, FilesLab>) -> Scene {
        let LabContext { world, oracle, .. } = context;
        let (config, census, now_us) = (world.config(), &oracle.census, world.time_us());
        let client = config.client().index();
        let mut scene = Scene {
            cards: vec![
                Card::new(client, 0).role("client").small(),
                name_node_card(PRIMARY, world),
                name_node_card(STANDBY, world),
            ],
            default_role: "spare",
            wires: vec![Wire::new(client, PRIMARY.index()), Wire::new(PRIMARY.index(), STANDBY.index())],
            board: self.shelves.parts(context),
            headlines: vec![
                self.endangered.headline("Chunks missing a replica", now_us).warn_above(0),
                self.busy_nodes.headline("Nodes busy copying", now_us),
            ],
            controls: vec![
                Control::switch("placement", "Placement"),
                Control::slider("replicas", "Replicas", (1, 4), 1),
            ],
            key_moment: self.story.is_repair_starting(now_us),
            ..Scene::default()
        };
        for node in config.all_data_nodes().iter() {
            let label = world.node(node).and_then(Node::data).map(|it| format!("{} chunks", it.chunks.len()));
            let mut card =
                Card::new(node.index(), 1 + rack_number(node, config) as usize).role("data node").label(label);
            if !self.shelves.are_shown() {
                let count = census.chunks().filter(|&chunk| census.stored(chunk).contains(node)).count();
                card.rows.push(Row::new("Chunks", count.to_string()));
            }
            scene.cards.push(card);
        }
        for number in (0..RACKS).filter(|&number| !rack(number, config).is_empty()) {
            let members = rack(number, config).iter().map(NodeId::index).collect();
            scene.groups.push(Group {
                label: rack_label(number, context),
                tier: 1 + number as usize,
                members,
                hue: None,
            });
        }
        scene
    }

    fn callout(&self, context: LabContext<'_, FilesLab>) -> Option<Finding> {
        self.story.explain(context)
    }

    fn changing_role(&self, node: NodeId, context: LabContext<'_, FilesLab>) -> Option<&'static str> {
        Some(name_node_role(context.world.node(node)?.name()?.is_active))
    }

    fn states(&self, node: NodeId, context: LabContext<'_, FilesLab>) -> States {
        let client = context.world.node(node).and_then(Node::client);
        state_tags(&[(STARTING, client.is_some_and(|client| client.is_busy_with_stored_file()))])
    }

    fn label(&self, msg: &Msg, names: &Names) -> Option<MessageLabel> {
        let text = match msg {
            Msg::Replica(copy, chunk) => {
                let (leaves, lands) =
                    (self.shelves.slot(copy.source, chunk.id), self.shelves.slot(copy.target, chunk.id));
                return Some(MessageLabel {
                    text: format!("chunk {}", chunk.id),
                    leaves,
                    lands,
                    ..MessageLabel::default()
                });
            }
            Msg::Write(chunk, _) | Msg::Data(chunk) => format!("chunk {}", chunk.id),
            Msg::Allocate(chunk) | Msg::Reallocate(chunk, _) => format!("place {chunk}"),
            Msg::Pipeline(_, nodes) if nodes.len() <= 4 => {
                nodes.iter().map(|&node| names.of(node)).collect::<Vec<_>>().join(" ")
            }
            Msg::Pipeline(_, nodes) => format!("{} nodes", nodes.len()),
            Msg::Ack(chunk) => format!("ack {chunk}"),
            Msg::Locate(chunk) | Msg::Relocate(chunk, _) => format!("where is {chunk}?"),
            Msg::Location(_, node) => format!("on {}", names.of(*node)),
            Msg::Read(chunk) => format!("read {chunk}"),
            Msg::Copy(copy) => format!("copy {} to {}", copy.chunk, names.of(copy.target)),
            Msg::Delete(chunk, _) => format!("delete {chunk}"),
            Msg::Heartbeat(_) | Msg::Alive | Msg::Verify(..) | Msg::Import(..) | Msg::Imported(_) => return None,
        };
        let label = MessageLabel::new(&text);
        Some(match msg {
            Msg::Allocate(chunk) | Msg::Reallocate(chunk, _) => label.in_diagram(format!("place chunk {chunk}")),
            Msg::Pipeline(..) => label.in_diagram(format!("store on {text}")),
            Msg::Locate(chunk) | Msg::Relocate(chunk, _) => label.in_diagram(format!("where is chunk {chunk}?")),
            _ => label,
        })
    }

    /// Highlights the replicas of the pressed chunk, or clears the highlight if it has it already.
    fn act(&self, id: u32, _: u64, context: LabContext<'_, FilesLab>) -> Reaction {
        let chunk = id % PRESS_IDS_PER_NODE;
        let highlight = if chunk == context.world.config().highlight { 0 } else { chunk };
        Reaction::Commands(vec![cmd::set(Config::HIGHLIGHT, u64::from(highlight))])
    }
}

/// A tile's press id is its node's id times this, plus its chunk number.
const PRESS_IDS_PER_NODE: u32 = CHUNKS_MAX + 1;

impl FileScene {
    pub fn new(config: Config) -> Self {
        let (endangered, busy_nodes) = (Level::new(PACE.window_us), Level::new(PACE.window_us));
        Self { shelves: Shelves::new(&config), story: Story::default(), endangered, busy_nodes, config }
    }
}

fn active_name_node(world: &World<Node>) -> Option<(NodeId, &NameNode)> {
    NAME_NODES.into_iter().find_map(|id| Some((id, world.node(id)?.name().filter(|it| it.is_active)?)))
}

const fn name_node_role(is_active: bool) -> &'static str {
    if is_active { "name node" } else { "standby" }
}

fn name_node_card(id: NodeId, world: &World<Node>) -> Card {
    let name_node = world.node(id).and_then(Node::name);
    let live = name_node.map(|it| format!("{} of {}", it.live.len(), world.config().data_nodes));
    let crown = || Token { kind: TokenKind::Crown, label: "active".into(), hue: None, valid: true };
    let is_active = name_node.is_some_and(|it| it.is_active);
    Card {
        rows: vec![Row::new("Alive", live.unwrap_or_default())],
        token: is_active.then(crown),
        ..Card::new(id.index(), 0).role(name_node_role(is_active))
    }
}

/// Names a rack and, if they are few, its nodes.
fn rack_label(number: u32, LabContext { world, names, .. }: LabContext<'_, FilesLab>) -> String {
    let members: Vec<&str> = rack(number, world.config()).iter().map(|node| names.of(node)).collect();
    match members[..] {
        [first, .., last] if members.len() <= 3 => format!("Rack {}: {first}–{last}", number + 1),
        _ => format!("Rack {}", number + 1),
    }
}

/// Whether a step can change the chunks that a node holds or expects.
fn moves_chunks(record: &Record<Node>) -> bool {
    matches!(
        record.event,
        Event::Synced(_) | Event::Command(_) | Event::Timer { timer: super::Timer::CopyTimeout(_), .. }
    ) || record.notes().any(|note| matches!(note, Note::Ordered(_) | Note::DeclaredDead(_)))
}
