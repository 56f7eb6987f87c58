/** A bridge between two running clusters, as their venues open it and as an outsider reads it. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import { openAccount, transfer } from "../../../../../client/operations.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { checkBooks } from "../../../../../testnet/modules/checks.ts";
import { eventsSince, type Senders } from "../../../../../testnet/modules/senders.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT } from "../../../../../testnet/network/parameters.ts";
import { runningMs } from "../../../../../testnet/processes/running_time.ts";
import { createPacedClock } from "../../../../../testnet/scenarios/paced_clock.ts";
import { type End, endOf, proveEnd, readRecord, validatorsAt } from "../../client/end.ts";
import { isDelivery } from "../../wire/packet.ts";

/** On the source chain, and on the peer. */
export type Both<Value> = readonly [Value, Value];
export const SIDES = [0, 1] as const;
export const otherOf = (side: 0 | 1): 0 | 1 => (side === 0 ? 1 : 0);
export const both = <Value>(make: (side: 0 | 1) => Value): Both<Value> => [make(0), make(1)];

export interface Link {
  readonly bridge: string;
  readonly senders: Both<Senders>;
  /** Their clients sign as the venues. */
  readonly ends: Both<End>;
}

export interface Route {
  /** The asset, and its voucher. */
  readonly assets: Both<number>;
  readonly decimals: number;
  readonly size: bigint;
  readonly ratePerSecond: bigint;
}

const POLL_MS = 100;
const START_MS_MAX = 60_000;

export const linkOf = (bridge: string, senders: Both<Senders>, venues: Both<Client>): Link => ({
  bridge,
  senders,
  ends: both((side) => endOf(venues[side], bridge)),
});

/** Opens both ends, unless an earlier run has. The checkpoint is the peer's first validator set, from which relayers advance. */
export async function openLink({ bridge, senders, ends }: Link): Promise<void> {
  const open = async (side: 0 | 1): Promise<void> => {
    const peer = ends[otherOf(side)].client;
    const { chainId: peerChain, genesis } = await peer.chain();
    const checkpointSetHash = (await validatorsAt(peer, genesis.epoch))?.validators.hash ?? "";
    const checkpoint = { peerChain, checkpointEpoch: genesis.epoch, checkpointSetHash, checkpointMs: Date.now() - START_MS_MAX };
    await senders[side].require(ends[side].client, [ends[side].raw.operations.open({ bridge, ...checkpoint })], ["bridgeExists"]);
  };
  await Promise.all(SIDES.map(open));
}

/** Opens a route at both ends, and the voucher accounts of `holders`. */
export async function openRoute({ bridge, senders, ends }: Link, { assets, ...terms }: Route, holders: readonly string[]): Promise<void> {
  const open = (side: 0 | 1): Promise<void> => {
    const { client, raw } = ends[side];
    const route = raw.operations.route({ bridge, asset: assets[side], homeAsset: assets[0], isHome: side === 0, amountMin: 1n, ...terms });
    const accounts = side === 0 ? [] : holders.map((account) => openAccount({ account, asset: assets[1] }));
    return senders[side].require(client, [route, ...accounts], ["routeExists", "accountExists"]);
  };
  await Promise.all(SIDES.map(open));
}

export const recordsOf = ({ ends }: Link) => Promise.all(both((side) => readRecord(ends[side])));

export const isOpen = async (link: Link): Promise<boolean> => (await recordsOf(link)).every(({ height }) => height > 0);

export const isDrained = async (link: Link): Promise<boolean> =>
  (await recordsOf(link)).every(({ sent, settled, openClaims }) => sent === settled && openClaims === 0);

/** False if it is not so within the time, which slow responses stretch (CF9). A chain that cannot be read is asked again. */
export async function isSoWithin(ms: number, isSo: () => Promise<boolean>, signal?: AbortSignal): Promise<boolean> {
  for (const paced = createPacedClock(POLL_MS); paced(runningMs()) < ms && signal?.aborted !== true; await sleep(POLL_MS))
    if (await orUndefined(isSo())) return true;
  return false;
}

/** Throws CommandFailure "liveness". */
export async function requireSoon(what: string, isSo: () => Promise<boolean>, signal?: AbortSignal): Promise<void> {
  if (!(await isSoWithin(START_MS_MAX, isSo, signal))) throw new CommandFailure("liveness", `${what} within ${START_MS_MAX / 1_000} s`);
}

