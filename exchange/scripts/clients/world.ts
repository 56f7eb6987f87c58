/** The chain of one run, and the ways to it: its nodes, a load balancer and `createGateway`. */

import { join } from "node:path";
import { createStream, type Stream } from "../../../chaos/trace/streams.ts";
import { createGateway } from "../../../client/gateway.ts";
import { type Account, accountFromSeed } from "../../../client/keys.ts";
import { type Client, createClient } from "../../../client/modules/client.ts";
import { chainIdOf, sha256 } from "../../../crypto/hashes.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { writeGenesis } from "../../../node/config/genesis_file.ts";
import { assert } from "../../../types/assert.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type ChainId, Epoch, TimestampMs } from "../../../types/ids.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { margin } from "../../modules/margin/api.ts";
import { venueGenesisOf } from "../../venue_file/genesis.ts";
import { parseVenue } from "../../venue_file/read.ts";
import { AccountRecord, ChainRecord, NEW_TICK, tickOf } from "./chain_record.ts";
import type { Access } from "./front_end.ts";
import { type Cluster, PROPOSE_DELAY_MS, SimulatedNode, VENUE_MODULES } from "./nodes.ts";
import { FULL_NODE_FAULTS, type Plan } from "./plan.ts";
import { newProgram, type Program, programs, sleep } from "./runtime/clock.ts";
import { installWire, type Routing, urlOf } from "./runtime/wire.ts";

/** The Hyperliquid gateway's agents, by their subaccounts. */
export const agentsOf = (bot: string): readonly [string, string] => [
  bot.replace("hyperliquid", "spot-agent"),
  bot.replace("hyperliquid", "perp-agent"),
];

export const keysOf = (bot: string): readonly string[] => (bot.startsWith("hyperliquid") ? agentsOf(bot) : []);

const MARGIN_VERSIONS = [...(margin.earlier ?? []), margin];
const FULL_NODE = "full";
/** Twins meet equal delays, so that only their orders make them differ. */
const TWIN_DELAYS_MS = { usual: 5, late: 1_500 };

export class World implements Cluster {
  readonly plan: Plan;
  readonly folder: string;
  readonly nodes: readonly SimulatedNode[];
  /** The nodes that the bots use. The full node is the first. */
  readonly servers: readonly SimulatedNode[];
  /** In the order of the plan's front ends, or of the twins. */
  readonly records: readonly AccountRecord[];
  readonly chain: ChainRecord;
  readonly hasStateSync: boolean;
  /** An isolated contract on ETH is listed after the front ends have started. */
  readonly hasIsolated: boolean;
  /** Where the bots trade. */
  readonly subaccount: number;
  readonly urls: readonly string[];
  /** Each line has the time in seconds, and the chain's height. */
  readonly trace: string[] = [];
  /** Exceptions that nothing has caught, and programs that have ended by themselves. */
  readonly failures: string[] = [];
  readonly wireFaults = new Set<Routing["faultOf"]>();
  readonly gateways: { restart(): void; stop(): void }[] = [];
  onSent: Routing["onSent"] = () => undefined;
  respond: Routing["respond"] = () => undefined;
  rewrite: Routing["rewrite"] = (_, frame) => frame;
  /** CT10: the node lies. */
  isHostile = false;
  chainId = "" as ChainId;
  feeAsset = 0;
  readonly #hasTwins: boolean;
  readonly #accounts = new Map<string, Account>();

