/** Offers and dividends on a simulated chain, also on real processes. Two dealers make, accept and decline offers, some too late or on
 *  other terms. The issuer of the second asset pays one dividend after another, while the markets' traders move its holdings. */

import { actorsFrom, clientsOf, type Done, newestLedgerOf } from "../../../../chaos/modules/clients.ts";
import { isCombined, type WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { type Actor, createCast, FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { settlement } from "../api.ts";

export const PARAMETERS = { offerDeposit: 50n, noticeSeconds: 1, allowsShortNotice: true };

const PAUSE_US_MAX = { dealer: 100_000, issuer: 600_000 };

export const dealersOf = (keys: WorkloadKeys) => actorsFrom(keys, "dealers' keys", 2) as readonly [Actor, Actor];

export function startSettlementWorkload(context: WorkloadContext): ModuleWorkload {
  const [dealers, { issuer }] = [dealersOf(context), createCast(context)];
  const clients = clientsOf(context, settlement, { actors: [...dealers, issuer], neverExpires: true, firstClient: 7_000 });
  const { stream } = clients;
  /** Offers go one at a time, so the successful ones give the last number. */
  let offered = 0;

  function send(actor: Actor, afterUs: number, slotsAt: (nowMs: number) => readonly Operation[], onDone?: (done: Done) => void): void {
    const pauseUsMax = actor === issuer ? PAUSE_US_MAX.issuer : PAUSE_US_MAX.dealer;
    clients.after(afterUs, pauseUsMax, (atUs) => {
      clients.send(actor, slotsAt(Math.max(clients.blockTimeMs, clients.timeMsAt(atUs))), atUs, onDone);
    });
  }

  function deal(afterUs: number): void {
    const [maker, taker] = stream.chance(0.5) ? dealers : [dealers[1], dealers[0]];
    const [giveAsset, wantAsset] = stream.chance(0.5) ? [FEE_ASSET, SECOND_ASSET] : [SECOND_ASSET, FEE_ASSET];
    const legs = { giveAsset, giveAmount: BigInt(stream.between(1, 1e9)), wantAsset, wantAmount: BigInt(stream.between(1, 1e9)) };
    const offer = (nowMs: number) =>
      slotsOf(settlement, "offer", { ...legs, taker: taker.account, expiryMs: nowMs + stream.between(400, 4_000) });
    send(maker, afterUs, offer, ({ codes, atUs }) => {
      deal(atUs);
      if (codes[0] !== 0) return;
      const key = { offer: findOffer(context, legs.giveAmount) ?? ++offered };
      const accept = slotsOf(settlement, "accept", { ...key, ...legs, wantAmount: legs.wantAmount - BigInt(stream.chance(0.1)) });
      const answer = stream.chance(0.8) ? accept : slotsOf(settlement, "decline", key);
      send(stream.chance(0.85) ? taker : maker, atUs, () => answer);
    });
  }

  function announce(afterUs: number): void {
    const terms = { asset: SECOND_ASSET, payAsset: FEE_ASSET, amount: BigInt(stream.between(1e6, 1e9)), isPartial: true };
    const dividend = (nowMs: number) => slotsOf(settlement, "dividend", { ...terms, recordMs: nowMs + stream.between(1_200, 2_500) });
    send(issuer, afterUs, dividend, ({ atUs }) => announce(atUs));
  }

  deal(0);
  announce(0);
  return { observe: (event) => clients.observe(event) };
}

/** CM1: other clients make offers too, so a node is asked for the number. */
function findOffer(context: WorkloadContext, giveAmount: bigint): number | undefined {
  const ledger = isCombined(context.scenario) ? newestLedgerOf(context) : undefined;
  return ledger && rowsOf(ledger, settlement, "offers").find((row) => row.giveAmount === giveAmount)?.offer;
}
