/** A flood on a simulated chain (FE6). Traders place orders, spammers fill many blocks with transfers, and meanwhile the traders cancel: in
 *  ways that have priority, and in ways that only look so. chaos/checks/priority.ts checks who gets through. */

import { LATE } from "../../../../chaos/modules/clients.ts";
import type { Scenario } from "../../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { type Actor, actorOf, type Ed25519Keys, FEE_ASSET, type ModuleGenesis, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { compose } from "../../../../chaos/workload/sending.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { OPERATION_KINDS, type Operation } from "../../../../types/transactions/transaction.ts";
import { marketsSectionOf } from "./compared_chain.ts";

/** Above the numbers of the declared modules' senders. */
const FIRST_CLIENT = 2_500;
const BEGINS_AT_US = 2_000;
/** Long enough for every validator to have executed the orders, and for one transaction to reach all before the next is sent. */
const STEP_US = 60_000;
/** Each spammer's transfers, which stay within its nonce window. */
const SPAM_BLOCKS = 12;
const SPAM_MAX = 200;
const ORDERS = 4;

const VENUE_OPERATIONS = (
  [
    { type: "assetAdmit", asset: FEE_ASSET, grainDigits: 0, unit: 100 },
    { type: "assetAdmit", asset: SECOND_ASSET, grainDigits: 0, unit: 100 },
    { type: "marketOpen", market: 1, base: SECOND_ASSET, quote: FEE_ASSET, lot: 1, tickValue: 1 },
  ] as const
).map(encodeMarketOperation);

const TRADER_OPERATIONS = [
  encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
  encodeMarketOperation({ type: "deposit", subaccount: 0, asset: FEE_ASSET, grains: 1_000_000 }),
  ...Array.from({ length: ORDERS }, (_, id) =>
    encodeMarketOperation({ type: "place", subaccount: 0, market: 1, side: "buy", mode: "limit", price: 100, size: 1_000, tillMs: 0, id }),
  ),
];

const cancel = (id: number): Operation => encodeMarketOperation({ type: "cancel", subaccount: 0, market: 1, id, openSize: 0 });
const CANCEL_ALL = encodeMarketOperation({ type: "cancelAll", subaccount: 0, market: 1, sides: "both" });
const payTo = ({ account }: Actor): Operation => ({
  kind: OPERATION_KINDS.transfer,
  flags: 0,
  index: 0,
  asset: FEE_ASSET,
  account,
  amount: 1n,
  reference: 0,
});

/** The transactions of each trader during the flood. */
const scriptsOf = (payment: Operation): readonly (readonly (readonly Operation[])[])[] => [
  [[cancel(0)], [cancel(1), cancel(2)], [CANCEL_ALL]],
  [[cancel(3)], [CANCEL_ALL]],
  [[cancel(0), payment]],
  [[cancel(ORDERS)]],
  [[payment], [CANCEL_ALL]],
];

function participantsOf({ seed, weights }: Scenario, ed25519: Ed25519Keys) {
  const stream = createStream(seed, "keys of the flood");
  const actor = (): Actor => actorOf(ed25519, stream.bytes(32));
  const venue = actor();
  return { venue, spammers: weights.map(actor), traders: scriptsOf(payTo(venue)).map((script) => ({ actor: actor(), script })) };
}

export function floodGenesis({ scenario, ed25519 }: Pick<WorkloadContext, "scenario" | "ed25519">): ModuleGenesis {
  const { venue, spammers, traders } = participantsOf(scenario, ed25519);
  const sections = marketsSectionOf(venue.account, scenario.markets?.version);
  return { spenders: [venue, ...spammers, ...traders.map(({ actor }) => actor)], sections };
}

export function startFloodWorkload({ scenario, ed25519, workload, endsAtUs }: WorkloadContext): ModuleWorkload {
  const { simulatedClient } = workload;
  const { venue, spammers, traders } = participantsOf(scenario, ed25519);
  const actors = [...spammers, ...traders.map(({ actor }) => actor), venue];
  let unfinished = 0;

  /** Each actor keeps to one validator. */
  function send(actor: Actor, operations: readonly Operation[], atUs: number): void {
    const index = actors.indexOf(actor);
    const route = { client: FIRST_CLIENT + index, validator: index % spammers.length };
    const composed = compose(workload, actor, operations, { expiryHeight: LATE });
    unfinished++;
    simulatedClient.send({ ...route, ...composed, onDone: () => unfinished-- }, atUs);
  }

  function flood(atUs: number): void {
    const count = Math.min(SPAM_MAX, SPAM_BLOCKS * scenario.protocol.blockTransactionsMax);
    for (const spammer of spammers) for (let sent = 0; sent < count; sent++) send(spammer, [payTo(venue)], atUs);
    for (const { actor, script } of traders) {
      for (const [step, operations] of script.entries()) {
        const dueUs = atUs + (step + 1) * STEP_US;
        simulatedClient.later(dueUs, () => send(actor, operations, dueUs));
      }
    }
  }

  /** Begins each stage when all transactions of the one before are final. */
  function advance(stages: readonly ((atUs: number) => void)[], atUs: number, wasIdle: boolean): void {
    const [stage, ...rest] = stages;
    if (stage === undefined || atUs >= endsAtUs()) return;
    simulatedClient.later(atUs, () => {
      if (wasIdle) stage(atUs);
      advance(wasIdle ? rest : stages, atUs + STEP_US, unfinished === 0);
    });
  }

  const openMarket = (atUs: number): void => send(venue, VENUE_OPERATIONS, atUs);
  const placeOrders = (atUs: number): void => {
    for (const { actor } of traders) send(actor, TRADER_OPERATIONS, atUs);
  };
  advance([openMarket, placeOrders, flood], BEGINS_AT_US, true);
  return {};
}
