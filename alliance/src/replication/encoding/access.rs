//! The encoding of the access types. The order of fields and the numbers are part of the storage formats.

use crate::base::encoding::encode;
use crate::people::{ApiToken, CompanyStatus, Duties, Issuer, Link, Membership, Profile, Rights, Totp};

encode! { struct Duties(bits) }
encode! { struct Rights { duties, plant } }
encode! { struct Profile { login, rights, email, totp } }
encode! { struct Totp { secret, last_step, recovery_codes, verified_sessions } }
encode! { struct ApiToken { account, name, sha256, rights, expires_at } }
encode! { struct Issuer { sha256, login } }
encode! { enum CompanyStatus { Active = 1, Suspended = 2, Leaving = 3, Left = 4 } }
encode! { struct Membership { account, status, since, reason, is_revoked } }
encode! { struct Link { from, to } }
