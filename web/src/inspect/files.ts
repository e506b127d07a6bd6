export const isModel = (name: string): boolean => /\.(step|stp)$/i.test(name);

/** Compressed files of a kind that cannot be attached. */
export const needsUnpacking = (name: string): boolean => /\.(stepz|gz)$/i.test(name);

/** Creo numbers its versions, as in part.prt.3. */
export const isCreoVersion = (name: string): boolean => /\.(prt|asm|drw)\.\d{1,4}$/i.test(name);

/** An NC program's name may also have no ending, or a number. */
export const isProgram = (name: string): boolean =>
  !isCreoVersion(name) && /^[^.]+$|\.(nc|cnc|ngc|tap|gcode|mpf|spf|eia|min|ptp|prg|ncc|h|txt|\d{1,4})$/i.test(name);

/** Whether a .txt file, which could be a table, holds an NC program. */
export async function holdsProgram(file: File): Promise<boolean> {
  return isProgram(file.name) && /G0?[01] *(G\d+ *)*[XYZ][-=.\d]|BEGIN PGM/i.test(await file.slice(0, 8192).text());
}
