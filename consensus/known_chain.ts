/** Exports a core's verified blocks and certificates, for the new core that replaces it when the node gains or loses a remote signer's
 *  lease. It changes nothing. */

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
    certificates: [...certificates.quorums(), ...certificates.commits()].reverse(),
    blocks: tree.all().map(({ blockHash, proposal, body }) => ({ blockHash, proposal, isValid: body === "valid" })),
  };
}

/** `finalBlocks` also has placeholders without a header: the start of the epoch, or a final head whose header was not stored. */
const isHeader = (block: ScheduleBlock): block is BlockHeader => "parentHash" in block;
