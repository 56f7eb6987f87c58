/** What the simulated clients mean by each of their operations. The model reads these in place of the bytes, so it checks no proof or
 *  signature: it is told who lied. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { BlockHeader } from "../../../../types/blocks/block_header.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { bridges } from "../api.ts";
import { type Evidence, evidenceCodec } from "../wire/evidence.ts";
import { BRIDGE } from "./cast.ts";

export interface Draft {
  readonly kind: "transfer" | "call" | "pledge";
  readonly sender: AccountId;
  /** Who gets the tokens. */
  readonly to: AccountId;
  /** On the sending chain. */
  readonly asset: number;
  readonly amount: bigint;
  readonly validMs: number;
  /** A call's operations: transfers of the receiving chain's counterpart of `asset`. */
  readonly payments: readonly { readonly to: AccountId; readonly amount: bigint }[];
  readonly gas: number;
}

export type Intent =
  | { readonly type: "open"; readonly epoch: number; readonly checkpointMs: number }
  | { readonly type: "route"; readonly asset: number; readonly amountMin: bigint; readonly size: bigint; readonly ratePerSecond: bigint }
  | { readonly type: "account"; readonly account: AccountId; readonly asset: number }
  /** `isFromMarkets`: a linked operation first brings the tokens from a subaccount, and may fail for reasons that the model does not know. */
  | { readonly type: "send"; readonly draft: Draft; readonly isFromMarkets?: true }
  | { readonly type: "claim"; readonly claim: number }
  | Relay
  | { readonly type: "advance"; readonly header: BlockHeader }
  /** Two headers that the peer's keys have really signed, and that exclude each other. */
  | { readonly type: "fork" }
  /** Evidence that has been tampered with, or that proves nothing. */
  | { readonly type: "lie"; readonly what: string };

export interface Relay {
  readonly type: "relay";
  readonly header: BlockHeader;
  /** The numbers of its packets. */
  readonly first: number;
  readonly count: number;
  /** The header is of a second chain, which has the true state of the height `base` and then these packets. */
  readonly forged?: { readonly base: number; readonly drafts: readonly Draft[]; readonly timeMs: number };
}

/** One operation, or a linked chain of them, in a transaction. */
export interface Step {
  readonly slots: readonly Operation[];
  /** What a relayer's operation shows, and anybody can read from its block. */
  readonly evidence?: Evidence;
  /** Left out: it does not concern the bridge. */
  readonly intent?: Intent;
  readonly onDone?: (isOk: boolean) => void;
}

export function transferOf(transfer: Omit<Draft, "kind" | "payments" | "gas">): Step & { readonly intent: Intent & { type: "send" } } {
  const { to, asset, amount, validMs } = transfer;
  return {
    slots: slotsOf(bridges, "send", { bridge: BRIDGE, to, asset, amount, validMs }),
    intent: { type: "send", draft: { ...transfer, kind: "transfer", payments: [], gas: 0 } },
  };
}

export const claimOf = (claim: number): Step => ({
  slots: slotsOf(bridges, "claim", { bridge: BRIDGE, claim }),
  intent: { type: "claim", claim },
});

export const showing = (operation: "relay" | "advance" | "fork", evidence: Evidence, intent: Intent): Step => ({
  slots: slotsOf(bridges, operation, { bridge: BRIDGE, evidence: evidenceCodec.encode(evidence) }),
  evidence,
  intent,
});

/** A relay whose evidence is as the chain that signed it has it. */
export function relayOf(evidence: Evidence, forged?: Relay["forged"]): Step {
  const { first = 0, packets = [] } = evidence.proofs ?? {};
  const header = evidence.finalities[0]?.headers[0] as BlockHeader;
  return showing("relay", evidence, { type: "relay", header, first, count: packets.length, ...(forged && { forged }) });
}
