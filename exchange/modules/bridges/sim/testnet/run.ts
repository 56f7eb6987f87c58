/** BR60: opens the bridges of a testnet, runs their relayers and traffic, and checks the books of both ends when the run is over. */

import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { checkBooks, describeMoney, isHeld, Unreadable } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, quantileOf, type Senders } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT } from "../../../../../testnet/network/parameters.ts";
import { symbols } from "../../../../../types/assets/symbols.ts";
import { type Relayer, startRelayer } from "../../client/relayer/index.ts";
import * as links from "./link.ts";
import { fund, startPayments } from "./payments.ts";
import { startPledgeRun } from "./pledge_run.ts";

export interface BridgesSummary {
  readonly delivered: number;
  readonly refunded: number;
  /** From the submission of a payment until the other chain has proven its arrival. */
  readonly medianMs: number | null;
  readonly perSecond: number;
  readonly conserved: boolean;
}

/** A voucher's number is so much above its asset's. */
const VOUCHER_OFFSET = 100;
const DRAIN_MS_MAX = 30_000;

const routeOf = (asset: number): links.Route => ({
  assets: [asset, asset + VOUCHER_OFFSET],
  decimals: 6,
  size: PREFUNDED_AMOUNT,
  ratePerSecond: PREFUNDED_AMOUNT / 1_000n,
});
/** For users, for `--packets` and for `--pledges`. The last two pay no fees in their asset, so their books are exact. */
const [USERS, PAYMENTS, PLEDGES] = [routeOf(FEE_ASSET), routeOf(FEE_ASSET + 1), routeOf(FEE_ASSET + 2)];

interface Started {
  readonly link: links.Link;
  /** Starts the payments, and returns the list of their milliseconds. */
  readonly begin: () => readonly number[];
  /** Undefined without payments. */
  readonly findImbalance: (() => Promise<string | undefined>) | undefined;
}

const nameOf = (at: number): string => (at === 0 ? "venue" : `venue-${at + 1}`);

