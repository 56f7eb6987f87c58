/** Routes (BR6) and their token buckets (BR7). */

import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import type { Writable } from "../../../../types/writable.ts";
import type { Announced } from "../../../types/venue/announcement.ts";
import { venue as venueApi } from "../../venue/api.ts";
import type { RouteRecord } from "../api.ts";
import type { PacketFields } from "../wire/packet.ts";
import { BRIDGE_ROUTES_MAX, RAISE_MS } from "../wire/terms.ts";
import { type BridgesContext, type End, endOf, type Input, type Outcome, saveEnd } from "./context.ts";

/** With its bucket as it is now. A handler changes it in place, and then saves it. */
export type Route = Writable<RouteRecord> & { readonly asset: number };

const NO_RAISE = { raiseMs: 0, nextSize: 0n, nextRatePerSecond: 0n };
const min = (left: bigint, right: bigint): bigint => (left < right ? left : right);
const secondOf = (timeMs: number): number => Math.floor(timeMs / 1_000);

export function routeOf({ context, bridge }: Pick<End, "context" | "bridge">, asset: number): Route | undefined {
  const record = context.tables.routes.get({ bridge, asset });
  return record && refilled(context, { ...record, asset });
}

export const saveRoute = ({ context, bridge }: End, route: Route): void => context.tables.routes.put({ bridge, asset: route.asset }, route);

/** The route on which an incoming packet's tokens travel. Undefined: the ends disagree. */
export function incomingRouteOf(end: End, { isFromHome, homeAsset, decimals }: PacketFields): Route | undefined {
  const asset = isFromHome ? end.context.tables.vouchers.get({ bridge: end.bridge, homeAsset })?.asset : homeAsset;
  const route = asset === undefined ? undefined : routeOf(end, asset);
  return route?.isHome === !isFromHome && route.decimals === decimals ? route : undefined;
}

/** Brings the bucket up to the block's time. A higher limit counts only from the time at which it took effect (X500). */
export function refilled({ block: { timeMs }, markets }: End["context"], route: Route): Route {
  if (route.raiseMs !== 0 && route.raiseMs <= markets.deadlineTimeMs()) {
    refillUntil(route, route.raiseMs);
    Object.assign(route, { size: route.nextSize, ratePerSecond: route.nextRatePerSecond }, NO_RAISE);
  }
  refillUntil(route, timeMs);
  return route;
}

function refillUntil(route: Route, timeMs: number): void {
  const seconds = Math.max(0, secondOf(timeMs) - route.levelSecond);
  addToBucket(route, route.ratePerSecond * BigInt(seconds));
  route.levelSecond += seconds;
}

export function addToBucket(route: Route, amount: bigint): void {
  route.level = min(route.size, route.level + amount);
}

export function openRoute(context: BridgesContext, given: Input<"route">): Outcome {
  const { tables, bank, remote } = context;
  if (!context.venue.isApproved()) return "notApproved";
  const input = { ...given, asset: assetOfRoute(context, given) };
  const { bridge, asset, isHome, homeAsset, decimals } = input;
  const end = endOf(context, bridge);
  if (end === undefined) return "bridgeNotFound";
  if (tables.routes.has({ bridge, asset }) || (!isHome && tables.vouchers.has({ bridge, homeAsset }))) return "routeExists";
  if (end.record.routeCount >= BRIDGE_ROUTES_MAX) return "noRoom";
  if (input.amountMin === 0n) return "badRoute";
  // The open account keeps the issuer from closing the asset, whose number could then mean another one.
  const isValid = isHome ? asset === homeAsset && bank.open({ asset }).decimals === decimals : remote.issue({ asset, decimals });
  if (!isValid) return "badRoute";
  if (!isHome) {
    tables.vouchers.put({ bridge, homeAsset }, { asset });
    tables.origins.put({ asset }, { bridge });
  }
  const money = { held: 0n, leaving: 0n, claimed: 0n, deliveredTotal: 0n, receivedTotal: 0n };
  saveRoute(end, { ...input, ...money, ...NO_RAISE, level: input.size, levelSecond: secondOf(context.block.timeMs) });
  end.record.routeCount++;
  saveEnd(end);
  context.emit.routed(input);
  return "ok";
}

/** BR6: anybody can take a number while an announcement waits, so its voucher gets the next free one. */
function assetOfRoute({ changes, sender, remote, work }: BridgesContext, { asset, isHome }: Input<"route">): number {
  const isAnnounced = sender.id === moduleAccountOf(venueApi.id);
  if (isHome || !isAnnounced || !changes.freeVoucherNumbers) return asset;
  let free = asset;
  while (remote.hasAsset(free)) {
    work.charge(1);
    free = (free + 1) % 2 ** 32;
  }
  return free;
}

/** What is lower applies at once, and what is higher after RAISE_MS. It replaces a raise that waits. The guardian can only lower. */
export function setLimit(context: BridgesContext, input: Input<"limit">): Outcome {
  const { venue, block } = context;
  const { bridge, asset, size, ratePerSecond } = input;
  const end = endOf(context, bridge);
  if (end === undefined) return "bridgeNotFound";
  const route = routeOf(end, asset);
  if (route === undefined) return "routeNotFound";
  const isRaise = size > route.size || ratePerSecond > route.ratePerSecond;
  if (!venue.isApproved()) {
    if (isRaise || !venue.isGuardian()) return "notApproved";
    venue.overtake((announced) => isLimitOf(context, announced, input));
  }
  const raise = isRaise ? { raiseMs: block.timeMs + RAISE_MS, nextSize: size, nextRatePerSecond: ratePerSecond } : NO_RAISE;
  const lowered = { size: min(size, route.size), ratePerSecond: min(ratePerSecond, route.ratePerSecond), level: min(size, route.level) };
  saveRoute(end, { ...route, ...lowered, ...raise });
  context.emit.limitSet({ ...input, fromMs: raise.raiseMs || block.timeMs });
  return "ok";
}

function isLimitOf({ api }: BridgesContext, { module, operation, payload }: Announced, { bridge, asset }: Input<"limit">): boolean {
  const { limit } = api.operations;
  const other = module === api.id && operation === limit.number ? limit.decode(payload, 0) : undefined;
  return other?.bridge === bridge && other.asset === asset;
}
