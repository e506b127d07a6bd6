//! Parses STEP text, including the standard's short entity names and strings that an exporter did not escape.

use stepmesh::Error;
use stepmesh::p21::{self, Exchange};

pub(super) fn parse(bytes: &[u8]) -> Result<Exchange, Error> {
    let mut exchange =
        p21::parse(bytes).or_else(|error| p21::parse(repaired(bytes).ok_or(error)?.as_bytes()))?;
    for record in exchange.entities.values_mut().flat_map(|entity| &mut entity.records) {
        if let Some(name) = long_name(&record.name) {
            record.name = name.into();
        }
    }
    Ok(exchange)
}

/// The text without its header and its escapes, which hold only names and paths. Lines keep their numbers.
fn repaired(bytes: &[u8]) -> Option<String> {
    let (header, data) = str::from_utf8(bytes).ok()?.split_once("ENDSEC")?;
    let lines = "\n".repeat(header.matches('\n').count());
    Some(format!("ISO-10303-21;HEADER;{lines}ENDSEC{}", data.replace('\\', "/")))
}

/// The entities that bear on shape, placement and units.
fn long_name(short: &str) -> Option<&'static str> {
    Some(match short {
        "A2PL2D" => "AXIS2_PLACEMENT_2D",
        "A2PL3D" => "AXIS2_PLACEMENT_3D",
        "ABSR" => "ADVANCED_BREP_SHAPE_REPRESENTATION",
        "ADVFC" => "ADVANCED_FACE",
        "AX1PLC" => "AXIS1_PLACEMENT",
        "BRWTVD" => "BREP_WITH_VOIDS",
        "BSCWK" => "B_SPLINE_CURVE_WITH_KNOTS",
        "BSPCR" => "B_SPLINE_CURVE",
        "BSPSR" => "B_SPLINE_SURFACE",
        "BSSWK" => "B_SPLINE_SURFACE_WITH_KNOTS",
        "BZRCRV" => "BEZIER_CURVE",
        "BZRSRF" => "BEZIER_SURFACE",
        "CDSR" => "CONTEXT_DEPENDENT_SHAPE_REPRESENTATION",
        "CLSSHL" => "CLOSED_SHELL",
        "CNBSUN" => "CONVERSION_BASED_UNIT",
        "CNCSRF" => "CONICAL_SURFACE",
        "CRTPNT" => "CARTESIAN_POINT",
        "CRTROP" => "CARTESIAN_TRANSFORMATION_OPERATOR",
        "CSGSLD" => "CSG_SOLID",
        "CTO3" => "CARTESIAN_TRANSFORMATION_OPERATOR_3D",
        "CYLSRF" => "CYLINDRICAL_SURFACE",
        "DGTRSR" => "DEGENERATE_TOROIDAL_SURFACE",
        "DRCTN" => "DIRECTION",
        "EDGCRV" => "EDGE_CURVE",
        "EDGLP" => "EDGE_LOOP",
        "ELLPS" => "ELLIPSE",
        "EXARSL" => "EXTRUDED_AREA_SOLID",
        "EXFCSL" => "EXTRUDED_FACE_SOLID",
        "FCBND" => "FACE_BOUND",
        "FCOTBN" => "FACE_OUTER_BOUND",
        "FCSRF" => "FACE_SURFACE",
        "FCTBR" => "FACETED_BREP",
        "GBSSR" => "GEOMETRICALLY_BOUNDED_SURFACE_SHAPE_REPRESENTATION",
        "GBWSR" => "GEOMETRICALLY_BOUNDED_WIREFRAME_SHAPE_REPRESENTATION",
        "GMCRST" => "GEOMETRIC_CURVE_SET",
        "GMTST" => "GEOMETRIC_SET",
        "GUAC" => "GLOBAL_UNIT_ASSIGNED_CONTEXT",
        "INTCRV" => "INTERSECTION_CURVE",
        "ITDFTR" => "ITEM_DEFINED_TRANSFORMATION",
        "LMWU" => "LENGTH_MEASURE_WITH_UNIT",
        "LNGUNT" => "LENGTH_UNIT",
        "MNSLBR" => "MANIFOLD_SOLID_BREP",
        "MPPITM" => "MAPPED_ITEM",
        "MSSR" => "MANIFOLD_SURFACE_SHAPE_REPRESENTATION",
        "MSWTUN" => "MEASURE_WITH_UNIT",
        "NAUO" => "NEXT_ASSEMBLY_USAGE_OCCURRENCE",
        "OFFSRF" => "OFFSET_SURFACE",
        "OPNSHL" => "OPEN_SHELL",
        "ORCLSH" => "ORIENTED_CLOSED_SHELL",
        "ORNEDG" => "ORIENTED_EDGE",
        "PAMWU" => "PLANE_ANGLE_MEASURE_WITH_UNIT",
        "PDWAD" => "PRODUCT_DEFINITION_WITH_ASSOCIATED_DOCUMENTS",
        "PLANUN" => "PLANE_ANGLE_UNIT",
        "PRDDFN" => "PRODUCT_DEFINITION",
        "QSUNCR" => "QUASI_UNIFORM_CURVE",
        "QSUNSR" => "QUASI_UNIFORM_SURFACE",
        "RBSC" => "RATIONAL_B_SPLINE_CURVE",
        "RBSS" => "RATIONAL_B_SPLINE_SURFACE",
        "RCTRSR" => "RECTANGULAR_TRIMMED_SURFACE",
        "RPRMP" => "REPRESENTATION_MAP",
        "RPRRLT" => "REPRESENTATION_RELATIONSHIP",
        "RPRSNT" => "REPRESENTATION",
        "RRWT" => "REPRESENTATION_RELATIONSHIP_WITH_TRANSFORMATION",
        "RVARSL" => "REVOLVED_AREA_SOLID",
        "SBSM" => "SHELL_BASED_SURFACE_MODEL",
        "SHDFRP" => "SHAPE_DEFINITION_REPRESENTATION",
        "SHPRPR" => "SHAPE_REPRESENTATION",
        "SHRPRL" => "SHAPE_REPRESENTATION_RELATIONSHIP",
        "SL" => "SURFACE_OF_LINEAR_EXTRUSION",
        "SMCRV" => "SEAM_CURVE",
        "SPHSRF" => "SPHERICAL_SURFACE",
        "SRFCRV" => "SURFACE_CURVE",
        "SROFRV" => "SURFACE_OF_REVOLUTION",
        "SUNT" => "SI_UNIT",
        "TRDSRF" => "TOROIDAL_SURFACE",
        "TRMCRV" => "TRIMMED_CURVE",
        "UNFCRV" => "UNIFORM_CURVE",
        "UNFSRF" => "UNIFORM_SURFACE",
        "VRTLP" => "VERTEX_LOOP",
        "VRTPNT" => "VERTEX_POINT",
        _ => return None,
    })
}