/** Undefined if the SDK fails, as it does while a chain is down. */
export const orUndefined = <Value>(work: Promise<Value>): Promise<Value | undefined> =>
  work.catch((error: unknown) => {
    if (error instanceof ClientError) return undefined;
    throw error;
  });

/** The packets of both ends that have got their results since this time. */
export async function countResults({ bridge, ends }: Link, fromMs: number) {
  const events = (await Promise.all(ends.map(({ raw }) => eventsSince(raw.events.settled, fromMs)))).flat();
  const results = events.filter(({ fields }) => fields.bridge === bridge).map(({ fields }) => fields.result);
  const delivered = results.filter(isDelivery).length;
  return { delivered, refunded: results.length - delivered };
}

/** An account's proven balances of the asset and of its voucher. */
export const balancesOf = ({ ends }: Link, { assets }: Route, account: string): Promise<Both<bigint>> =>
  Promise.all(both(async (side) => (await ends[side].client.balance({ account, asset: assets[side] })).units));

/** The proven escrow, and the vouchers that the peer has issued. */
export function heldOf({ ends }: Link, { assets }: Route): Promise<Both<bigint>> {
  const read = async (side: 0 | 1): Promise<bigint> => {
    const { at: height } = await readRecord(ends[side]);
    return (await proveEnd(ends[side], { routes: true, height })).routes.get(assets[side])?.held ?? 0n;
  };
  return Promise.all(both(read));
}

/** BR61: for accounts that pay only themselves, and that alone hold the vouchers. Call the result when the bridge is drained. It returns
 *  what is wrong, if anything. `elsewhere` are their vouchers outside their balances. */
export async function startBooks(link: Link, route: Route, accounts: readonly string[]) {
  const read = () => Promise.all(accounts.map((account) => balancesOf(link, route, account)));
  const before = await read();
  return async (elsewhere = 0n): Promise<string | undefined> =>
    findImbalance({ before, after: await read(), held: await heldOf(link, route), elsewhere });
}

/** A payment whose sender has stopped waiting may still leave between two reads. So each reading begins with `drain`, which resolves with
 *  false if packets stay without a result, and an error counts only if it stays the same (TV4). */
export async function readDrainedBooks(books: { drain(): Promise<boolean>; findError(): Promise<string | undefined> }) {
  let isDrained = true;
  const check = await checkBooks({ name: "bridges.conserved", count: 1, unit: "bridges" }, async () => {
    isDrained = await books.drain();
    return isDrained ? books.findError() : undefined;
  });
  const [error, unread] = [
    check.outcome === "violated" ? check.detail : undefined,
    check.outcome === "unchecked" ? check.detail : undefined,
  ];
  return { isDrained, error, unread };
}

export interface Books {
  /** By account. */
  readonly before: readonly Both<bigint>[];
  readonly after: readonly Both<bigint>[];
  readonly held: Both<bigint>;
  readonly elsewhere: bigint;
}

export function findImbalance({ before, after, held: [escrow, issued], elsewhere }: Books): string | undefined {
  const totalOf = (all: readonly Both<bigint>[]): bigint => all.reduce((sum, [home, peer]) => sum + home + peer, 0n);
  const vouchers = after.reduce((sum, [, peer]) => sum + peer, elsewhere);
  if (totalOf(after) + elsewhere !== totalOf(before))
    return `the payers own ${totalOf(after) + elsewhere} on both chains together, and owned ${totalOf(before)}`;
  return escrow === vouchers && issued === vouchers ? undefined : `home has locked ${escrow} for ${vouchers} vouchers, of ${issued} issued`;
}

/** An account of the source chain's genesis gets money for its fees on the peer, from an account that has it there. */
export async function fundOnPeer({ senders }: Link, { from, account }: { readonly from: FundedAccount; readonly account: string }) {
  const fees = [openAccount({ account, asset: FEE_ASSET }), transfer({ to: account, asset: FEE_ASSET, amount: PREFUNDED_AMOUNT / 1_000n })];
  await senders[1].require(senders[1].clientOf(from), fees, ["accountExists"]);
}
