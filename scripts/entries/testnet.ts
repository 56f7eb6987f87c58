/** `sealstone/testnet`: starts real validators on this machine from a program or a test, which can then break them, or runs a
 *  chaos scenario around its clients, or runs the simulator. */

import type { History } from "../../chaos/history/history.ts";
import type { ScenarioOptions, ScenarioRun } from "../../cli/chaos/scenario_options.ts";
import type { SimulationOptions } from "../../cli/simulate/simulate_options.ts";
import { exemptLoopbackFromProxy } from "../../command/proxy.ts";
import { requireSupportedPlatform } from "../../node/operator/platform.ts";
import type { EmbeddedOptions, Testnet } from "../../testnet/embedded.ts";

// A testnet is all on loopback, and Deno reads the variables at the program's first request.
exemptLoopbackFromProxy();

export type { FaultInput as Fault } from "../../chaos/faults/index.ts";
export type { Checker, CheckerResult } from "../../chaos/history/checker.ts";
export type { Call, History } from "../../chaos/history/history.ts";
export { linearizable, type Model } from "../../chaos/history/linearizable.ts";
export { failed } from "../../chaos/history/recorder.ts";
export type { Check, Verdict } from "../../chaos/verdict/verdict.ts";
export { ScenarioFailure, type ScenarioOptions, type ScenarioRun } from "../../cli/chaos/scenario_options.ts";
export type { LiveStatus } from "../../testnet/control/status.ts";
export type { ActiveFault, Testnet, TestnetAccount, TestnetCluster } from "../../testnet/embedded.ts";
export { type CustomFault, type CustomFaultContext, defineFault } from "../../testnet/faults/definition.ts";
export type { ClientContext, ScenarioClient, ScenarioCluster } from "../../testnet/scenarios/recorded/suite.ts";
export type { SimulationOptions };

/** The options of `sealstone testnet up`. */
export interface TestnetOptions extends EmbeddedOptions {
  /** Markets that are open from the start, with automatic traders. Defaults to 0. */
  readonly markets?: number | undefined;
  /** Traders that quote on both sides of every market. Defaults to 4 if there are markets. */
  readonly makers?: number | undefined;
  /** Traders that send a sealed order each second. Defaults to 20 if there are markets. */
  readonly takers?: number | undefined;
  /** Two-sided quotes per second of all makers. */
  readonly quotes?: number | undefined;
  /** Spam of ten times as many transfers as the validators accept. Defaults to false. */
  readonly flood?: boolean | undefined;
  /** Fees rise while more than so many transactions run in a second. Defaults to fixed fees. */
  readonly feeTarget?: number | undefined;
  /** The path of a CSV file of counts, which are replayed as transfers on a chain with congestion fees. */
  readonly loadSeries?: string | undefined;
  /** The columns of that file to add up, such as "spy,ibm". Defaults to all. */
  readonly loadColumns?: string | undefined;
  /** The time for each of its rows. Defaults to 50. */
  readonly loadStepMs?: number | undefined;
  /** One more trader tries to shut the others out with orders of one lot. */
  readonly dust?: boolean | undefined;
  /** The markets trade in an auction every so many ms. */
  readonly auctionMs?: number | undefined;
  /** Plants a bug in all validators that makes the last market halt at its first trade. */
  readonly flaw?: boolean | undefined;
  /** Perpetuals with automatic traders, liquidations and a backstop. */
  readonly perps?: number | undefined;
  /** Default: "portfolio". */
  readonly marginKind?: "portfolio" | "segregated" | undefined;
  /** Lenders, and as many debtors whose collateral follows a price feed. */
  readonly lenders?: number | undefined;
  /** Offers a second, which their counterparties accept. */
  readonly offers?: number | undefined;
  /** Dividends that an issuer pays, one after another. */
  readonly dividends?: number | undefined;
  /** Namespaces that get bundles, each with a verifying follower. */
  readonly namespaces?: number | undefined;
  /** Their entries in each second. Defaults to 1,000. */
  readonly entries?: number | undefined;
  /** Calls a second of a vault in an optimistic rollup, with its sequencer and a verifier. */
  readonly rollup?: number | undefined;
  /** A claimant keeps claiming false roots of that rollup. */
  readonly falseClaims?: boolean | undefined;
  /** Nothing is claimed until a false claim can cover so many steps. */
  readonly falseSteps?: number | undefined;
  /** Its sequencer is killed and restarted every few seconds. */
  readonly killSequencer?: boolean | undefined;
  /** Blobs of 1 MiB in each second. Needs `@typeberry/native`. */
  readonly blobs?: number | undefined;
  /** Private transfers in each proof of a validity rollup, up to 2,048. Needs `o1js`. */
  readonly privateTransfers?: number | undefined;
  /** Their operator is killed during its second proof, and every owner exits. */
  readonly killOperator?: boolean | undefined;
  /** Calls of a vault program in each second. */
  readonly programs?: number | undefined;
  /** Compile bombs, endless loops and mutated code run beside that vault. Defaults to false. */
  readonly hostilePrograms?: boolean | undefined;
  /** A watched account with payments, which is reconciled with an outside book at the end. Defaults to false. */
  readonly reconcile?: boolean | undefined;
  /** So many breaks are planted between the two books. */
  readonly breaks?: number | undefined;
  /** The entries of each book. Defaults to 10,000. */
  readonly bookEntries?: number | undefined;
  /** Shards, the hub included, with makers on two markets of which one moves. */
  readonly shards?: number | undefined;
  /** A market with 10,000 resting orders gets busy and calm in turns, and a planner moves it. */
  readonly hotMarket?: boolean | undefined;
  /** Each validator's threads for shards, or a list such as "0,1,2" for the validators in turn. */
  readonly shardWorkers?: number | string | undefined;
  /** Payments and trades a second in state channels. */
  readonly channels?: number | undefined;
  /** A client closes its channel with an old state, and a watchtower overrules it. */
  readonly staleClose?: boolean | undefined;
  /** Orders in each hidden auction at the oracle's mid. */
  readonly midpointOrders?: number | undefined;
  /** Orders in each hidden auction with a ladder of prices. */
  readonly hiddenOrders?: number | undefined;
  /** Accounts that make hidden deals in a margin pool. */
  readonly privateMargin?: number | undefined;
  /** After some deals, half of them go offline and the price falls by so many percent. */
  readonly priceDrop?: number | undefined;
  /** How long that fall takes. Defaults to a second for each percent. */
  readonly priceDropSeconds?: number | undefined;
  /** Futures and options on the first perpetual, with automatic traders and a vault. */
  readonly options?: number | undefined;
  /** Bots that lose money on a perpetual until the guards pause them. */
  readonly runaway?: number | undefined;
  /** Pairs of accounts that wash trade on a perpetual. */
  readonly wash?: number | undefined;
  /** Customers who deposit on anvil and withdraw. Needs `custody`. */
  readonly customers?: number | undefined;
  /** The port of anvil. Defaults to any free one. Needs `custody`. */
  readonly evmPort?: number | undefined;
  /** Accounts that lapse and are evicted, of which some come back. */
  readonly dormant?: number | undefined;
  /** The length of a day of rent for them. Defaults to 100. */
  readonly dayMs?: number | undefined;
  /** Payments a second over the bridge between cluster 0 and each other one. Needs `clusters`. */
  readonly packets?: number | undefined;
  /** Margin accounts on cluster 1 whose collateral is pledged on cluster 0. Needs `clusters`. */
  readonly pledges?: number | undefined;
  /** Price feeds with automatic reporters. Defaults to one for each perpetual. */
  readonly feeds?: number | undefined;
  /** So many reporters send wrong prices. */
  readonly lying?: number | undefined;
  /** The path of a CSV file that the feeds replay. Defaults to a random walk. */
  readonly prices?: string | undefined;
  /** Its columns, one for each feed, such as "BTC,ETH". */
  readonly pricesColumns?: string | undefined;
  /** How far into the file the replay begins, such as "45m". */
  readonly pricesSkip?: string | undefined;
  /** Seconds of the file for each second of the run. */
  readonly pricesSpeed?: number | undefined;
}

