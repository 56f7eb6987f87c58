/** BR63: the `bridge` of a chaos scenario on real processes, with the SDK's clients and relayers. */

import type { BridgePlan, RelayerPlan } from "../../../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../../../chaos/trace/streams.ts";
import { checkOf } from "../../../../../chaos/verdict/verdict.ts";
import { type Actor, FEE_ASSET } from "../../../../../chaos/workload/genesis.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { createClient } from "../../../../../client/modules/client.ts";
import { openAccount, transfer } from "../../../../../client/operations.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import { createSenders, readValue } from "../../../../../testnet/modules/senders.ts";
import type { AcrossClients, AcrossContext, AcrossResult, ChaosCluster } from "../../../../../testnet/scenarios/across.ts";
import { ED25519 } from "../../../../../testnet/scenarios/chain.ts";
import type { ScenarioClock } from "../../../../../testnet/scenarios/scenario_clock.ts";
import { sleepUntil } from "../../../../../testnet/scenarios/waiting.ts";
import { oracles } from "../../../oracles/api.ts";
import { peopleOf } from "../../../venue/sim/index.ts";
import type { RelayerEvent } from "../../client/relayer/events.ts";
import { type Relayer, startRelayer } from "../../client/relayer/index.ts";
import { remoteAccountOf } from "../../crypto/packets.ts";
import { encodeCallOperations } from "../../wire/packet.ts";
import { VALID_MS_DEFAULT } from "../../wire/terms.ts";
import { AMOUNT_MAX, BRIDGE, type Cast, castOf, OWN_ASSET, REFILL_SECONDS, VOUCHER } from "../cast.ts";
import { type Outcome, startLiar, steal, unfinished, unsafe } from "./adversaries.ts";
import * as links from "./link.ts";
import { paymentOf } from "./payments.ts";
import { countPledges, listVoucher, type Pledger, pledgeAndBorrow, pledgedOf } from "./pledges.ts";

interface Run extends Pick<AcrossContext, "output" | "signal"> {
  readonly clusters: links.Both<ChaosCluster>;
  readonly clock: ScenarioClock;
  readonly plan: BridgePlan;
  readonly cast: Cast;
  readonly link: links.Link;
  readonly route: links.Route;
  clientsOf(actor: Actor): links.Both<Client>;
}

const CALL_GAS = 1_000;
/** The time for a relay that was under way when its relayer stopped. */
const LAST_RELAY_MS = 1_500;
const PLEDGES = 4;
/** The longest time for which the clock waits for the pledges. A fault at time 0 may keep them from being made. */
const PLEDGING_MS_MAX = 120_000;
/** The first feed of margin's reporters. */
const FEED = 1;

/** Opens the bridge before the scenario's clock starts. */
export async function prepareBridge(context: AcrossContext): Promise<AcrossClients> {
  const { suite: bls } = await loadBlsBackend();
  const clusters = links.both((side) => context.clusters[side] as ChaosCluster);
  const keys = links.both((side) => ({ scenario: clusters[side].scenario, ed25519: ED25519 }));
  const plan = clusters[0].scenario.bridge as BridgePlan;
  const urls = links.both((side) => clusters[side].testnet.serving.map(({ rpc }) => rpc));
  const clientOf = (side: 0 | 1, { account: id, sign }: Actor) => createClient({ url: urls[side], bls, account: { id, sign } });
  const senders = links.both((side) => createSenders({ targets: () => clusters[side].testnet.serving }));
  const link = links.linkOf(
    BRIDGE,
    senders,
    links.both((side) => clientOf(side, peopleOf(keys[side])[0] as Actor)),
  );
  const size = BigInt(plan.bucket * AMOUNT_MAX);
  const route = { assets: [OWN_ASSET, VOUCHER] as const, decimals: 0, size, ratePerSecond: size / BigInt(REFILL_SECONDS) };
  const cast = castOf(keys[0]);
  const holders = [...cast.users, cast.pledger].map(({ account }) => account);
  const run = { ...context, clusters, plan, cast, link, route, clientsOf: (actor: Actor) => links.both((side) => clientOf(side, actor)) };
  await links.openLink(link);
  await links.openRoute(link, route, [...holders, cast.thief.account]);
  for (const side of links.SIDES) {
    const remote = cast.users.map(({ account }) => remoteAccountOf(BRIDGE, account));
    const openings = remote.flatMap((account) => [FEE_ASSET, route.assets[side]].map((asset) => openAccount({ account, asset })));
    await senders[side].require(link.ends[side].client, openings);
  }
  const first = startRelayer({ ends: run.clientsOf(cast.thief) });
  await links.requireSoon("the bridge has no relay", () => links.isOpen(link), context.signal).finally(() => first.stop());
  const findImbalance = await links.startBooks(link, route, holders);
  return { run: (clock) => runBridge({ ...run, clock }, findImbalance) };
}

