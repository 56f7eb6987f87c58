/** The builder of one simulated node (SIM6). It learns of bidding opportunities from its replica, keeps the groups that searchers submit,
 *  and sends bids to leaders. Honest builders run the shipped code; Byzantine ones bid by `builder_drafts.ts`. A restart of the node
 *  clears its memory. */

import { type Act, byzantineDrafts } from "../../chaos/byzantine/builder_drafts.ts";
import { composeBid, type Draft } from "../../chaos/byzantine/compose_bid.ts";
import type { BuilderPlan } from "../../chaos/scenario/manifest.ts";
import type { TraceEvent, WireMessage } from "../../chaos/trace/events.ts";
import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import type { BuilderCounts } from "../../chaos/verdict/effects.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { hashTransaction } from "../../crypto/hashes.ts";
import { RANDOMNESS_BYTES } from "../../engine/builder/make_bid.ts";
import { supersedes } from "../../engine/builder/opportunity.ts";
import type { ParsedTransaction, Simulation } from "../../types/application.ts";
import type { BuildingMaterial, Opportunity } from "../../types/blocks/building.ts";
import { toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { BUNDLE_TRANSACTIONS_MAX } from "../../types/limits.ts";
import { createDeskFile } from "./builder_file.ts";
import type { SimulatedCluster } from "./cluster.ts";
import { createShippedBuilder, type MadeBid, type SearcherGroup, type ShippedBuilder } from "./shipped_builder.ts";

export interface BuilderDesk {
  onBuildable(opportunity: Opportunity): void;
  submit(group: SearcherGroup): void;
  /** Follows its own node's restarts and finalized blocks. */
  observe(event: TraceEvent): void;
  counts(): BuilderCounts;
  close(): void;
}

const GROUPS_MAX = 256;
/** The delay before the bid is reconsidered after new input. */
const REBID_MS = 20;
/** Groups in one bundle. */
const BUNDLE_GROUPS = 6;

export function createBuilderDesk(parts: {
  readonly cluster: () => SimulatedCluster;
  readonly fixture: Fixture;
  /** The builder's node number. */
  readonly index: number;
  readonly plan: BuilderPlan;
  readonly secretKey: Uint8Array;
}): BuilderDesk {
  const { fixture, index, plan, secretKey } = parts;
  const stream = createStream(fixture.scenario.seed, `builder/${index}`);
  const timing = createStream(fixture.scenario.seed, `builder/${index}/timing`);
  const account = toHex<AccountId>(fixture.ed25519.publicKeyOf(secretKey));
  const others = fixture.builderSecretKeys
    .map((key) => toHex<AccountId>(fixture.ed25519.publicKeyOf(key)))
    .filter((each) => each !== account);
  let groups: SearcherGroup[] = [];
  let sequence = 0;
  let bids = 0;
  let dishonestBids = 0;

  const isByzantine = plan.strategy !== "plain" && plan.strategy !== "aggressive";
  let shipped: ShippedBuilder | undefined;
  /** For the shipped builder: the block being built, and whether a rebid is scheduled. */
  let current: Opportunity | undefined;
  let isDue = false;

  const nextSequence = (): number => ++sequence;
  const nodeOf = () => parts.cluster().nodes[index];
  const file = createDeskFile({ plan, index, application: () => nodeOf()?.application });

  function later(delayMs: number, act: () => void): void {
    const life = nodeOf()?.life;
    parts.cluster().scheduler.after(Math.round(delayMs * 1_000), () => {
      const node = nodeOf();
      if (node?.life === life && node?.state === "up") act();
    });
  }

  function build(opportunity: Opportunity): void {
    const material = nodeOf()?.replica?.materialFor(account, opportunity);
    if (material === undefined) return;
    const honest = honestDraft(opportunity, material);
    const { strategy, bond, chance } = plan;
    const isActing = stream.chance(chance);
    if (!isActing && honest.value + (honest.share?.amount ?? 0n) > material.spendable) return;
    const acts: readonly Act[] =
      isActing && strategy !== "plain" && strategy !== "aggressive"
        ? byzantineDrafts(strategy, honest, { stream, bond: BigInt(bond), others, nextSequence })
        : [{ draft: honest, delayMs: 0, what: "" }];
    for (const act of acts)
      later(act.delayMs, () => {
        push(act, isActing);
        if (act.isHarmless !== true && (act.draft !== honest || act.delayMs > 0)) dishonestBids++;
      });
  }

  function push({ draft, what }: Act, isActing: boolean): void {
    const { cluster } = parts;
    const { offered, inside } = composeBid({ fixture, secretKey, stream }, draft);
    const { leader, view } = draft.opportunity;
    const atUs = cluster().scheduler.nowUs;
    cluster().emit({ type: "bidMade", atUs, validator: index, leader, offered, inside });
    if (isActing) cluster().emit({ type: "byzantineAct", atUs, validator: index, strategy: plan.strategy, view, what });
    cluster().transmit(index, leader, { type: "bid", ...offered });
  }

  function honestDraft(opportunity: Opportunity, { transactions, key, rules }: BuildingMaterial): Draft {
    const tail = plainTail(transactions, fixture.scenario.protocol.blockTransactionsMax);
    const wanted = key === undefined ? [] : groupsFor(groups, opportunity.height, stream);
    const gain = BigInt(3 * tail.length + 10 * wanted.length);
    const value = gain / 2n;
    const bundle = key === undefined || wanted.length === 0 ? undefined : { key, groups: wanted };
    const share = rules === 1 ? undefined : { amount: value, gain };
    return { opportunity, account, sequence: nextSequence(), value: value > 0n ? value : 1n, share, tail, bundle };
  }

  function startShipped(): void {
    current = undefined;
    isDue = false;
    shipped =
      plan.strategy === "plain" || plan.strategy === "aggressive"
        ? createShippedBuilder({
            fixture,
            strategy: plan.strategy,
            user: file?.open(),
            account,
            secretKey,
            parse: (bytes) => parts.cluster().parse(bytes),
          })
        : undefined;
  }

  function schedule(delayMs: number): void {
    if (isDue) return;
    isDue = true;
    later(delayMs, () => {
      isDue = false;
      consider();
    });
  }

  function consider(): void {
    const node = nodeOf();
    const opportunity = current;
    const material = opportunity === undefined ? undefined : node?.replica?.materialFor(account, opportunity);
    const application = node?.application;
    if (opportunity === undefined || node === undefined || material === undefined || application?.takesBids !== true) return;
    // EL4: the ledger may have executed this height before the replica knows.
    if (opportunity.height <= application.height) return;
    const simulate = (simulation: Simulation) => application.query("dryRun", simulation);
    const request = { opportunity, material, simulate, nowMs: node.clock.now().wallMs, randomness: stream.bytes(RANDOMNESS_BYTES) };
    offer(opportunity, shipped?.consider(request));
  }

  function offer({ leader }: Opportunity, made: MadeBid | undefined): void {
    if (made === undefined) return;
    bids++;
    const cluster = parts.cluster();
    cluster.emit({ type: "bidMade", atUs: cluster.scheduler.nowUs, validator: index, leader, ...made });
    cluster.transmit(index, leader, { type: "bid", ...made.offered });
  }

  function onOwn(event: TraceEvent): void {
    if (event.type === "started") {
      groups = [];
      startShipped();
    }
    if (event.type !== "finalized") return;
    for (const block of event.blocks) shipped?.onFinal(block);
    const height = event.blocks.at(-1)?.header.height ?? 0;
    if (current !== undefined && current.height <= height) current = undefined;
    const included = new Set(event.blocks.flatMap(({ bundle }) => (bundle ?? []).flatMap(({ hashes }) => hashes)));
    groups = groups.filter(
      ({ heights, transactions }) => heights[1] > height && !transactions.some((bytes) => included.has(hashTransaction(bytes))),
    );
  }

  function onBuildable(opportunity: Opportunity): void {
    if (!supersedes(opportunity, current)) return schedule(REBID_MS);
    const [min, max] = plan.buildMs;
    const delayMs = min + timing.real() * (max - min);
    if (isByzantine) return later(delayMs, () => build(opportunity));
    current = opportunity;
    offer(opportunity, shipped?.resend(opportunity, nodeOf()?.replica?.sealingKey?.key.keyId));
    // A rebid that is scheduled for the last block must not delay the first bid for this one.
    later(delayMs, consider);
  }

  function onDelivered(message: WireMessage): void {
    const node = nodeOf();
    if (message.type === "transactions" && current !== undefined) schedule(REBID_MS);
    if (message.type !== "proposal" || isByzantine || node?.state !== "up") return;
    const opportunity = node.replica?.opportunityAfter(message.proposal, current);
    if (opportunity !== undefined) onBuildable(opportunity);
  }

  return {
    onBuildable,
    counts: () => ({ bids, dishonestBids, failureKinds: file?.failureKinds.size ?? 0 }),
    close: () => file?.close(),
    submit(group) {
      const cluster = parts.cluster();
      if (nodeOf()?.state !== "up") return;
      cluster.emit({ type: "bundleSubmitted", atUs: cluster.scheduler.nowUs, validator: index, ...group });
      shipped?.submit(group);
      if (current !== undefined) schedule(REBID_MS);
      groups.push(group);
      if (groups.length > GROUPS_MAX) groups.shift();
    },
    observe(event) {
      if ("validator" in event && event.validator === index) onOwn(event);
      else if (event.type === "delivered" && event.to === index) onDelivered(event.message);
    },
  };
}

/** Selects unencrypted transactions only, at most one per sender and nonce. */
function plainTail(transactions: readonly ParsedTransaction[], countMax: number): readonly ParsedTransaction[] {
  const seen = new Set<string>();
  const tail: ParsedTransaction[] = [];
  for (const transaction of transactions) {
    const name = transaction.keygen === undefined ? `${transaction.sender}/${transaction.nonce}` : transaction.hash;
    if (tail.length === countMax) break;
    if (transaction.sealed !== undefined || seen.has(name)) continue;
    seen.add(name);
    tail.push(transaction);
  }
  return tail;
}

function groupsFor(groups: readonly SearcherGroup[], height: number, stream: Stream): readonly (readonly Uint8Array[])[] {
  const due = groups.filter(({ heights }) => heights[0] <= height && height <= heights[1]);
  const chosen: (readonly Uint8Array[])[] = [];
  let count = 0;
  for (const { transactions } of stream.shuffled(due)) {
    if (chosen.length === BUNDLE_GROUPS || count + transactions.length > BUNDLE_TRANSACTIONS_MAX) break;
    chosen.push(transactions);
    count += transactions.length;
  }
  return chosen;
}
