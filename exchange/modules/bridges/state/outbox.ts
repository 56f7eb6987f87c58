/** Our packets: sending them (BR2, BR9, BR11), and settling them by their proven results (BR5, BR6). */

import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import { LONG_KINDS } from "../../../../types/modules/long_operation.ts";
import { FEE_ACCOUNT, OPERATION_BYTES } from "../../../../types/transactions/transaction.ts";
import { nextHeadOf, remoteAccountOf } from "../crypto/packets.ts";
import { encodePacket, isDelivery, type Packet, type PacketFields, type PacketResult, recordsOf } from "../wire/packet.ts";
import * as terms from "../wire/terms.ts";
import { openClaim } from "./claims.ts";
import { AMOUNT_LIMIT, type BridgesContext, type End, type Input, type Outcome, runningEndOf, saveEnd } from "./context.ts";
import { addToBucket, type Route, routeOf, saveRoute } from "./routes.ts";

type Tokens = Pick<Input<"send">, "bridge" | "asset" | "amount" | "validMs">;
type Purpose = Pick<Packet, "kind"> & Partial<Pick<Packet, "to" | "market" | "subaccount" | "gas" | "operations">>;

const UNUSED = { to: ZERO_HASH as string as AccountId, market: 0, subaccount: 0, gas: 0, operations: new Uint8Array(0) };
const NO_TOKENS = { isFromHome: false, decimals: 0, homeAsset: 0, asset: 0 };

/** BR9: whether these slots and this gas limit may be a call. */
export function isCall({ operations, gas }: Pick<Packet, "operations" | "gas">): boolean {
  const slots = operations.length / OPERATION_BYTES;
  if (!Number.isInteger(slots) || slots === 0 || gas < slots || gas > terms.CALL_GAS_MAX) return false;
  let count = 0;
  for (let at = 0; at < operations.length; at += OPERATION_BYTES) if (operations[at] !== LONG_KINDS.continuation) count++;
  return count <= terms.CALL_OPERATIONS_MAX;
}

/** Who gets a packet's tokens. */
export function payeeOf(bridge: string, { kind, sender, to }: PacketFields): AccountId {
  return kind === "transfer" ? to : kind === "pledge" ? sender : remoteAccountOf(bridge, sender);
}

export function send(context: BridgesContext, { bridge, asset, amount, validMs }: Tokens, purpose: Purpose): Outcome | "insufficientFunds" {
  const { tables, block, parameters } = context;
  const end = runningEndOf(context, bridge);
  if (typeof end === "string") return end;
  const { record } = end;
  const content = { ...UNUSED, ...purpose };
  const records = placesOf(context, content);
  if (record.height === 0) return "bridgeUnproven";
  if (validMs === 0 || validMs > terms.VALID_MS_MAX) return "badDeadline";
  if (content.kind === "call" && !isCall(content)) return "badCall";
  if (record.records + records > terms.OUTBOX_RECORDS) return "bridgeFull";
  const isReserved = context.changes.pricedBridgeQueues && record.records + records > terms.OUTBOX_RECORDS - terms.RESERVED_RECORDS;
  if (isReserved && hasSentLately(end)) return "bridgeFull";
  if (!context.changes.pricedBridgeQueues && record.openClaims >= terms.OPEN_CLAIMS_MAX) return "bridgeFull";
  const tokens = content.kind === "call" && amount === 0n ? NO_TOKENS : lock(end, { asset, amount, kind: content.kind });
  if (typeof tokens === "string") return tokens;
  takeFee(context, BigInt(records) * BigInt(parameters.packetFee) + BigInt(content.gas) * BigInt(parameters.gasFee));
  const packet = { ...content, ...tokens, amount, deadlineMs: block.timeMs + validMs, sender: context.sender.id };
  const key = { bridge, packet: record.sent };
  tables.outbox.put(key, { ...packet, previous: record.sentHead });
  if (packet.kind === "call") tables.calls.put(key, packet);
  // The ticket lets a sender prove which packet its transaction has sent (BR35).
  tables.tickets.put({ bridge, slot: key.packet % terms.TICKETS }, { packet: key.packet, transaction: context.remote.transaction() });
  record.sentHead = nextHeadOf(record.sentHead, encodePacket(packet));
  record.sent++;
  record.records += records;
  saveEnd(end);
  context.emit.sent({ ...key, ...packet, to: payeeOf(bridge, packet) });
  context.remote.requestHeader();
  return "ok";
}

