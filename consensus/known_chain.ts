/** Exports a core's verified blocks and certificates for the new core that replaces it. Several nodes can serve one validator through a
 *  remote signer, which signs only for the holder of its lease. A node builds a new core when it gains or loses that lease, and this export
 *  saves it from fetching and verifying the chain again. It changes nothing. */

import { hashHeader } from "../crypto/hashes.ts";
import type { BlockHeader } from "../types/blocks/block.ts";
import { View } from "../types/ids.ts";
import type { KnownChain } from "./interface.ts";
import type { ScheduleBlock } from "./leader_schedule.ts";
import type { Machine } from "./machine.ts";

export function knownChainOf({ tree, certificates, finalBlocks, finalCertificate, admittedBy, options }: Machine): KnownChain {
  const recentFinalHeaders = finalBlocks.filter(isHeader);
  const head = recentFinalHeaders.at(-1);
  const range = { fromView: View.ZERO, toView: View.of(Number.MAX_SAFE_INTEGER), countMax: Number.POSITIVE_INFINITY };
  return {
    finalHead: head === undefined ? options.recovered.finalHead : { ...head, blockHash: hashHeader(head) },
    finalCertificate,
    recentFinalHeaders,
    entries: [...certificates.timeouts(range), ...(admittedBy === undefined ? [] : [admittedBy])],
    // Reversed, so that each kind is in ascending order of views.
    certificates: [...certificates.quorums(), ...certificates.commits()].reverse(),
    blocks: tree.all().map(({ blockHash, proposal, body }) => ({ blockHash, proposal, isValid: body === "valid" })),
  };
}

/** `finalBlocks` also has placeholders without a header: the start of the epoch, or a final head whose header was not stored. */
const isHeader = (block: ScheduleBlock): block is BlockHeader => "parentHash" in block;