  /** `twins` names the accounts of CT8, CT10 or CT12, whose chain has a second market. */
  constructor(plan: Plan, folder: string, twins?: readonly string[]) {
    this.#hasTwins = twins !== undefined;
    this.plan = plan;
    this.folder = folder;
    this.hasStateSync = plan.faults.includes("stateSync");
    this.hasIsolated = plan.routines.includes("isolated");
    this.subaccount = plan.isSpot ? 0 : 1;
    this.records = (twins ?? plan.frontEnds).map((name) => {
      const agents = keysOf(name).map((agent) => this.accountOf(agent).id);
      return new AccountRecord(name, [this.accountOf(name).id, ...agents]);
    });
    this.chain = new ChainRecord({ accounts: this.records, subaccount: this.subaccount, log: (line) => this.log(line) });
    // Each node executes every block, so a run has a full node only if it needs one.
    const hasFullNode = plan.route !== "one" || plan.faults.some((fault) => FULL_NODE_FAULTS.includes(fault));
    const names = [...(hasFullNode ? [FULL_NODE] : []), ...Array.from({ length: plan.validators }, (_, at) => `v${at}`)];
    const serverCount = plan.route === "one" ? 1 : 2;
    this.nodes = names.map((name, at) => new SimulatedNode(this, { name, isValidator: name !== FULL_NODE, hasIndexes: at < serverCount }));
    this.servers = this.nodes.slice(0, serverCount);
    this.urls = (plan.route === "balancer" || plan.route === "edge" ? [plan.route] : names.slice(0, serverCount)).map(urlOf);
  }