export async function startBridges(
  settings: Readonly<Record<"packets" | "pledges", number>>,
  contexts: readonly ModuleContext[],
): Promise<ModuleRun> {
  const { suite: bls } = await loadBlsBackend();
  const [home, ...peers] = contexts as readonly [ModuleContext, ...ModuleContext[]];
  const all = contexts.map((context) => createSenders(context, bls));
  const relayed = contexts.map(() => 0);
  const relayers: Relayer[] = [];
  const started: Started[] = [];
  const relay = (at: number): void => {
    const clusters = [0, at + 1] as const;
    const ends = links.both((side) =>
      (all[clusters[side]] as Senders).clientOf(contexts[clusters[side]]?.accounts[2 * at] as FundedAccount),
    );
    const onEvent = (event: { readonly end: 0 | 1 }): void => {
      if ("height" in event) relayed[clusters[event.end]] = (relayed[clusters[event.end]] ?? 0) + 1;
    };
    relayers.push(startRelayer({ ends, bridge: nameOf(at), onEvent }));
  };
  const stopRelayers = async (): Promise<void> => void (await Promise.all(relayers.splice(0).map((relayer) => relayer.stop())));
  const stop = () =>
    Promise.all(all.map((senders) => senders.stop())).then(stopRelayers, (error) => stopRelayers().then(() => Promise.reject(error)));
  try {
    for (const [at, peer] of peers.entries()) {
      relay(at);
      started.push(
        await startBridge({ at, packets: settings.packets, contexts: [home, peer], senders: [all[0], all[at + 1]] as links.Both<Senders> }),
      );
    }
    const pledged = { link: (started[0] as Started).link, route: PLEDGES, count: settings.pledges, from: 2 * peers.length };
    const concludePledges = settings.pledges > 0 ? await startPledgeRun(pledged, [home, peers[0] as ModuleContext]) : undefined;
    const delays = started.map(({ begin }) => begin());
    const span = { fromMs: Date.now(), untilMs: Infinity };
    return {
      openTransactions: (cluster = 0) => (all[cluster]?.executed ?? 0) + (relayed[cluster] ?? 0),
      stop() {
        span.untilMs = Math.min(span.untilMs, Date.now());
        return stop();
      },
      async conclude() {
        // BR10: a new relayer finishes what another has left.
        for (const at of peers.keys()) relay(at);
        const report = await summarize(started, { ...span, delays }).finally(stopRelayers);
        return concludePledges === undefined ? report : { ...report, others: { pledges: await concludePledges() } };
      },
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function startBridge(given: {
  readonly at: number;
  readonly packets: number;
  readonly contexts: links.Both<ModuleContext>;
  readonly senders: links.Both<Senders>;
}): Promise<Started> {
  const { at, packets, contexts, senders } = given;
  const venues = links.both((side) => senders[side].clientOf(operatorOf(contexts[side].files)));
  const link = links.linkOf(nameOf(at), senders, venues);
  const own = contexts[0].accounts[2 * at + 1] as FundedAccount;
  await links.openLink(link);
  await links.openRoute(link, USERS, contexts[1].files.devAccounts?.map(({ account }) => account) ?? []);
  const naming = venues[1].use(symbols).symbols.operations.nameAsset({ asset: USERS.assets[1], symbol: "HUSD" });
  await senders[1].send(venues[1], [naming]);
  await links.requireSoon("the bridge has no relay", () => links.isOpen(link), senders[0].signal);
  contexts[0].say(`bridge "${link.bridge}" to cluster ${at + 1} is open, with a relayer`);
  if (packets === 0) return { link, begin: () => [], findImbalance: undefined };
  await links.fundOnPeer(link, { from: contexts[1].accounts[2 * at + 1] as FundedAccount, account: own.account });
  await links.openRoute(link, PAYMENTS, [own.account]);
  const payer = { link, route: PAYMENTS, clients: links.both((side) => senders[side].clientOf(own)) };
  const findImbalance = await links.startBooks(link, PAYMENTS, [own.account]);
  await fund(payer);
  return { link, findImbalance, begin: () => startPayments(payer, packets) };
}

async function summarize(
  started: readonly Started[],
  { fromMs, untilMs, delays }: { readonly fromMs: number; readonly untilMs: number; readonly delays: readonly (readonly number[])[] },
): Promise<ModuleReport> {
  const paying = started.filter(({ findImbalance }) => findImbalance !== undefined);
  const check = await checkBooks({ name: "bridges.conserved", count: paying.length, unit: "bridges with payments" }, async () => {
    const errors = started.map(async ({ link, findImbalance }) => {
      if (await links.isSoWithin(DRAIN_MS_MAX, () => links.isDrained(link))) return findImbalance?.();
      throw new Unreadable("packets still wait for their results");
    });
    return (await Promise.all(errors)).find((each) => each !== undefined);
  });
  const isIdle = paying.length === 0 && check.outcome === "unchecked" && !check.isRequired;
  const counts = await Promise.all(started.map(({ link }) => links.countResults(link, fromMs)));
  const sumOf = (field: "delivered" | "refunded"): number => counts.reduce((sum, each) => sum + each[field], 0);
  const [delivered, refunded] = [sumOf("delivered"), sumOf("refunded")];
  const medianMs = quantileOf(delays.flat(), 0.5);
  const perSecond = Math.round((10_000 * delivered) / Math.max(1, untilMs - fromMs)) / 10;
  const summary: BridgesSummary = { delivered, refunded, medianMs, perSecond, conserved: isIdle || isHeld(check) };
  const text = `${delivered} delivered (${perSecond} a second), ${refunded} refunded, median ${medianMs ?? "–"} ms`;
  return isIdle ? { summary, text } : { summary, text: `${text}; ${describeMoney(check)}`, checks: [check] };
}
