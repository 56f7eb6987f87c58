/** Matches triggers against trace events and writes. Time triggers are scheduled elsewhere. */

import type { Durable } from "../../engine/replica/interface.ts";
import { unreachable } from "../../types/assert.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import type { TraceEvent } from "../trace/events.ts";
import type { SaveContent, Trigger } from "./manifest.ts";

export interface Saving {
  readonly validator: number;
  readonly durable: Durable;
  /** Just before the write begins, or after it is synced and before its effects. */
  readonly edge: "before" | "after";
}

export function isReachedBy(when: Trigger, event: TraceEvent): boolean {
  if (event.type === "signedProposal") return when.on === "closing" && event.proposal.header.end?.closingHash === ZERO_HASH;
  if (event.type === "enteredView") {
    if (when.on === "view") return event.view >= when.view && (when.validator ?? event.validator) === event.validator;
    return when.on === "leader" && event.validator === when.validator && event.leader === when.validator;
  }
  if (event.type !== "finalized" || when.on !== "height") return false;
  const height = event.blocks.at(-1)?.header.height ?? 0;
  return height >= when.height && (when.validator ?? event.validator) === event.validator;
}

export function isReachedBySaving(when: Trigger, { validator, durable, edge }: Saving): boolean {
  return when.on === "save" && when.validator === validator && when.edge === edge && holds(durable, when.content);
}

/** The number of occurrences that the trigger waits for. */
export const timesOf = (when: Trigger): number => ("nth" in when ? when.nth : 1);

function holds(durable: Durable, content: SaveContent): boolean {
  switch (content) {
    case "proposal":
      return durable.records.some(({ proposedHash }) => proposedHash !== ZERO_HASH);
    case "vote":
      return durable.records.some(({ votedHash }) => votedHash !== ZERO_HASH);
    case "commit":
      return durable.records.some(({ committedHash }) => committedHash !== ZERO_HASH);
    case "timeout":
      return durable.records.some(({ hasTimedOut }) => hasTimedOut);
    case "admission":
      return durable.records.some(({ admittedBy }) => admittedBy !== undefined);
    case "finality":
      return durable.finality.length > 0;
    case "block":
      return durable.blocks.length > 0;
    case "shares":
      // SL4: shares are not stored. The first write after they have left is that of the block's decryption results.
      return durable.operations.some(({ openings }) => openings.length > 0);
    case "boundary":
      return durable.boundaries !== undefined;
    default:
      return unreachable(content);
  }
}
