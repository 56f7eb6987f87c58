/** SL6: checks at startup that lanes which the configuration returns unopened are not already decrypted here. */

import { CommandFailure } from "../../command/failure.ts";
import type { OperationEntry } from "../../engine/replica/interface.ts";
import { Height } from "../../types/ids.ts";

/** The maximum number of heights in one configuration. It exceeds what a chain orders while its lanes stay unopened. */
export const RETURNED_HEIGHTS_MAX = 1_024;

export interface ReturnedLanes {
  readonly fromHeight: number;
  readonly toHeight: number;
}

/** Throws CommandFailure "usage" if this node has decrypted one of the lanes, since other nodes can fetch its decryption results
 *  instead. */
export function requireUnopened(returned: ReturnedLanes | undefined, operation: (height: Height) => OperationEntry | undefined): void {
  if (returned === undefined) return;
  for (let height = returned.fromHeight; height <= returned.toHeight; height++) {
    const openings = operation(Height.of(height))?.openings ?? [];
    if (openings.every((opening) => opening.type === "failed" && opening.shares.length === 0)) continue;
    throw new CommandFailure(
      "usage",
      `configuration: returnedLanes names height ${height}, whose sealed transactions this node has opened and executed. Let fromHeight begin above the highest ` +
        "executedHeight of all nodes, in all configurations alike; the others get what is open from here.",
    );
  }
}
