/** Checks a ledger from outside after each block. SH10 The holdings of all shards add up to what was deposited. SH2 A market trades on one
 *  shard: only there do its orders reserve money. SH5 A moved order keeps its size and priority, or ends with its money free. */

import * as reading from "../../../../chaos/modules/reading.ts";
import { activeOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { type ExecutableBlock, type ExecutionResult, type ParsedTransaction, TRANSACTION_KINDS } from "../../../../types/application.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { decodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { SHARDS_MAX } from "../../../../types/markets/root_limits.ts";
import type { Market, Subaccount, SubaccountId } from "../../../../types/markets/terms.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { decodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { changesOf } from "../../../../types/revisions.ts";
import { decodeContent } from "../../../../types/sealing/envelope.ts";
import { type Operation, signedTransactionCodec } from "../../../../types/transactions/transaction.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { type MarketsReader, ORDER_ID_MAX, type Sharding } from "../../../types/markets/markets.ts";
import { shards } from "../api.ts";
import { type ModelOrder, potKey, type ShardsEvent, ShardsModel } from "./model.ts";

export const eventsOf = (events?: readonly ModuleEvent[]): readonly ShardsEvent[] => reading.eventsOf(shards, events);

/** It must see every block from genesis on. */
export function createTestOracle({ ledger }: { readonly ledger: Ledger }): TestOracle {
  const markets = (): MarketsReader => ledger.service("markets") as MarketsReader;
  const model = new ShardsModel({
    listingOf: (market) => markets().market(market) as Market,
    feePpmMax: () => Math.max(...markets().parameters.feeLevels.flatMap(({ takerPpm, makerPpm }) => [takerPpm, makerPpm])),
  });
  /** X10: by agent, the owner whom it serves. */
  const served = new Map<AccountId, AccountId>();
  const signers = new Set<AccountId>();

  function note(sender: AccountId, operation: Operation): void {
    signers.add(sender);
    const asked = decodeMarketOperation({ ...operation, flags: 0 });
    if (asked?.type === "agentServe") served.set(sender, /^0+$/.test(asked.owner) ? sender : asked.owner);
    const long = decodeLongOperation([operation]);
    const input = long?.module === shards.id && long.operation === 0 ? shards.operations.transfer.decode(long.payload, 0) : undefined;
    if (input === undefined) return;
    // Only a source on the hub can be closed by now, and the model leaves the hub out.
    const slotOf = (number: number): number => markets().subaccount({ owner: served.get(sender) ?? sender, number })?.slot ?? 0;
    model.add({ shard: input.from, subaccount: slotOf(input.subaccount), asset: input.asset }, -BigInt(input.grains));
    model.add({ shard: input.to, subaccount: slotOf(input.toSubaccount), asset: input.asset }, BigInt(input.grains));
  }

  return {
    follow(block, result) {
      if (ledger.service("markets") === undefined) return undefined;
      const failure = result.moduleFailures?.find(({ module }) => module === shards.name);
      if (failure !== undefined && failure.handler !== "activate") return `shards.${failure.handler} failed: ${failure.message}`;
      for (const { sender, operation } of successesOf(block, result)) note(sender, operation);
      const status = activeOf(ledger, shards)?.query("status", {});
      const { noticeMs = 0, gapMs = 0 } = (status?.ok === true ? status.output : {}) as { noticeMs?: number; gapMs?: number };
      const events = {
        markets: decodeMarketEvents(result.events?.bytes ?? new Uint8Array(0)) ?? [],
        shards: eventsOf(result.moduleEvents),
      };
      const error = model.applyBlock(events, { timeMs: block.timeMs, noticeMs, gapMs });
      const { sharding } = markets();
      if (error !== undefined || sharding === undefined) return error;
      const seen = { markets: markets(), sharding, subaccounts: subaccountsOf(ledger, markets()) };
      noteCalls(model, seen, signers);
      const left = events.shards.find(({ name, from }) => name === "moved" && from === 0);
      return findOrdersError(model, seen) ?? findFundsError(model, seen, ledger) ?? (left && findStrandedOrder(ledger, seen, left.market));
    },
  };
}

interface Seen {
  readonly markets: MarketsReader;
  readonly sharding: Sharding;
  readonly subaccounts: readonly Subaccount[];
}

function subaccountsOf(ledger: Ledger, markets: MarketsReader): readonly Subaccount[] {
  const count = ledger.query("tableSizes").find(({ table }) => table === "subaccounts")?.count ?? 0;
  const open: Subaccount[] = [];
  for (let slot = 1; open.length < count; slot++) {
    const found = markets.subaccount(markets.subaccountAt(slot) as SubaccountId);
    if (found?.slot === slot) open.push(found);
  }
  return open;
}

/** SH15: no receipt shows the transfers of a call. So the model takes over what an owner that never signs has, and checks only the sum. */
function noteCalls(model: ShardsModel, { markets, sharding, subaccounts }: Seen, signers: ReadonlySet<AccountId>): void {
  for (const { owner, number, slot } of subaccounts) {
    if (signers.has(owner) || owner === markets.parameters.venue) continue;
    const held = sharding.holdingsOf({ owner, number });
    for (const { asset } of markets.assets()) {
      for (let shard = 1; shard < SHARDS_MAX; shard++) model.grains.delete(potKey({ shard, subaccount: slot, asset }));
    }
    for (const { shard, asset, free, reserved } of held) model.add({ shard, subaccount: slot, asset }, BigInt(free + reserved));
  }
}

/** SH15: call when the market has just left the hub. */
function findStrandedOrder(ledger: Ledger, { markets, subaccounts }: Seen, market: number): string | undefined {
  const instances = ledger.modules.active.find(({ api }) => api.name === "programs")?.tables.instances;
  if (instances === undefined || !changesOf(ledger.modules.revision).keylessFundsReturn) return undefined;
  const stranded = subaccounts.find(
    (id) => instances.has({ program: id.owner }) && markets.openOrders(id).some((order) => order.market === market),
  );
  return stranded && `SH15: an order of the program ${stranded.owner} has left the hub`;
}

/** A quote can change its end without an event. */
const textOf = ({ market, subaccount, id, side, price, size, place, tillMs }: ModelOrder): string =>
  `order ${id} of subaccount ${subaccount} in market ${market}: ${side} ${size} at ${price}, place ${place}, till ${id < ORDER_ID_MAX ? tillMs : "any"}`;

function findOrdersError(model: ShardsModel, { markets, sharding, subaccounts }: Seen): string | undefined {
  const expected = new Set(model.orders.map(textOf));
  for (const { owner, number, slot } of subaccounts) {
    for (const order of markets.openOrders({ owner, number }))
      if (!expected.delete(textOf({ ...order, subaccount: slot })))
        return `SH5: no events explain ${textOf({ ...order, subaccount: slot })}`;
  }
  for (const lost of expected) return `SH5: lost is ${lost}`;
  const counts = sharding.orderCounts();
  for (const { market } of markets.markets()) {
    if (sharding.shardOf(market) !== model.homeOf(market)) return `SH5: market ${market} is on shard ${sharding.shardOf(market)}`;
    if (counts[market - 1] !== model.orders.filter((order) => order.market === market).length)
      return `SH2: the book of market ${market} differs`;
  }
  return undefined;
}

function findFundsError(model: ShardsModel, { markets, sharding, subaccounts }: Seen, ledger: Ledger): string | undefined {
  const [totals, reserves, expected] = [new Map<number, bigint>(), new Map<string, bigint>(), new Map(model.grains)];
  for (const reserve of model.orders.map((order) => model.reserveOf(order)))
    reserves.set(potKey(reserve), (reserves.get(potKey(reserve)) ?? 0n) + reserve.grains);
  for (const { owner, number, slot } of subaccounts) {
    for (const { shard, asset, free, reserved } of sharding.holdingsOf({ owner, number })) {
      const [key, grains] = [potKey({ shard, subaccount: slot, asset }), BigInt(free) + BigInt(reserved)];
      if (BigInt(reserved) !== (reserves.get(key) ?? 0n))
        return `SH2: ${reserved} grains are reserved in ${key}, and not ${reserves.get(key)}`;
      if (shard !== 0 && grains !== (expected.get(key) ?? 0n))
        return `SH4: there are ${grains} grains in ${key}, and not ${expected.get(key)}`;
      expected.delete(key);
      totals.set(asset, (totals.get(asset) ?? 0n) + grains);
    }
  }
  for (const [key, grains] of expected) if (grains !== 0n) return `SH4: ${grains} grains are missing in ${key}`;
  for (const { asset, grainDigits, held } of markets.assets()) {
    const { creditsPosted = 0n, debitsPosted = 0n } = ledger.query("account", { account: MARKETS_ACCOUNT, asset }).record ?? {};
    const total = totals.get(asset) ?? 0n;
    // X4: anybody can add to the vault without a deposit.
    if (total !== BigInt(held) || total * 10n ** BigInt(grainDigits) > creditsPosted - debitsPosted)
      return `SH10: all shards hold ${total} grains of asset ${asset}, and ${held} were deposited`;
  }
  return undefined;
}

/** The slots that have succeeded, in the order of execution: sealed lane, bundle, unencrypted part. */
function successesOf({ transactions, opened, bundle = [] }: ExecutableBlock, result: ExecutionResult) {
  const ordered = transactions.map((transaction, position) => ({
    transaction,
    receipt: result.receipts.at(position),
    content: opened[position],
  }));
  const grouped = bundle.flatMap((group, index) => {
    const outcome = result.bundle?.[index];
    return outcome?.isIncluded === true
      ? group.map((transaction, at) => ({ transaction, receipt: outcome.receipts[at], content: undefined }))
      : [];
  });
  return ordered.toSpliced(opened.length, 0, ...grouped).flatMap(({ transaction, receipt, content }) => {
    const { sender, operations = [] } =
      content?.ok === true ? { ...decodeContent(content.message), sender: transaction.sealed?.sender } : payloadOf(transaction);
    return operations.flatMap((operation, slot) =>
      sender !== undefined && receipt?.operationCodes[slot] === 0 ? [{ sender, operation }] : [],
    );
  });
}

function payloadOf({ bytes }: ParsedTransaction): { readonly sender?: AccountId; readonly operations?: readonly Operation[] } {
  const decoded = bytes[0] === TRANSACTION_KINDS.open ? signedTransactionCodec.decode(bytes) : undefined;
  return decoded?.ok === true ? decoded.value.payload : {};
}
