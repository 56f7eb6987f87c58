/** TN13: the programs of a venue, such as price reporters and witnesses. Each runs beside one validator, and gets its own files alone. */

import type { ExportedFile, NetworkProgram, PlacedProgram } from "./parts.ts";
import type { PlacedValidator } from "./placement.ts";

/** The position of the validator beside which a program runs. `reporter-1` and `witness-1` get the first, and so on in turn. */
export const validatorFor = (name: string, validators: number): number => (Number(/-(\d+)$/.exec(name)?.[1] ?? 1) - 1) % validators;

/** Gives each program those of `files` that lie in the folder of its name. */
export function placePrograms(
  programs: readonly NetworkProgram[],
  { files, validators }: { readonly files: readonly ExportedFile[]; readonly validators: readonly PlacedValidator[] },
): readonly PlacedProgram[] {
  return programs.map((program) => {
    const folder = `${program.name}/`;
    const own = files.filter(({ path }) => path.startsWith(folder)).map(({ path, text }) => [path.slice(folder.length), text] as const);
    return {
      ...program,
      files: Object.fromEntries(own),
      node: validators[validatorFor(program.name, validators.length)] as PlacedValidator,
    };
  });
}
