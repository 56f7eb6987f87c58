/** What the objects that mirror rows of the tables have in common. */

import type { Layout } from "../../../../types/modules/declaration.ts";

/** For each field, the word in which it begins. */
export function wordsOf<L extends Pick<Layout, "offsets">>({ offsets }: L): Readonly<Record<keyof L["offsets"], number>> {
  return Object.fromEntries(Object.entries(offsets).map(([name, offset]) => [name, offset >>> 2])) as Record<keyof L["offsets"], number>;
}

/** What all rows have. `entry` is the slot in the row's table, and 0 once it is removed. */
export interface Row {
  entry: number;
  /** It was edited, and the table does not have the change yet. */
  isPending: boolean;
  write(words: Uint32Array): void;
}
