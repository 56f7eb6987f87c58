/** Searchers send private groups of transactions to builders: groups with a tip that should succeed, and groups that must fail as a
 *  whole. If the chain supports it from genesis, most transactions are signed for their group alone. They draw from a stream of their
 *  own. No client tracks them, because a builder need not include anything. */

import { hashTransaction } from "../../crypto/hashes.ts";
import type { ChainId } from "../../types/ids.ts";
import { Height } from "../../types/ids.ts";
import { DECLARED_GAS_MAX } from "../../types/modules/costs.ts";
import { isLongKind } from "../../types/modules/long_operation.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { createStream } from "../trace/streams.ts";
import { type Actor, createCast, type Ed25519Keys, FEE_ASSET, FEE_FOR_BUILDER, FUNDS, feeOf, type Searcher } from "./genesis.ts";
import type { WorkloadHooks } from "./module_workload.ts";
import { operation } from "./sending.ts";
import type { Order } from "./simulated_client.ts";
import { encodeTransaction, messageInGroup, SIGNATURE_AT } from "./transaction_bytes.ts";

/** A group for one builder, or the same group for two. */
export interface Search {
  /** Positions of builders in the scenario. */
  readonly builders: readonly number[];
  readonly searcher: number;
  readonly transactions: readonly Uint8Array[];
  readonly heights: readonly [number, number];
  /** The builder's gain from fees and transfers, as the searcher claims it. The claim may be false. */
  readonly tip: bigint;
  /** A transaction of the group that the searcher also sends openly. */
  readonly open: Order | undefined;
}

export interface Searchers {
  readonly nextDueUs: number | undefined;
  due(nowUs: number, finalHeight: number): readonly Search[];
}

const GROUP_MAX = 3;
const HEIGHTS_MAX = 40;
const OPEN_CHANCE = 0.2;
const TO_ALL_CHANCE = 0.15;
const FAILING_CHANCE = 0.25;
const TIP_CHANCE = 0.6;
const LYING_CHANCE = 0.1;
const TOGETHER_CHANCE = 0.7;

export function createSearchers(options: {
  readonly scenario: Scenario;
  readonly chainId: ChainId;
  readonly ed25519: Ed25519Keys;
  readonly modules?: readonly WorkloadHooks[];
}): Searchers {
  const { scenario, chainId } = options;
  const { builders = [] } = scenario;
  const isLatest = scenario.protocol.newRulesFromHeight === undefined;
  const stream = createStream(scenario.seed, "searchers");
  const { searchers, builders: accounts } = createCast(options);
  const drawers = (options.modules ?? []).flatMap((each) => each.createBundleDrawer?.(options) ?? []);
  const stopsAtUs = scenario.phases.faultsMs * 1_000;
  const perSecond = builders.reduce((sum, { bundlesPerSecond }) => sum + bundlesPerSecond, 0);
  const meanUs = perSecond === 0 ? 0 : Math.max(1, Math.floor(1_000_000 / perSecond));
  let nextUs = perSecond === 0 ? undefined : stream.between(1, 2 * meanUs);

  function search(finalHeight: number): Search {
    const at = stream.below(builders.length);
    const searcher = searchers[at] as Searcher;
    const isFailing = stream.chance(FAILING_CHANCE);
    const from = finalHeight + stream.between(1, 4);
    const heights = [from, from + stream.between(0, HEIGHTS_MAX)] as const;
    const sign = signerOf({ chainId, expiryHeight: Height.of(heights[1] + 10) });
    const [actor, payee] = isFailing ? [searcher.wild, searcher.main] : [searcher.main, searcher.wild];
    const count = stream.between(1, GROUP_MAX);
    const transactions = Array.from({ length: count }, () => sign(actor, [transferOf(payee, BigInt(stream.between(1, 500)))]));
    for (const operations of drawers.map((draw) => draw())) if (operations !== undefined) transactions.push(sign(actor, operations));
    const tip = stream.chance(TIP_CHANCE) ? BigInt(stream.between(1, 100)) : 0n;
    if (tip > 0n) transactions.push(sign(actor, [transferOf(accounts[at] as Actor, tip)]));
    if (isFailing) transactions.splice(stream.below(transactions.length + 1), 0, sign(actor, [transferOf(payee, FUNDS * 2n)]));
    // One account signs all transactions of a group.
    const isTogether = isLatest && stream.chance(TOGETHER_CHANCE);
    if (isTogether) signTogether(transactions, actor);
    // L22: from rules 2 on, a builder counts a transfer as a tip only if it is signed for its group.
    const counted = isLatest && !isTogether ? 0n : tip;
    const isToAll = stream.chance(TO_ALL_CHANCE);
    const lie = stream.chance(LYING_CHANCE) ? 1_000n : 0n;
    const bytes = stream.chance(OPEN_CHANCE) ? stream.pick(transactions) : undefined;
    const client = scenario.workload.clients + builders.length + at;
    const expiryHeight = Height.of(heights[1] + 10);
    const open = bytes === undefined ? undefined : { client, bytes, hash: hashTransaction(bytes), expiryHeight };
    const to = isToAll ? builders.map((_, index) => index) : [at];
    return {
      builders: to,
      searcher: at,
      transactions,
      heights,
      open,
      tip: counted + BigInt((isLatest ? FEE_FOR_BUILDER : feeOf(1)) * count) + lie,
    };
  }

  return {
    get nextDueUs() {
      return nextUs;
    },
    due(nowUs, finalHeight) {
      const found: Search[] = [];
      while (nextUs !== undefined && nextUs <= nowUs) {
        found.push(search(finalHeight));
        nextUs += stream.between(1, 2 * meanUs);
        if (nextUs >= stopsAtUs) nextUs = undefined;
      }
      return found;
    },
  };
}

function signerOf({ chainId, expiryHeight }: { readonly chainId: ChainId; readonly expiryHeight: Height }) {
  return (actor: Actor, operations: readonly Operation[]): Uint8Array => {
    const payload = {
      chainId,
      sender: actor.account,
      nonce: actor.nonce++,
      expiryHeight,
      feeMax: BigInt(feeOf(operations.some(({ kind }) => isLongKind(kind)) ? DECLARED_GAS_MAX : operations.length)),
      operations,
    };
    return encodeTransaction(payload, actor.sign);
  };
}

/** Replaces each signature with one that is valid only in this group. */
export function signTogether(transactions: readonly Uint8Array[], { sign }: Actor): void {
  const signatures = transactions.map((bytes) => sign(messageInGroup(bytes, transactions)));
  for (const [index, bytes] of transactions.entries()) bytes.set(signatures[index] as Uint8Array, SIGNATURE_AT);
}

const transferOf = ({ account }: Pick<Actor, "account">, amount: bigint): Operation =>
  operation("transfer", { asset: FEE_ASSET, account, amount });
