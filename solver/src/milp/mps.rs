//! Writes a model in free MPS format.

use std::collections::HashMap;
use std::fmt::{Display, Formatter, Result};

use good_lp::{IntoAffineExpression, Variable};

use super::model::Model;

pub(super) struct Mps<'a>(pub(super) &'a Model);

impl Display for Mps<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let Model { variables, objective, constraints, .. } = self.0;
        let mut entries: HashMap<Variable, Vec<(usize, f64)>> = HashMap::new();
        writeln!(f, "NAME millpool\nROWS\n N cost")?;
        for (row, constraint) in constraints.iter().enumerate() {
            // good_lp keeps every inequality as `expression <= 0`.
            writeln!(f, " {} r{row}", if constraint.is_equality() { 'E' } else { 'L' })?;
            for (variable, factor) in
                constraint.expression().linear_coefficients().filter(|term| term.1 != 0.0)
            {
                entries.entry(variable).or_default().push((row, factor));
            }
        }
        let costs: HashMap<Variable, f64> = objective.linear_coefficients().collect();
        let columns = || {
            variables
                .iter_variables_with_def()
                .enumerate()
                .map(|(i, (v, def))| (format!("{}_{i}", def.get_name()), v, def))
        };
        writeln!(f, "COLUMNS")?;
        for (name, variable, definition) in columns() {
            if definition.is_integer() {
                writeln!(f, " MARKER 'MARKER' 'INTORG'")?;
            }
            writeln!(f, " {name} cost {}", costs.get(&variable).unwrap_or(&0.0))?;
            for (row, factor) in entries.get(&variable).into_iter().flatten() {
                writeln!(f, " {name} r{row} {factor}")?;
            }
            if definition.is_integer() {
                writeln!(f, " MARKER 'MARKER' 'INTEND'")?;
            }
        }
        writeln!(f, "RHS")?;
        let constants = constraints.iter().map(|constraint| constraint.expression().constant());
        for (row, constant) in constants.enumerate().filter(|row| row.1 != 0.0) {
            writeln!(f, " rhs r{row} {}", -constant)?;
        }
        writeln!(f, "BOUNDS")?;
        for (name, _, definition) in columns() {
            if definition.get_min() != 0.0 {
                writeln!(f, " LO bound {name} {}", definition.get_min())?;
            }
            if definition.get_max().is_finite() {
                writeln!(f, " UP bound {name} {}", definition.get_max())?;
            }
        }
        writeln!(f, "ENDATA")
    }
}