/** Resolves when blocks are final, transactions can be sealed, and the markets are open. If it throws, nothing is left running. */
export async function startTestnet(options: TestnetOptions = {}): Promise<Testnet> {
  // The rest does not load on an unsupported platform.
  await requireSupportedPlatform();
  const [{ startEmbedded, mayNameModules }, { loadTestnetModules }, { modulesFor }] = await Promise.all([
    import("../../testnet/embedded.ts"),
    import("../../testnet/modules/module_testnet.ts"),
    import("../../modules/named.ts"),
  ]);
  return startEmbedded(options, await loadTestnetModules(await modulesFor(mayNameModules(options) ? undefined : [])));
}

/** Runs a chaos scenario on real validators around your own clients, and checks their history. Resolves if the verdict is held, and rejects
 *  with `ScenarioFailure` if it is violated or inconclusive. However it ends, nothing is left running. */
export async function runScenario<Input = unknown, Output = unknown>(options: ScenarioOptions<Input, Output>): Promise<ScenarioRun> {
  await requireSupportedPlatform();
  return (await import("../../cli/chaos/run_scenario.ts")).runOwnScenario(options as ScenarioOptions);
}

/** Runs seeds or a scenario in the deterministic simulator, as `sealstone simulate` does. Resolves if the verdict is held, and rejects with
 *  `ScenarioFailure`, whose `run` has the verdict, if it is violated or inconclusive. It blocks this thread for one seed at a time. */
export async function simulate(options: SimulationOptions = {}): Promise<ScenarioRun> {
  await requireSupportedPlatform();
  return (await import("../../cli/simulate/simulate.ts")).simulateInProgram(options);
}

/** Reads a history in Jepsen's format for a checker: EDN maps, or the lines of a log. Rejects with the line that it cannot read. */
export async function readHistory<Input = unknown, Output = unknown>(file: string | URL): Promise<History<Input, Output>> {
  await requireSupportedPlatform();
  return (await import("../../chaos/history/read_history.ts")).readHistory(file) as Promise<History<Input, Output>>;
}