async function runBridge(run: Run, findImbalance: (elsewhere?: bigint) => Promise<string | undefined>): Promise<AcrossResult> {
  const { plan, cast, link, route, clusters, clock, signal } = run;
  const { faultsMs, settleMsMax } = clusters[0].scenario.phases;
  const fromMs = Date.now();
  const isDown = ({ down }: RelayerPlan): boolean =>
    down !== undefined && clock.nowMs >= down.atMs && clock.nowMs < Math.min(faultsMs, down.atMs + down.forMs);
  const relayers = new Map<number, Relayer>();
  let isHeldBack = false;
  const withoutRelayers = (work: () => Promise<boolean>): Promise<boolean> => {
    isHeldBack = true;
    return sleepUntil(performance.now() + LAST_RELAY_MS, signal)
      .then(work)
      .finally(() => {
        isHeldBack = false;
      });
  };
  const liars = plan.relayers.flatMap((each, at) => {
    const clients = run.clientsOf(cast.relayers[at] as Actor);
    if (each.strategy === "lying") return [startLiar(link, { clients, isDown: () => isDown(each) })];
    const onEvent = (event: RelayerEvent): void => {
      if (event.type === "fork") run.output.say(`relayer ${at} has proven a fork at the peer's height ${event.peerHeight}`);
      if (event.type === "error") run.output.say(`relayer ${at}, for cluster ${event.end}: ${event.message}`);
    };
    link.senders[0].repeat(50, async () => {
      if (!isDown(each) && !isHeldBack) return relayers.has(at) || relayers.set(at, startRelayer({ ends: clients, onEvent }));
      await relayers.get(at)?.stop();
      return relayers.delete(at);
    });
    return [];
  });
  const pledger = { link, route, clients: run.clientsOf(cast.pledger) };
  const stop = () => Promise.all(link.senders.map((senders) => senders.stop()));
  try {
    startUsers(run, () => clock.nowMs < faultsMs);
    const theft = { link, route, thief: run.clientsOf(cast.thief)[0], files: clusters[1].testnet.files, withinMs: settleMsMax };
    const [stolen, pledged] = await Promise.all([
      plan.forkAtMs === undefined ? undefined : clock.until(plan.forkAtMs).then(() => steal({ ...theft, withoutRelayers })),
      plan.mix.pledge === 0 ? undefined : runPledges(run, pledger),
      // Relayers that were down until the heal start again meanwhile.
      clock
        .until(faultsMs)
        .then(() => links.isSoWithin(settleMsMax, async () => relayers.size + liars.length === plan.relayers.length, signal)),
    ]);
    await stop();
    const outcomes: Outcome[] = [stolen ?? [], pledged ?? []].flat();
    // A frozen bridge settles nothing more.
    if (stolen === undefined)
      outcomes.push(await checkBooks(run, { fromMs, check: async () => findImbalance(pledged && (await pledgedOf(pledger))) }));
    for (const conclude of liars) outcomes.push(await conclude());
    for (const { text } of outcomes) run.output.say(`bridge: ${text}`);
    const checks = outcomes.flatMap(({ findings, tested }) => (findings.length > 0 ? [] : checkOf({ isRequired: true, ...tested })));
    return { findings: outcomes.flatMap(({ findings }) => findings), checks };
  } finally {
    await stop().finally(() => Promise.all([...relayers.values()].map((relayer) => relayer.stop())));
  }
}

/** Each user pays itself, by a transfer or by a call that passes the tokens on. The source chain sends more, so that the escrow grows. */
function startUsers({ plan, cast, link, route, clusters, clientsOf }: Run, isBusy: () => boolean): void {
  const stream = createStream(clusters[0].scenario.seed, "bridge users");
  const { transfer: transfers, call: calls, pledge: pledges } = plan.mix;
  const perSecond = (plan.perSecond * (transfers + calls)) / Math.max(1, transfers + calls + pledges);
  for (const user of perSecond > 0 ? cast.users : []) {
    const clients = clientsOf(user);
    for (const side of links.SIDES) {
      // A slow machine may miss every short deadline, so the first packet of each user outlasts the run (BR63).
      let validMs = side === 0 ? Math.max(plan.validMs, VALID_MS_DEFAULT) : plan.validMs;
      link.senders[side].repeat((2_000 * cast.users.length) / perSecond, async () => {
        if (!isBusy()) return;
        const terms = { amount: BigInt(stream.between(1, side === 0 ? AMOUNT_MAX : AMOUNT_MAX / 4)), validMs };
        validMs = plan.validMs;
        const operations = encodeCallOperations([transfer({ to: user.account, asset: route.assets[links.otherOf(side)], ...terms })]);
        const operation = stream.chance(calls / (transfers + calls))
          ? link.ends[side].raw.operations.call({ bridge: BRIDGE, asset: route.assets[side], ...terms, gas: CALL_GAS, operations })
          : paymentOf({ link, route, clients }, side, terms);
        link.senders[side].own(link.senders[side].send(clients[side], [operation]));
      });
    }
  }
}