  async start(): Promise<void> {
    const genesis = await this.#genesis();
    this.chainId = chainIdOf(genesis);
    this.feeAsset = genesis.parameters.feeAsset;
    await writeGenesis(join(this.folder, "genesis.json"), genesis);
    const [random, edge] = [this.randomOf("wire"), newProgram("edge", { isExposed: true })];
    installWire({
      delayMs: ({ isLate }) => {
        if (this.#hasTwins) return TWIN_DELAYS_MS[isLate ? "late" : "usual"];
        return isLate ? random.between(300, 7_000) : random.between(2, 12);
      },
      onSent: (from, sent) => this.onSent(from, sent),
      respond: (from, exchange) => this.respond(from, exchange),
      rewrite: (to, frame) => this.rewrite(to, frame),
      serverOf: (host) => (host === "edge" ? edge : this.#serverOf(host, random)),
      faultOf: (server, message) =>
        [...this.wireFaults].reduce<ReturnType<Routing["faultOf"]>>((found, next) => found ?? next(server, message), undefined),
      log: (line) => this.log(line),
    });
    const options = {
      chainId: this.chainId,
      nodes: this.servers.map(({ name }) => urlOf(name)),
      modules: MARGIN_VERSIONS,
      orderLinks: false,
      feed: false,
    };
    if (this.plan.route === "edge") edge.listener = programs.run(edge, () => createGateway(options));
    for (const node of this.nodes) await node.start();
  }

  async stop(): Promise<void> {
    for (const gateway of this.gateways) gateway.stop();
    await Promise.all(this.nodes.map((node) => node.stop()));
  }

  async serversCatchUp(): Promise<void> {
    const { height } = this.chain;
    while (this.servers.some((node) => node.height < height)) await sleep(20);
  }

  log(line: string): void {
    this.trace.push(`${(performance.now() / 1_000).toFixed(3)} #${this.chain.height} ${line}`);
  }

  fail(detail: string): void {
    this.log(`failure: ${detail.split("\n")[0]}`);
    this.failures.push(detail);
  }

  randomOf(name: string): Stream {
    return createStream(this.plan.seed, `clients/${name}`);
  }

  /** The SDK remembers nonces by account, so no two chains share one. */
  seedOf(name: string): Uint8Array {
    return sha256(new TextEncoder().encode(`${this.plan.seed} ${this.#hasTwins ? "twins " : ""}${name}`));
  }

  accountOf(name: string): Account {
    const account = this.#accounts.get(name) ?? accountFromSeed(this.seedOf(name));
    assert(account !== undefined, "a hash is a seed");
    this.#accounts.set(name, account);
    return account;
  }

  /** A client at a validator, which meets no fault of the wire. */
  clientOf(name: string): Client {
    return createClient({ chainId: this.chainId, url: urlOf("v0"), account: this.accountOf(name) });
  }

  accessOf(name: string): Access {
    const { plan, chain, chainId, subaccount } = this;
    return {
      name,
      random: this.randomOf(name),
      isSpot: plan.isSpot,
      symbol: plan.isSpot ? "BTC/USD" : "BTC-PERP",
      subaccount,
      seed: this.seedOf(name),
      options: { url: this.urls, chainId, account: this.accountOf(name), orderLinks: plan.orderLinks, deadlineMs: plan.deadlineMs },
      marketOf: ({ isEther }) => {
        const market = this.#hasTwins ? (isEther ? 2 : 1) : chain.market;
        return { market, tick: tickOf(market) };
      },
    };
  }

  /** The load balancer picks any node that listens, for each request. */
  #serverOf(host: string, random: Stream): Program {
    const named = host === "balancer" ? this.servers : this.nodes.filter(({ name }) => name === host);
    assert(named.length > 0, `${host} is a host of this run`);
    const listening = named.filter(({ program }) => program.listener !== undefined);
    return random.pick(listening.length > 0 ? listening : named).program;
  }

  async #genesis(): Promise<Genesis> {
    const accountOf = (name: string) => this.accountOf(name).id;
    const bots = this.records.map(({ name }) => name);
    const text = venueFileOf(this.plan, { bots, ticks: this.#hasTwins ? { BTC: 1, ETH: NEW_TICK } : { BTC: 1 } });
    const venue = await parseVenue(text, { modules: VENUE_MODULES, file: "venue.yaml", accountOf });
    const { plan, parameters, ...rest } = venueGenesisOf(venue, []);
    assert(plan !== undefined, "a venue has modules");
    const api = MARGIN_VERSIONS.find(({ version }) => version === this.plan.marginVersion) ?? margin;
    // A later version only appends parameters.
    const entryWith = (latest: Uint8Array) => ({ ...plannedModuleOf(api), parameters: latest.slice(0, api.parameters.bytes) });
    const genesis: Genesis = {
      ...rest,
      name: "clients",
      application: "ledger",
      timeMs: TimestampMs.of(Date.now()),
      epoch: Epoch.of(0),
      validators: this.nodes.filter(({ isValidator }) => isValidator).map((node) => node.asValidator()),
      parameters: { ...parameters, deltaMsMin: 2 * PROPOSE_DELAY_MS },
      plan: { ...plan, modules: plan.modules.map((each) => (each.id === api.id ? entryWith(each.parameters) : each)) },
    };
    return withRevision(genesis, LATEST_REVISION);
  }
}

/** `ticks` has a market for each base asset. */
function venueFileOf(
  { validators, isSpot, faults, routines }: Plan,
  { bots, ticks }: { readonly bots: readonly string[]; readonly ticks: Readonly<Record<string, number>> },
): string {
  const forEach = (entry: (base: string) => string, bases = Object.keys(ticks)): string => bases.map(entry).join(", ");
  const feeds = [...Object.keys(ticks), ...(routines.includes("isolated") ? ["ETH"] : [])];
  const accounts = [...bots, ...bots.flatMap(keysOf), "maker", "taker"];
  const spot = `spot: { markets: { ${forEach((base) => `${base}/USD: { tick: ${ticks[base]}, lot: 0.0001 }`)} } }`;
  const perpetuals = `feeds: { sourcesMin: 1, prices: { ${forEach((base) => `${base}/USD: { decimals: 1, sources: { kraken: ${base}/USD } }`, feeds)} } }
perpetuals: { margin: portfolio, contracts: { ${forEach((base) => `${base}/USD: { tick: ${ticks[base]}, lot: 0.0001, initialMargin: 10% }`)} } }`;
  return `validators: ${validators}
assets: { USD: { decimals: 6 }, ${forEach((base) => `${base}: { decimals: 6 }`)} }
accounts: { ${accounts.map((name) => `${name}: { balances: [9000000 USD, ${forEach((base) => `100 ${base}`)}] }`).join(", ")} }
keys: { signers: [maker], delay: 0s }
fees: { ${faults.includes("risingFees") ? "gasPerSecond: 400" : ""} }
${isSpot ? spot : perpetuals}
`;
}
