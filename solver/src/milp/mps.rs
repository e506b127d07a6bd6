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

#[cfg(test)]
mod tests {
    use super::*;
    use good_lp::constraint;

    #[test]
    fn the_mps_file_has_rows_columns_and_bounds() {
        let mut model = Model::default();
        let x = model.variables.add(good_lp::variable().binary().name("x"));
        let t = model.variables.add(good_lp::variable().min(2).name("t"));
        model.objective = 7 * x + t;
        model.constraints = vec![constraint!(t + 3 * x >= 5), constraint!(x == 1)];
        assert_eq!(
            Mps(&model).to_string(),
            "NAME millpool\nROWS\n N cost\n L r0\n E r1\nCOLUMNS\n MARKER 'MARKER' 'INTORG'\n x_0 cost 7\n x_0 r0 -3\n x_0 r1 1\n \
             MARKER 'MARKER' 'INTEND'\n t_1 cost 1\n t_1 r0 -1\nRHS\n rhs r0 -5\n rhs r1 1\nBOUNDS\n UP bound x_0 1\n \
             LO bound t_1 2\nENDATA\n"
        );
    }
}
