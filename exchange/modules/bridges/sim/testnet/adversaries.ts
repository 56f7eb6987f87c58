/** BR64: the lying relayer and the forger of a chaos scenario on real processes, each with the check of what it has achieved. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Observation } from "../../../../../chaos/verdict/verdict.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { eventsSince } from "../../../../../testnet/modules/senders.ts";
import type { NetworkFiles } from "../../../../../testnet/network/network_files.ts";
import type { AcrossFinding } from "../../../../../testnet/scenarios/across.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { readRecord } from "../../client/end.ts";
import { type Evidence, evidenceCodec } from "../../wire/evidence.ts";
import { isDelivery, type Packet } from "../../wire/packet.ts";
import { VALID_MS_DEFAULT } from "../../wire/terms.ts";
import { AMOUNT_MAX, PARAMETERS } from "../cast.ts";
import { fetchRelay, forgeRelay, type Lie, liesOf, type TrueRelay } from "./false_relays.ts";
import { type Both, balancesOf, heldOf, isSoWithin, type Link, orUndefined, type Route, SIDES } from "./link.ts";

export interface Outcome {
  readonly text: string;
  readonly findings: readonly AcrossFinding[];
  /** BR63: what the clients were to test. If they did not get that far, the run is inconclusive. */
  readonly tested: Observation;
}

export const unsafe = (detail: string): AcrossFinding => ({ invariant: "conservation", kind: "safety", validators: [], detail });
export const unfinished = (detail: string): AcrossFinding => ({ invariant: "progress", kind: "liveness", validators: [], detail });

const LIE_EVERY_MS = 400;
const FORGED_MAX = 128;
const FORK = { name: "bridges.fork", unit: "forged payouts" };

/** Resolves with the name of the relay's result. */
async function submit({ bridge, senders, ends }: Link, side: 0 | 1, client: Client, evidence: Evidence): Promise<string | undefined> {
  const relay = ends[side].raw.operations.relay({ bridge, evidence: evidenceCodec.encode(evidence) });
  return (await senders[side].send(client, [relay]))?.results[0];
}

/** Returns the final check: relays were refused, and none was taken. It first repeats its oldest relay once more if that set has retired. */
export function startLiar(link: Link, { clients, isDown }: { readonly clients: Both<Client>; isDown(): boolean }) {
  const taken = new Set<string>();
  const refused = new Map<string, number>();
  const oldest: (TrueRelay | undefined)[] = [];
  const retiredOf = (side: 0 | 1, epoch: number): readonly Lie[] => {
    const relay = oldest[side];
    return relay !== undefined && relay.target.epoch < epoch ? [["a retired set", relay]] : [];
  };

  async function lie(side: 0 | 1, [what, evidence]: Lie): Promise<void> {
    const result = await submit(link, side, clients[side], evidence);
    if (result === "ok") taken.add(what);
    else if (result !== undefined) refused.set(what, (refused.get(what) ?? 0) + 1);
  }

  for (const side of SIDES) {
    let turn = 0;
    link.senders[side].repeat(LIE_EVERY_MS, async () => {
      const relay = isDown() ? undefined : await orUndefined(fetchRelay(link, side, link.senders[side].signal));
      if (relay === undefined) return;
      oldest[side] ??= relay;
      const lies = [...liesOf(relay), ...retiredOf(side, relay.target.epoch)];
      if (lies.length > 0) await lie(side, lies[turn++ % lies.length] as Lie);
    });
  }
  return async (): Promise<Outcome> => {
    for (const side of SIDES) for (const each of retiredOf(side, (await readRecord(link.ends[side])).epoch)) await lie(side, each);
    const findings = [...taken].map((what) => unsafe(`The bridge took a relay with ${what}.`));
    const count = [...refused.values()].reduce((sum, each) => sum + each, 0);
    const tested = { name: "bridges.falseRelays", count, unit: "false relays with a result" };
    return { text: `false relays refused: ${[...refused].map(([what, times]) => `${times} with ${what}`).join(", ")}`, findings, tested };
  };
}

interface Theft {
  readonly link: Link;
  readonly route: Route;
  /** The thief on the source chain, and the files of the peer. */
  readonly thief: Client;
  readonly files: NetworkFiles;
  readonly withinMs: number;
  /** Keeps the honest relayers down during `work`. */
  withoutRelayers(work: () => Promise<boolean>): Promise<boolean>;
}

/** Forges payouts of the whole escrow. A relayer must freeze the bridge, and the thief must get no more than the bucket held, also when
 *  it asks for its claims after the hold. */
