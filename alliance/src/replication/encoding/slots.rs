//! The encoding of watched slots. The order of fields is part of the storage formats.

use crate::base::encoding::encode;
use crate::fulfilment::slot::{SlotOccupant, WatchedSlot};

encode! { struct WatchedSlot { booking, machine, window, setup_s, run_s, occupants } }
encode! { struct SlotOccupant { work, window } }