/** BR63: where the scenario sets prices and kills all of the source chain, a seizure must be seen while none of its validators serves. The
 *  clock then waits for the loans at its start, and for the seizure before the first restart. */
async function runPledges(run: Run, pledger: Pledger): Promise<Outcome> {
  const { clusters, clock, signal } = run;
  const [{ scenario, testnet }, peer] = clusters;
  const { faultsMs, settleMsMax } = scenario.phases;
  const kills = scenario.faults.flatMap(({ action, when, forMs = faultsMs }) =>
    action.type === "crash" ? { validator: action.validator, endMs: when.on === "time" ? when.atMs + forMs : faultsMs } : [],
  );
  const isDue =
    peer.scenario.modules?.prices !== undefined && new Set(kills.map(({ validator }) => validator)).size === scenario.weights.length;
  const made = new AbortController();
  const [isInTime] = await Promise.all([
    isDue && clock.hold(links.isSoWithin(PLEDGING_MS_MAX, async () => made.signal.aborted, signal)),
    makeLoans(run, pledger).finally(() => made.abort()),
  ]);
  const isHomeDown = (): boolean => testnet.serving.length === 0;
  let isSeen = false;
  const look = async (): Promise<boolean> => {
    if (isHomeDown() && (await countPledges(pledger)).seized > 0 && isHomeDown()) isSeen = true;
    return isSeen;
  };
  const lastLooks = [...new Set(isDue ? kills.map(({ endMs }) => Math.min(faultsMs, endMs)) : [])].map(async (endMs) => {
    await clock.until(endMs - 1);
    if (isHomeDown()) await clock.hold(links.isSoWithin(settleMsMax, look, signal));
  });
  await Promise.all([...lastLooks, links.isSoWithin(Number.POSITIVE_INFINITY, async () => clock.nowMs >= faultsMs || look(), signal)]);
  const { seized, released } = await countPledges(pledger);
  const incomplete = isDue && !isSeen ? "the loans were not made before the faults" : undefined;
  return {
    text: `${released} pledges released in part, ${seized} seized${isSeen ? " while home was down" : ""}`,
    findings: isInTime && !isSeen ? [unfinished("No pledge was seized while home was down.")] : [],
    tested: { name: "bridges.pledges", count: released + seized, unit: "releases and seizures", incomplete },
  };
}

async function makeLoans({ link, signal }: Run, pledger: Pledger): Promise<void> {
  const venue = link.ends[1].client.use(oracles);
  const hasFeed = async () => readValue(await venue.oracles.feeds({}))?.feeds.some(({ status }) => status === "valid") === true;
  await links.requireSoon("cluster 1 has no price", hasFeed, signal);
  const market = await listVoucher(pledger, { quote: OWN_ASSET, feed: FEED, unit: 1, lot: 1, tickValue: 1 });
  await pledgeAndBorrow(pledger, { market, lot: 1, count: PLEDGES });
}

async function checkBooks(
  { link, clusters, plan, signal }: Run,
  books: { readonly fromMs: number; check(): Promise<string | undefined> },
): Promise<Outcome> {
  const drain = () => links.isSoWithin(clusters[0].scenario.phases.settleMsMax, () => links.isDrained(link), signal);
  const { isDrained, error, unread } = await links.readDrainedBooks({ drain, findError: books.check });
  const isRequired = plan.perSecond > 0 || unread !== undefined;
  const tested = { name: "bridges.conserved", count: 0, unit: "delivered packets", incomplete: unread, isRequired };
  if (!isDrained)
    return { text: "not drained", findings: [unfinished("Packets have no result, or claims are unpaid, after the faults ended.")], tested };
  const [{ delivered, refunded }, [{ epoch }]] = [await links.countResults(link, books.fromMs), await links.recordsOf(link)];
  const findings = error === undefined ? [] : [unsafe(`The ends of the bridge do not add up: ${error}.`)];
  return {
    text: `${delivered} packets delivered, ${refunded} refunded; home trusts the peer's epoch ${epoch}`,
    findings,
    tested: { ...tested, count: delivered },
  };
}
