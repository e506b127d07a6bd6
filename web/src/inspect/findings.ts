/** What the coordinator reads from a file, as in docs/buyers/inspect.md. */

import type { Message } from '../api/message';

export type Edges = [number, number, number];

export interface Warning {
  file: string;
  line: number | null;
  text: string;
  message: Message;
}

/** The user's choices of how to read a program. An empty one is guessed. */
export type Reading = Partial<Record<'control' | 'machine' | 'unit', string>>;

export interface Program {
  dialect: string;
  machine: 'mill' | 'lathe';
  cycle_s: number;
  cycle_low_s: number;
  cycle_high_s: number;
  tools: (number | string)[];
  axes: number;
  travel_mm: Edges;
  travel_implausible: boolean;
  subprograms: string[];
  incomplete: boolean;
  warnings: Warning[];
}

export interface Model {
  assembly: boolean;
  volume_mm3: number;
  box_mm: Edges;
  bar: { diameter_mm: number; length_mm: number };
  round: boolean;
  incomplete: boolean;
  warnings: Warning[];
}

/** Little-endian 16-bit integers in Base64. */
export interface Preview {
  positions: string;
  triangles: string;
}

export interface Finding {
  file: string;
  program?: Program;
  model?: Model;
  preview?: Preview;
  error?: Warning;
}
