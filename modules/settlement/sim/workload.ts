/** Offers and dividends on a simulated chain, also on real processes. Two dealers make, accept and decline offers, some too late or on
 *  other terms. The issuer of the second asset pays one dividend after another, while the markets' traders move its holdings. */

import { newestLedgerOf, rowsOf } from "../../../simulator/combined/script.ts";
import { isCombined, type WorkloadKeys } from "../../../simulator/modules/declared.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Actor, actorOf, createCast, FEE_ASSET, SECOND_ASSET } from "../../../simulator/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../simulator/workload/module_workload.ts";
import { compose } from "../../../simulator/workload/sending.ts";
import { Height } from "../../../types/ids.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { settlement } from "../api.ts";

export const PARAMETERS = { offerDeposit: 50n, noticeSeconds: 1, allowsShortNotice: true };

/** Above the numbers of all other clients. */
const FIRST_CLIENT = 7_000;
const PAUSE_US_MAX = { dealer: 100_000, issuer: 600_000 };
const LATE = Height.of(10_000_000);

export function dealersOf({ scenario, ed25519 }: WorkloadKeys): readonly [Actor, Actor] {
  const stream = createStream(scenario.seed, "dealers' keys");
  return [actorOf(ed25519, stream.bytes(32)), actorOf(ed25519, stream.bytes(32))];
}

export function startSettlementWorkload(context: WorkloadContext): ModuleWorkload {
  const { scenario, workload, endsAtUs } = context;
  const { simulatedClient } = workload;
  const stream = createStream(scenario.seed, "settlement");
  const [dealers, { issuer }] = [dealersOf(context), createCast(context)];
  const actors = [...dealers, issuer];
  /** The newest block, from which the clients know the time. */
  let last = { timeMs: 0, atUs: 0 };
  /** Offers go one at a time, so the successful ones give the last number. */
  let offered = 0;

  function send(
    actor: Actor,
    afterUs: number,
    slotsAt: (nowMs: number) => readonly Operation[],
    then: (isOk: boolean, atUs: number) => void,
  ) {
    const atUs = afterUs + stream.between(1, actor === issuer ? PAUSE_US_MAX.issuer : PAUSE_US_MAX.dealer);
    if (atUs >= endsAtUs()) return;
    simulatedClient.later(atUs, () => {
      const slots = slotsAt(last.timeMs + Math.max(0, Math.floor((atUs - last.atUs) / 1_000)));
      const sending = { client: FIRST_CLIENT + actors.indexOf(actor), ...compose(workload, actor, slots, { expiryHeight: LATE }) };
      simulatedClient.send({ ...sending, onDone: (done) => then(done.type === "final" && done.operationCodes[0] === 0, done.atUs) }, atUs);
    });
  }

  function deal(afterUs: number): void {
    const [maker, taker] = stream.chance(0.5) ? dealers : [dealers[1], dealers[0]];
    const [giveAsset, wantAsset] = stream.chance(0.5) ? [FEE_ASSET, SECOND_ASSET] : [SECOND_ASSET, FEE_ASSET];
    const legs = { giveAsset, giveAmount: BigInt(stream.between(1, 1e9)), wantAsset, wantAmount: BigInt(stream.between(1, 1e9)) };
    const offer = (nowMs: number) =>
      slotsOf(settlement, "offer", { ...legs, taker: taker.account, expiryMs: nowMs + stream.between(400, 4_000) });
    send(maker, afterUs, offer, (isOk, atUs) => {
      deal(atUs);
      if (!isOk) return;
      const key = { offer: findOffer(context, legs.giveAmount) ?? ++offered };
      const accept = slotsOf(settlement, "accept", { ...key, ...legs, wantAmount: legs.wantAmount - BigInt(stream.chance(0.1)) });
      const answer = stream.chance(0.8) ? accept : slotsOf(settlement, "decline", key);
      send(
        stream.chance(0.85) ? taker : maker,
        atUs,
        () => answer,
        () => undefined,
      );
    });
  }

  function announce(afterUs: number): void {
    const terms = { asset: SECOND_ASSET, payAsset: FEE_ASSET, amount: BigInt(stream.between(1e6, 1e9)), isPartial: true };
    const dividend = (nowMs: number) => slotsOf(settlement, "dividend", { ...terms, recordMs: nowMs + stream.between(1_200, 2_500) });
    send(issuer, afterUs, dividend, (_, atUs) => announce(atUs));
  }

  deal(0);
  announce(0);
  return {
    observe(event) {
      const timeMs = event.type === "saved" ? event.durable.blocks.at(-1)?.block.header.timeMs : undefined;
      if (timeMs !== undefined && timeMs > last.timeMs) last = { timeMs, atUs: event.atUs };
    },
  };
}

/** CM1: other clients make offers too, so a node is asked for the number. */
function findOffer(context: WorkloadContext, giveAmount: bigint): number | undefined {
  const ledger = isCombined(context.scenario) ? newestLedgerOf(context) : undefined;
  return ledger && (rowsOf(ledger, settlement.name, "offers").find((row) => row.giveAmount === giveAmount)?.offer as number | undefined);
}