/** BR77: whether one of the newest packets that wait is the sender's. */
function hasSentLately({ context: { tables, sender }, bridge, record }: End): boolean {
  for (let packet = Math.max(record.settled, record.sent - terms.NEWEST_PACKETS); packet < record.sent; packet++)
    if (tables.outbox.get({ bridge, packet })?.sender === sender.id) return true;
  return false;
}

/** BR2, BR36: the records of the outbox that a packet takes. */
function placesOf({ changes }: BridgesContext, { operations, gas }: Pick<Packet, "operations" | "gas">): number {
  return Math.max(recordsOf(operations.length), changes.pricedBridgeQueues ? Math.ceil(gas / terms.RECORD_GAS) : 0);
}

/** Takes the tokens from the sender. Vouchers return to their issuer, which burns them. */
function lock(end: End, { asset, amount, kind }: Pick<Tokens, "asset" | "amount"> & Pick<Packet, "kind">) {
  const route = routeOf(end, asset);
  if (route === undefined) return "routeNotFound";
  if (kind === "pledge" && !route.isHome) return "notHome";
  if (amount < route.amountMin) return "belowMinimum";
  end.context.bank.take({ asset, amount });
  if (!route.isHome) route.held -= amount;
  route.leaving += amount;
  if (route.held < 0n || route.leaving >= AMOUNT_LIMIT) return "insufficientFunds";
  saveRoute(end, route);
  return { asset, isFromHome: route.isHome, decimals: route.decimals, homeAsset: route.homeAsset };
}

/** The venue gets it, or the account of fees while the venue's is closed. */
function takeFee({ bank, markets }: BridgesContext, amount: bigint): void {
  bank.take({ amount });
  if (bank.tryPay({ to: markets.parameters.venue, amount }) !== "ok") bank.pay({ to: FEE_ACCOUNT, amount });
}

/** BR31: the head of our packets below this number, which is from `settled` to `sent`. */
export const sentHeadAt = ({ context, bridge, record }: End, packet: number): string =>
  context.tables.outbox.get({ bridge, packet })?.previous ?? record.sentHead;

/** Takes the oldest packet out of the outbox, by its proven result. BR5: nothing else refunds. The caller saves the end. */
export function settle(end: End, result: PacketResult): void {
  const { context, bridge, record } = end;
  const { outbox, calls } = context.tables;
  const key = { bridge, packet: record.settled++ };
  const packet = outbox.get(key);
  if (packet === undefined) throw new Error("BR2: a packet stays in the outbox until it is settled");
  const { operations } = (packet.kind === "call" ? calls.get(key) : undefined) ?? UNUSED;
  // BR36: a call from before the change took fewer records than it gives back. Each packet that waits still has one.
  record.records = Math.max(record.sent - record.settled, record.records - placesOf(context, { operations, gas: packet.gas }));
  if (packet.kind === "call") calls.delete(key);
  context.emit.settled({ ...key, ...packet, to: payeeOf(bridge, packet), result });
  const isClaimed = packet.amount > 0n && settleTokens(end, { ...packet, number: key.packet }, result);
  // BR37: the row keeps its sender's deposit locked until the claim is paid.
  if (!isClaimed || !context.changes.pricedBridgeQueues) outbox.delete(key);
}

/** Returns whether a refund has become a claim. */
function settleTokens(end: End, packet: PacketFields & Readonly<Record<"asset" | "number", number>>, result: PacketResult): boolean {
  const { asset, amount, sender } = packet;
  let isClaimed = false;
  const route = routeOf(end, asset) as Route;
  route.leaving -= amount;
  if (isDelivery(result)) {
    if (route.isHome) route.held += amount;
    route.deliveredTotal = BigInt.asUintN(128, route.deliveredTotal + amount);
    addToBucket(route, amount);
  } else if (end.context.bank.tryPay({ to: sender, asset, amount }) !== "ok") {
    openClaim(end, route, { to: sender, amount, packet: packet.number, isRefund: true });
    isClaimed = true;
  } else if (!route.isHome) route.held += amount;
  saveRoute(end, route);
  return isClaimed;
}
