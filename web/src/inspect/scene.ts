import {
  BufferGeometry,
  DirectionalLight,
  EdgesGeometry,
  Float32BufferAttribute,
  HemisphereLight,
  LineBasicMaterial,
  LineSegments,
  Mesh,
  MeshLambertMaterial,
  DoubleSide,
  PerspectiveCamera,
  Scene,
  Uint16BufferAttribute,
  WebGLRenderer,
} from 'three';
import { OrbitControls } from 'three/addons/controls/OrbitControls.js';
import { toCreasedNormals } from 'three/addons/utils/BufferGeometryUtils.js';
import type { Preview } from './findings';
import { unpack } from './unpack';

const CREASE_DEGREES = 35;

/** Shows a mesh that can be turned and zoomed, and returns the function that removes it. Throws without WebGL 2. */
export function show(host: HTMLElement, preview: Preview): () => void {
  // The kept buffer lets the view appear on a printed job sheet.
  const renderer = new WebGLRenderer({ antialias: true, alpha: true, preserveDrawingBuffer: true });
  const geometry = new BufferGeometry()
    .setAttribute('position', new Float32BufferAttribute(unpack(preview.positions), 3))
    .setIndex(new Uint16BufferAttribute(unpack(preview.triangles), 1))
    .center();
  geometry.computeBoundingSphere();
  const { radius } = geometry.boundingSphere!;

  const camera = new PerspectiveCamera(30, 1, radius / 10, radius * 12);
  camera.up.set(0, 0, 1);
  camera.position.set(1, -1.4, 1.1).setLength(4 * radius);
  const lamp = new DirectionalLight(0xffffff, 1.8);
  lamp.position.set(-2 * radius, radius, 0);
  const metal = new MeshLambertMaterial({
    color: 0xccd6e2,
    side: DoubleSide,
    polygonOffset: true,
    polygonOffsetFactor: 1,
  });
  const scene = new Scene().add(
    camera.add(lamp),
    new HemisphereLight(0xffffff, 0xbbbbbb, 1.3),
    new Mesh(toCreasedNormals(geometry, (CREASE_DEGREES * Math.PI) / 180), metal),
    new LineSegments(new EdgesGeometry(geometry, CREASE_DEGREES), new LineBasicMaterial({ color: 0x34465c })),
  );

  const canvas = host.appendChild(renderer.domElement);
  const controls = Object.assign(new OrbitControls(camera, canvas), {
    minDistance: 1.2 * radius,
    maxDistance: 8 * radius,
    enableZoom: false,
  });
  // The wheel and a vertical swipe scroll the page until the view has been clicked or tapped.
  canvas.style.touchAction = 'pan-y';
  canvas.addEventListener('click', () => {
    controls.enableZoom = true;
    canvas.style.touchAction = 'none';
  });
  const draw = (): void => renderer.render(scene, camera);
  controls.addEventListener('change', draw);
  const observer = new ResizeObserver(() => {
    renderer.setDrawingBufferSize(host.clientWidth, host.clientHeight, Math.min(devicePixelRatio, 2));
    camera.aspect = host.clientWidth / host.clientHeight;
    camera.updateProjectionMatrix();
    draw();
  });
  observer.observe(host);
  return () => {
    observer.disconnect();
    controls.dispose();
    renderer.dispose();
    renderer.forceContextLoss();
    canvas.remove();
  };
}
