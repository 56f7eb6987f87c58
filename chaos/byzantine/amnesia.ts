/** Forgets what it signed. Its safety records, and sometimes block bodies, never reach the disk, so the replica signs again after a
 *  restart. It also signs conflicting vote payloads for past views while running. A Byzantine validator can ignore R9, so R2, R4, R5 and
 *  quorum intersection must hold without it; R12 may detect the pairs. */

import type { Durable } from "../../engine/replica/interface.ts";
import type { BlockHash } from "../../types/ids.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { createActLedger } from "./act_ledger.ts";
import { inventHash } from "./inventions.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { type BlockKind, honestOf, properSubset, voteFor, withKind } from "./vote_payloads.ts";

const VIEWS_MAX = 64;
/** How far back a view may lie that is signed again. */
const VIEWS_BACK_MAX = 6;
const BLOCKS_LOST_CHANCE = 0.3;
const BLOCKS_FORGOTTEN_MAX = 1_024;

type StoredBlocks = Durable["blocks"];

export function createAmnesia(): Strategy {
  const acts = createActLedger();
  /** For each view, the Vote payload of the last block seen. */
  const blocks = createFifoMap<number, VotePayload>(VIEWS_MAX);
  const forgotten = createFifoMap<BlockHash, StoredBlocks[number]>(BLOCKS_FORGOTTEN_MAX);
  return {
    beforeVote: acts.passVote,
    onReceive(message, _from, context) {
      if (message.type === "proposal") blocks.put(message.proposal.header.view, voteFor(message.proposal.header, context));
      return acts.concealed(message, context);
    },
    onPersist(given, context) {
      const durable = withForgotten(given);
      const view = durable.records.at(-1)?.view ?? context.status.view;
      if (durable.records.length === 0 || !context.acts(view)) return durable;
      context.note(view, `forgets ${durable.records.length} records`);
      const isFinalizing = durable.finality.length > 0;
      return { ...durable, records: [], blocks: isFinalizing ? durable.blocks : forgetBlocks(durable.blocks, context) };
    },
    onView(view, context) {
      const past = view - context.stream.between(1, VIEWS_BACK_MAX);
      const [first] = acts.signedIn(past);
      if (first === undefined || !context.acts(past)) return;
      signAfresh(otherThan(first, { other: blocks.get(past), context }), context);
    },
  };

  /** Restores forgotten blocks that become final. Without them the store would halt the Byzantine validator. */
  function withForgotten(durable: Durable): Durable {
    const missing = durable.finality.flatMap(({ blockHash }) => {
      const isGiven = durable.blocks.some((stored) => stored.blockHash === blockHash);
      const block = isGiven ? undefined : forgotten.get(blockHash);
      return block === undefined ? [] : [block];
    });
    return missing.length === 0 ? durable : { ...durable, blocks: [...missing, ...durable.blocks] };
  }

  function forgetBlocks(stored: StoredBlocks, context: ByzantineContext): StoredBlocks {
    if (stored.length === 0 || !context.stream.chance(BLOCKS_LOST_CHANCE)) return stored;
    for (const each of stored) forgotten.put(each.blockHash, each);
    return [];
  }

  function signAfresh(payload: VotePayload, context: ByzantineContext): void {
    if (!acts.contradicts(payload) || acts.hasSigned(payload)) return;
    acts.noteOwn(payload);
    context.note(payload.view, `signs a ${payload.kind} of a past view afresh`);
    const vote = context.signVote(payload);
    for (const to of properSubset(honestOf(context), context.stream)) context.send(to, { type: "vote", vote }, 0);
  }
}

function otherThan(
  first: VotePayload,
  { other, context }: { readonly other: VotePayload | undefined; readonly context: ByzantineContext },
): VotePayload {
  if (first.kind === "commit") return withKind(first, "timeout");
  if (first.kind === "keep") return withKind(first, "commit");
  if (first.kind === "timeout") return other === undefined ? invented(first, "commit", context) : withKind(other, "commit");
  if (other !== undefined && other.blockHash !== first.blockHash) return other;
  return invented(first, first.kind, context);
}

function invented(payload: VotePayload, kind: BlockKind, context: ByzantineContext): VotePayload {
  const height = payload.kind === "timeout" ? context.status.finalHeight : payload.height;
  return { ...payload, kind, height, blockHash: inventHash<BlockHash>(context.stream) };
}
