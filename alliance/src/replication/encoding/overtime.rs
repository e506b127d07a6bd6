//! The encoding of overtime. The order of fields is part of the storage formats.

use crate::base::encoding::encode;
use crate::overtime::{Call, OvertimeOffer, OvertimePurchase, OvertimeTerms, Payer, Period, Supply};

encode! { struct OvertimeTerms { premium_bp, for_own_orders } }
encode! { struct OvertimeOffer { offer, terms } }
encode! { struct Period { window, notice_s, terms } }
encode! { struct Supply { machine, periods } }
encode! { enum Payer { Buyer = 1, Member(member) = 2, Alliance = 3 } }
encode! {
    struct Call { machine, window, firm_at, fen, lot, operation, payer, is_rescue, is_settled }
    later { 1: buyers_fen, 2: pieces_before }
}
encode! { struct OvertimePurchase { booking, agreed_fen, calls } }
