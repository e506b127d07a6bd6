/** STEP files of simple parts. */

import { file, sample } from './files';

/** A ring with these diameters and this length, mm. */
export function ring(name: string, outer: number, inner: number, length: number) {
  const sizes = { '20.': outer / 2, '19.': inner / 2, '60.': length };
  return file(
    name,
    sample('tube.step').replace(/\b(20|19|60)\./g, (size) => sizes[size].toFixed(1)),
  );
}

/** The corners of each face, anticlockwise from outside. A corner's bits are its x, y and z. */
const FACES = ['0231', '4576', '0154', '2673', '0462', '1375'].map((face) => [...face].map(Number));
const NORMALS = ['0.,0.,-1.', '0.,0.,1.', '0.,-1.,0.', '0.,1.,0.', '-1.,0.,0.', '1.,0.,0.'];

/** A block with these edges, mm. */
export function plate(name: string, ...size: [number, number, number]) {
  const entities: string[] = [];
  const add = (entity: string) => `#${200 + entities.push(entity)}`;
  const scaled = (corner: number) => size.map((mm, axis) => (((corner >> axis) & 1) * mm).toFixed(1));
  const points = Array.from({ length: 8 }, (_, corner) => add(`CARTESIAN_POINT('',(${scaled(corner)}))`));
  const vertices = points.map((point) => add(`VERTEX_POINT('',${point})`));
  const edges: Record<string, string> = {};

  function edge(from: number, to: number): string {
    const [low, high] = [from, to].sort();
    const vector = add(`VECTOR('',${add(`DIRECTION('',(${scaled(high - low)}))`)},1.)`);
    const line = add(`LINE('',${points[low]},${vector})`);
    edges[`${low}${high}`] ??= add(`EDGE_CURVE('',${vertices[low]},${vertices[high]},${line},.T.)`);
    return add(`ORIENTED_EDGE('',*,*,${edges[`${low}${high}`]},${from === low ? '.T.' : '.F.'})`);
  }

  const faces = FACES.map((corners, index) => {
    const loop = add(`EDGE_LOOP('',(${corners.map((from, at) => edge(from, corners[(at + 1) % 4]))}))`);
    const axes = [index, (index + 2) % 6].map((at) => add(`DIRECTION('',(${NORMALS[at]}))`));
    const plane = add(`PLANE('',${add(`AXIS2_PLACEMENT_3D('',${points[corners[0]]},${axes})`)})`);
    return add(`ADVANCED_FACE('',(${add(`FACE_BOUND('',${loop},.T.)`)}),${plane},.T.)`);
  });

  const shell = [...entities.map((entity, index) => `#${201 + index}=${entity};`), `#100=CLOSED_SHELL('',(${faces}));`];
  return file(name, sample('tube.step').replace(/#1=.*#100=.*?;/s, shell.join('\n')));
}

/** Two tubes, end to end. */
export function assembly(name: string) {
  const product = (id: number, shape: number) => `#${id}=PRODUCT('${id}','${id}','',());
#${id + 1}=PRODUCT_DEFINITION_FORMATION('','',#${id});
#${id + 2}=PRODUCT_DEFINITION('','',#${id + 1},$);
#${id + 3}=PRODUCT_DEFINITION_SHAPE('','',#${id + 2});
#${id + 4}=SHAPE_DEFINITION_REPRESENTATION(#${id + 3},#${shape});`;
  const placed = (id: number, at: number) => `#${id}=NEXT_ASSEMBLY_USAGE_OCCURRENCE('${id}','','',#212,#202,$);
#${id + 1}=PRODUCT_DEFINITION_SHAPE('','',#${id});
#${id + 2}=ITEM_DEFINED_TRANSFORMATION('','',#4,#${at});
#${id + 3}=(REPRESENTATION_RELATIONSHIP('','',#104,#105)
REPRESENTATION_RELATIONSHIP_WITH_TRANSFORMATION(#${id + 2})SHAPE_REPRESENTATION_RELATIONSHIP());
#${id + 4}=CONTEXT_DEPENDENT_SHAPE_REPRESENTATION(#${id + 3},#${id + 1});`;

  const structure = [
    "#105=SHAPE_REPRESENTATION('',(#4,#6),#103);",
    product(200, 104),
    product(210, 105),
    placed(220, 4),
    placed(230, 6),
  ];
  return file(name, sample('tube.step').replace('#104=', `${structure.join('\n')}\n#104=`));
}

export const unreadable = (name: string) => file(name, sample('tube.step').slice(0, 900));

export const threeModels = () => [
  plate('转接板.step', 90, 60, 12),
  ring('轴承套.step', 50, 32, 45),
  ring('法兰.step', 90, 30, 14),
];
