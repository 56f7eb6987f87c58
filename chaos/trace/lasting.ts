/** V4: whether a save survives a power cut by itself. A save with only finality, execution results and decryption shares is not
 *  synced until the next save of another kind. Reimplemented from the rule, since the simulated disk and the checkers rely on it. */

import type { Durable } from "../../engine/replica/interface.ts";

export function outlastsPowerCut({ records, blocks, evidence, stop, beaten = [] }: Durable): boolean {
  return [records, blocks, evidence, beaten].some(({ length }) => length > 0) || stop !== undefined;
}
