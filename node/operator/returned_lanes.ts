/** SL6 at the start of a node: lanes that operators give back unopened must not be open here already. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import { Height } from "../../types/ids.ts";
import { CommandFailure } from "../command/failure.ts";

/** Heights that one configuration may name: more than a chain orders while its lanes are not opened. */
export const RETURNED_HEIGHTS_MAX = 1_024;

export interface ReturnedLanes {
  readonly fromHeight: number;
  readonly toHeight: number;
}

/** Throws CommandFailure "usage" when this node has read one of them: others can have its openings instead. */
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
