//! Changes a run's sites, and answers with the effect on its survival.

use lab::InputError;
use lab::input::sites::SiteFault;
use lab::narration::commands::capital;
use session::sites::SiteEdit;
use view::geometry::Point;

use super::Player;
use crate::caption::remark;
use crate::comparison::Side;
use crate::display::Selection;

impl Player {
    pub(super) fn edit_sites(&mut self, edit: &SiteEdit) -> Result<(), InputError> {
        let session = &self.first.session;
        let as_sentence = |error: InputError| InputError::new("", capital(&error.problem) + ".");
        let run = session.with_site_edit(edit).map_err(as_sentence)?;
        let sentence = session.name_site_edit(edit);

        self.replay_as_move(&run, sentence.clone())?;
        self.remark(remark::edited_sites(&sentence, &run));
        self.first.captions.site_edit = Some(sentence);
        Ok(())
    }

    pub(super) fn summarize_sites(&mut self, verdict: &str, details: &str) {
        self.first.session.survival = Some(verdict.to_owned());
        self.refresh();
        if let Some(sentence) = self.first.captions.site_edit.take()
            && !self.first.session.has_changed_membership()
        {
            self.remark(remark::survival(verdict, details, &sentence));
        }
    }

    /// Drops a node in a picture with boxes. Only a server that lands in another one changes anything.
    pub(super) fn drop_in_site(&mut self, side: Side, id: String, center: Point) -> Result<(), InputError> {
        let session = &self.first.session;
        let own_site = session.placed_server(&id).map(|server| session.sites().site_of(server));
        let new_site = self.run(side).layout().and_then(|layout| layout.site_at(center));

        match own_site.zip(new_site).filter(|(own, new)| own != new) {
            Some((_, site)) => {
                self.edit_sites(&SiteEdit::MoveServer(id, site)).inspect_err(|_| self.rebuild_stage(side))
            }
            None => {
                // Only the way back glides. After a move, the survival table needs the time between frames.
                self.surfaces[side as usize].request_glide();
                self.rebuild_stage(side);
                if own_site.is_none() {
                    self.remark(remark::fixed_in_site());
                }
                Ok(())
            }
        }
    }

    /// Moves a server to the next or the previous site, for an arrow key.
    pub(super) fn nudge_to_site(&mut self, id: String, is_forward: bool) -> Result<(), InputError> {
        let session = &self.first.session;
        let Some(server) = session.placed_server(&id) else { return Ok(()) };
        let (site, count) = (session.sites().site_of(server), session.sites().list().len());
        let next = (site + if is_forward { 1 } else { count - 1 }) % count;
        if next == site { Ok(()) } else { self.edit_sites(&SiteEdit::MoveServer(id, next)) }
    }

    /// Cuts or heals the whole link between two sites, and selects it.
    pub(super) fn toggle_site_link(&mut self, link: view::sites::SiteLink) -> Result<(), InputError> {
        let fault = if link.is_cut { SiteFault::Heal(link.a, link.b) } else { SiteFault::Cut(link.a, link.b) };
        self.change(|session| session.apply_site_faults(&[fault]))?;
        self.display.selected = Some(Selection::SiteLink(link.a, link.b));
        Ok(())
    }
}
