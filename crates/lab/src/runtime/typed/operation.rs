//! A client's operation, with its type erased.

use std::any::Any;
use std::rc::Rc;

use serde_json::Value;
use sim::{Arg, Args, Named, Operation};

use crate::commands::builders::ErasedOp;
use crate::commands::ops::{self, OpInfo};
use crate::input::error::InputError;
use crate::input::names::Names;

trait DynOperation: Any + Named {
    fn arguments(&self) -> Vec<Arg>;
}

impl<O: Operation + 'static> DynOperation for O {
    fn arguments(&self) -> Vec<Arg> {
        self.args()
    }
}

/// An operation of any lab.
#[derive(Clone)]
pub struct AnyOp(Rc<dyn DynOperation>);

/// [`AnyOp::parse`] for one lab.
pub type ParseOp = fn(&str, &mut Args) -> Option<AnyOp>;

impl AnyOp {
    #[must_use]
    #[inline(never)]
    pub fn of<O: Operation + Clone + 'static>(op: &O) -> Self {
        Self(Rc::new(op.clone()))
    }

    /// See [`Operation::read`].
    pub fn parse<O: Operation + Clone + 'static>(name: &str, args: &mut Args) -> Option<Self> {
        Some(Self::of(&O::read(name, args)?))
    }

    /// Like [`ops::read`], for the lab that `parse` belongs to.
    pub(crate) fn read(value: &Value, names: &Names, known: &[OpInfo], parse: ParseOp) -> Result<Self, InputError> {
        let (id, args) = ops::read_args(value, names, known)?;
        Ok(parse(id, &mut args.into_iter()).unwrap_or_else(|| panic!("{id} has other arguments")))
    }

    pub(crate) fn to_json(&self, names: &Names) -> Value {
        ops::write_args(self.name(), self.0.arguments(), names)
    }

    /// Returns the form in which operations can be compared.
    pub(crate) fn spelled_out(&self) -> ErasedOp {
        ErasedOp { id: self.name(), args: self.0.arguments() }
    }

    pub(super) fn typed<O: 'static>(&self) -> &O {
        super::restore(&*self.0)
    }

    pub(super) fn to_typed<O: Clone + 'static>(&self) -> O {
        self.typed::<O>().clone()
    }
}

impl Named for AnyOp {
    fn name(&self) -> &'static str {
        self.0.name()
    }
}
