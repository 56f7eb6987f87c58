/** Runs one packet of the peer: a transfer (BR6, BR7), a call (BR9) or a pledge (BR11). Whatever the packet holds, it gets a result. */

import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { doublingsOf } from "../../../../types/modules/rows.ts";
import { lending } from "../../lending/api.ts";
import { encodeCallOperations, type Packet, type PacketResult } from "../wire/packet.ts";
import { CALL_GAS_MAX, HELD_CLAIMS_MAX } from "../wire/terms.ts";
import { openClaim } from "./claims.ts";
import { AMOUNT_LIMIT, type BridgesContext, type End, endOf, saveEnd } from "./context.ts";
import { isCall, payeeOf } from "./outbox.ts";
import { incomingRouteOf, type Route, saveRoute } from "./routes.ts";

interface ValidationResult {
  readonly result: PacketResult;
  readonly slot?: number;
  readonly code?: number;
}

/** A packet with this end's view of it. It has no route if it carries no tokens, or if the ends disagree. */
interface Arrival {
  readonly number: number;
  readonly packet: Packet;
  readonly to: AccountId;
  readonly route: Route | undefined;
}

const NOBODY = ZERO_HASH as string as AccountId;
const UNREADABLE = { kind: "transfer", sender: NOBODY, to: NOBODY, asset: 0, amount: 0n, result: "malformed", slot: 0, code: 0 } as const;

/** The packet, unless it is malformed. */
export function wellFormed(packet: Packet | undefined): Packet | undefined {
  if (packet?.kind === "call") return isCall(packet) ? packet : undefined;
  return packet?.gas === 0 && (packet.kind === "transfer" || packet.isFromHome) ? packet : undefined;
}

/** `packet` is undefined if it is malformed. The caller saves the end. */
export function receive(end: End, number: number, packet: Packet | undefined): PacketResult {
  const { context, bridge } = end;
  if (packet === undefined) {
    context.emit.received({ bridge, packet: number, ...UNREADABLE });
    return "malformed";
  }
  const route = hasTokens(packet) ? incomingRouteOf(end, packet) : undefined;
  const arrival = { number, packet, to: payeeOf(bridge, packet), route };
  const refusal = findRefusal(end, arrival);
  const { result, slot = 0, code = 0 } = refusal === undefined ? deliver(end, arrival) : ({ result: refusal } as ValidationResult);
  context.emit.received({ ...packet, bridge, packet: number, to: arrival.to, asset: route?.asset ?? 0, result, slot, code });
  return result;
}

const hasTokens = ({ kind, amount }: Packet): boolean => kind !== "call" || amount > 0n;

function findRefusal({ context, record }: End, { packet, to, route }: Arrival): PacketResult | undefined {
  const { amount } = packet;
  if (context.block.timeMs >= packet.deadlineMs) return "expired";
  if (context.remote.gasOf(packet.operations) > packet.gas) return "outOfGas";
  if (!hasTokens(packet)) return undefined;
  if (route === undefined) return "noRoute";
  if (amount < route.amountMin) return "belowMinimum";
  if (route.isHome && amount > route.held) return "escrowTooSmall";
  if (to === context.bank.account || !context.remote.isOpen(to, route.asset)) return "noAccount";
  if (context.remote.refusesTransfer({ payee: to, sender: packet.sender })) return "noAccount";
  if (!route.isHome && route.held + route.leaving + route.claimed + amount >= AMOUNT_LIMIT) return "overflow";
  if (amount <= route.level) return undefined;
  if (packet.kind !== "transfer") return "overLimit";
  // A claim would wait for as long as the limit is 0, and stand among the forged ones that a thaw voids (BR7).
  if (route.size === 0n && context.changes.zeroLimitHoldsClaims) return "overLimit";
  // BR37: the fuller the list of held claims, the larger a transfer must be to enter it.
  const doublings = context.changes.pricedBridgeQueues ? doublingsOf({ used: record.heldClaims, max: HELD_CLAIMS_MAX }) : 0;
  const isDust = doublings > 0 && amount < route.size >> BigInt(24 - doublings);
  return isDust || record.heldClaims >= HELD_CLAIMS_MAX ? "tooManyClaims" : undefined;
}

/** BR36, BR38: the gas of the operations that a packet will run. */
export function runningGasOf({ block, remote }: BridgesContext, packet: Packet | undefined): number {
  if (packet === undefined || packet.kind === "transfer" || block.timeMs >= packet.deadlineMs) return 0;
  if (packet.kind === "pledge") return Math.min(CALL_GAS_MAX, remote.gasOf(postingSlotsOf(packet, 0)));
  const gas = remote.gasOf(packet.operations);
  return gas > packet.gas ? 0 : gas;
}

function deliver(end: End, arrival: Arrival): ValidationResult {
  const { context, bridge } = end;
  if (arrival.packet.kind === "transfer") return { result: payOut(end, arrival) };
  // BR32: the operations may use this bridge too.
  saveEnd(end);
  let outcome: ValidationResult = { result: "operationFailed" };
  const isKept = context.attempt(() => {
    outcome = run(end, arrival);
    return outcome.result === "delivered";
  });
  end.record = (endOf(context, bridge) as End).record;
  return !isKept && outcome.result === "delivered" ? { result: "operationFailed" } : outcome;
}

/** Pays the tokens, and runs the operations as their payee. */
function run(end: End, arrival: Arrival): ValidationResult {
  const { number, packet, to } = arrival;
  const slots = packet.kind === "call" ? packet.operations : postingOf(end, arrival);
  if (slots === undefined) return { result: "badPledge" };
  const paid = payOut(end, arrival);
  if (paid !== "delivered") return { result: paid };
  const { code, slot } = end.context.remote.call({ sender: to, nonce: number, slots });
  return code === 0 ? { result: "delivered" } : { result: "operationFailed", code, slot };
}

/** Pays the tokens, or sets them aside if they do not fit the bucket. */
function payOut(end: End, { number, packet: { amount }, to, route }: Arrival): PacketResult {
  if (route === undefined) return "delivered";
  const isHeld = amount > route.level;
  if (isHeld) openClaim(end, route, { to, amount, packet: number, isRefund: false });
  else if (end.context.bank.tryPay({ to, asset: route.asset, amount }) !== "ok") return "overflow";
  else route.level -= amount;
  if (route.isHome) route.held -= amount;
  else if (!isHeld) route.held += amount;
  route.receivedTotal = BigInt.asUintN(128, route.receivedTotal + amount);
  saveRoute(end, route);
  return isHeld ? "claim" : "delivered";
}

/** BR11: the one operation that a pledge runs as its sender. It posts exactly the vouchers that arrive, and so touches no other money. */
function postingOf({ context: { markets } }: End, { packet, route }: Arrival): Uint8Array | undefined {
  const spot = markets.market(packet.market);
  const digits = spot && markets.asset(spot.base)?.grainDigits;
  if (spot === undefined || digits === undefined || spot.base !== route?.asset || spot.base === spot.quote) return undefined;
  const lot = BigInt(spot.lot) * 10n ** BigInt(digits);
  const lots = packet.amount / lot;
  if (lots * lot !== packet.amount || lots >> 32n !== 0n) return undefined;
  return postingSlotsOf(packet, Number(lots));
}

function postingSlotsOf({ subaccount, market }: Packet, lots: number): Uint8Array {
  const { post } = lending.operations;
  const payload = encodePayload(post, { subaccount, market, lots });
  return encodeCallOperations(encodeLongOperation({ module: lending.id, operation: post.number, payload }));
}
