//! The tables of principals, people, buyers and join tokens.

use crate::base::declare::tables;
use crate::base::id::{PlantId, PrincipalId};
use crate::base::table::Index;
use crate::capacity::registry::{Principal, Role};
use crate::people::join::JoinTicket;
use crate::people::{Buyer, Person};
use crate::state::Image;
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        principals: Table<(Role, PrincipalId), Arc<Principal>> = insert(Self::keep_principal),
        people: Table<String, Arc<Person>> = insert(Self::keep_person),
        buyers: Table<PrincipalId, Arc<Buyer>> = key(|row| row.id.clone()),
        join_tickets: Table<PlantId, JoinTicket> = key(|row| row.plant.clone()),
    }
    indexes {
        tokens: Index<[u8; 32], (Role, PrincipalId)>,
        credentials: Index<[u8; 32], String>,
    }
}

impl Tables {
    /// Stores a principal and indexes its token.
    pub(super) fn keep_principal(&mut self, principal: Arc<Principal>) {
        let key = (principal.role, principal.id.clone());
        self.tokens.put(principal.token_sha256, key.clone());
        self.principals.put(key, principal);
    }

    /// Stores a person and indexes their credentials.
    pub(super) fn keep_person(&mut self, person: Arc<Person>) {
        person
            .credentials()
            .for_each(|credential| self.credentials.put(credential.sha256, person.login.clone()));
        self.people.put(person.login.clone(), person);
    }

    pub(super) fn take_person(&mut self, login: &String) -> Option<Arc<Person>> {
        let person = self.people.take(login)?;
        person.credentials().for_each(|credential| self.credentials.take(&credential.sha256));
        Some(person)
    }
}
