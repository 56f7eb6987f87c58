/** VM23: checks a node's description of methods against the code, without running that. */

import { OUTPUT_BYTES_MAX } from "./limits.ts";

/** The lines that stand in the code behind a line break or a zero, in UTF-8 or UTF-16. The description decides which bytes a user signs,
 *  so a node may withhold a line, but not invent one, nor cut `move(…)` out of `remove(…)`. */
export function keepLinesOf(code: Uint8Array, description: string): string {
  const text = Array.from(code, (byte) => String.fromCharCode(byte)).join("");
  const has = (ascii: string): boolean => text.includes(ascii) || text.includes(ascii.replace(/./gs, "$&\0"));
  const lines = description.slice(0, OUTPUT_BYTES_MAX).split("\n");
  return lines.filter((line) => has(`\n${line}`) || has(`\0${line}`)).join("\n");
}