export async function steal({ link, route, thief, files, withinMs, withoutRelayers }: Theft): Promise<Outcome> {
  const [{ bridge, senders, ends }, account] = [link, thief.account as AccountId];
  const { signal } = senders[0];
  const [before] = await balancesOf(link, route, account);
  const { nextClaim } = await readRecord(ends[0]);
  let wanted = 0n;
  const forge = async (): Promise<boolean> => {
    const count = Math.min(FORGED_MAX, Number((await heldOf(link, route))[0] / BigInt(AMOUNT_MAX)));
    const relay = await fetchRelay(link, 0, signal);
    wanted = BigInt(count * AMOUNT_MAX);
    // At a height that the source chain has accepted, a second header freezes the bridge by itself and pays nothing.
    if (relay === undefined || relay.finalities[0].headers.some(({ height }) => height <= relay.target.height)) return false;
    const forged = new Array<Packet>(count).fill(payoutOf(route, account));
    return (await submit(link, 0, thief, await forgeRelay(relay, { forged, files }))) === "ok";
  };
  const isWorthIt = await isSoWithin(withinMs, async () => (await heldOf(link, route))[0] >= route.size + BigInt(AMOUNT_MAX), signal);
  if (!isWorthIt) return noTheft("the escrow never exceeded the bucket, so a fork shows nothing");
  if (!(await withoutRelayers(() => isSoWithin(withinMs, forge, signal)))) return noTheft("the source chain took no forged relay");
  const isFrozen = await isSoWithin(withinMs, async () => (await readRecord(ends[0])).frozenMs > 0, signal);
  await sleep(PARAMETERS.holdMs);
  const length = Math.min(2 * FORGED_MAX, (await readRecord(ends[0])).nextClaim - nextClaim);
  const claims = Array.from({ length }, (_, at) => ends[0].raw.operations.claim({ bridge, claim: nextClaim + at }));
  if (claims.length > 0) await senders[0].send(thief, claims);
  const loss = (await balancesOf(link, route, account))[0] - before;
  const payouts = (await eventsSince(ends[0].raw.events.received, 0)).filter(({ fields }) => fields.to === account);
  const deliveries = (await eventsSince(ends[0].raw.events.settled, 0)).filter(({ fields }) => isDelivery(fields.result));
  const results = payouts.map(({ fields }) => fields.result);
  const counts = [...new Set(results)].map((name) => `${results.filter((each) => each === name).length} ${name}`);
  const text = `${wanted} were forged (${counts.join(", ")}), and the thief got ${loss}; the bucket holds ${route.size}`;
  const findings = [
    ...(loss > lossMaxOf(route, payouts, deliveries) ? [unsafe(`The loss exceeds the bucket: ${text}.`)] : []),
    ...(results.includes("claim") ? [] : [unfinished(`No forged payout reached the rate limit: ${text}.`)]),
    ...(isFrozen ? [] : [unfinished("No relayer froze the bridge after the fork.")]),
  ];
  return { text, findings, tested: { ...FORK, count: results.length } };
}

interface Move {
  readonly timeMs: number;
  readonly fields: { readonly amount: bigint };
}

/** The thief forges again if its result is late, and the bucket refills meanwhile. So from its first payout to its last it may get
 *  size + ratePerSecond × seconds + the deliveries to the peer in that time. Both lists are in the order of time. */
export function lossMaxOf({ size, ratePerSecond }: Route, payouts: readonly Move[], deliveries: readonly Move[]): bigint {
  const [firstMs, lastMs] = [payouts[0]?.timeMs ?? 0, payouts.at(-1)?.timeMs ?? 0];
  if (firstMs === lastMs) return size;
  const seconds = Math.floor(lastMs / 1_000) - Math.floor(firstMs / 1_000);
  const between = deliveries.filter(({ timeMs }) => timeMs >= firstMs && timeMs <= lastMs);
  return between.reduce((sum, { fields }) => sum + fields.amount, size + ratePerSecond * BigInt(seconds));
}

const noTheft = (incomplete: string): Outcome => ({ text: "no theft", findings: [], tested: { ...FORK, count: 0, incomplete } });

const payoutOf = ({ assets, decimals }: Route, account: AccountId): Packet => ({
  kind: "transfer",
  isFromHome: false,
  decimals,
  homeAsset: assets[0],
  amount: BigInt(AMOUNT_MAX),
  deadlineMs: Date.now() + VALID_MS_DEFAULT,
  sender: account,
  to: account,
  market: 0,
  subaccount: 0,
  gas: 0,
  operations: new Uint8Array(0),
});
