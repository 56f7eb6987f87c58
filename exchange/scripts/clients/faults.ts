/** CT2: the faults of a run. Each counts its effects. */

import type { Stream } from "../../../chaos/trace/streams.ts";
import type { FaultEffects } from "../../../chaos/verdict/verdict.ts";
import { gasSlot } from "../../../types/fees/work.ts";
import { cancelAllOrders } from "../../client/market_operations.ts";
import { margin } from "../../modules/margin/client/index.ts";
import { NEW_TICK } from "./chain_record.ts";
import { SHORT_EXPIRY_BLOCKS } from "./front_end.ts";
import { ignoreRefusal, UNPROVEN } from "./market.ts";
import { type SimulatedNode, SYNC_DISTANCES } from "./nodes.ts";
import { type FaultName, FULL_NODE_FAULTS } from "./plan.ts";
import { sleep } from "./runtime/clock.ts";
import type { Routing, WireFault } from "./runtime/wire.ts";
import type { World } from "./world.ts";

/** Faults and calls begin within this time. */
export const FAULTS_MS = 10_000;

interface Occasion {
  readonly world: World;
  readonly random: Stream;
  readonly node: SimulatedNode;
  /** A drawn duration. */
  readonly ms: number;
}

interface Fault {
  readonly unit: string;
  readonly isOnce?: boolean;
  /** It stops or disconnects a node, so no other such fault overlaps it. */
  readonly isExclusive?: boolean;
  /** Resolves at its end, with the number of effects. */
  run(occasion: Occasion): Promise<number>;
}

const LOSSES: readonly WireFault[] = ["lostRequest", "lostReply", "lateRequest", "lateReply", "reset", "badGateway"];

const FAULTS: Readonly<Record<FaultName, Fault>> = {
  losses: {
    unit: "messages lost or late",
    run: (at) => onWire(at, () => (at.random.chance(0.12) ? at.random.pick(LOSSES) : undefined)),
  },
  outage: { unit: "messages lost in outages", run: (at) => atProxy(at, at.random.pick(["lostRequest", "lostReply", "badGateway"])) },
  slowNode: { unit: "slow replies", isOnce: true, run: (at) => atProxy({ ...at, ms: 12_000 }, "lateReply") },
  notFound: { unit: "404s of a proxy", run: (at) => atProxy(at, 404) },
  rateLimit: {
    unit: "429s of a proxy",
    run(at) {
      const hasReads = at.world.plan.route !== "one" && at.random.chance(0.7);
      return onWire({ ...at, ms: 4_000 }, (server, { isWrite }) => (server === at.node.program && (isWrite || hasReads) ? 429 : undefined));
    },
  },
  mixedReplies: {
    unit: "submissions that one node's proxy refused, or whose acceptance the other's lost",
    run(at) {
      return onWire(at, (server, { isWrite }) => {
        if (!isWrite || !at.world.servers.some(({ program }) => program === server)) return undefined;
        return server === at.node.program ? 404 : "badGateway";
      });
    },
  },
  failedQueries: {
    unit: "failed queries of modules",
    run: (at) => onWire(at, (_, { url }) => (url.includes("/queries/") ? "badGateway" : undefined)),
  },
  lag: { unit: "blocks received late", run: (at) => withSetting(at, { lagMs: at.random.pick([200, 800, 2_000]) }, { lagMs: 0 }) },
  cut: { unit: "blocks missed", isExclusive: true, run: (at) => withSetting(at, { isCut: true }, { isCut: false }) },
  crash: { unit: "nodes killed", isExclusive: true, run: crash },
  halt: {
    unit: "validators killed",
    isOnce: true,
    isExclusive: true,
    run: (at) => crash({ ...at, node: at.random.pick(at.world.nodes.filter(({ isValidator }) => isValidator)) }),
  },
  gatewayKill: {
    unit: "gateways killed",
    async run({ world, random, ms }) {
      if (world.gateways.length === 0) return 0;
      random.pick(world.gateways).restart();
      return await sleep(ms + 2_000, 1);
    },
  },
  staleNode: {
    unit: "nodes cut off for good",
    isOnce: true,
    async run({ world, random, node }) {
      // A client that is idle meanwhile has no failure to learn from.
      if (random.chance(0.5)) await sleep(FAULTS_MS);
      node.isStale = true;
      while (world.chain.height < node.height + SHORT_EXPIRY_BLOCKS + 2) await sleep(250);
      return 1;
    },
  },
  stateSync: { unit: "state syncs", isOnce: true, isExclusive: true, run: syncState },
  risingFees: { unit: "rises of the fee", isOnce: true, run: raiseFees },
  newTick: {
    unit: "new ticks",
    isOnce: true,
    async run({ world }) {
      const change = { ...UNPROVEN, market: "BTC-PERP", tick: String(NEW_TICK) };
      await world.clientOf("maker").use(margin).margin.setTick(change).catch(ignoreRefusal);
      await sleep(3_000);
      return world.chain.market - 1;
    },
  },
};

/** Resolves when the last fault has ended. */
export function runFaults(world: World): Promise<readonly FaultEffects[]> {
  const endMs = performance.now() + FAULTS_MS;
  let turn: Promise<unknown> = Promise.resolve();

  async function repeat(name: FaultName, index: number): Promise<FaultEffects> {
    const [fault, random] = [FAULTS[name], world.randomOf(name)];
    async function once(): Promise<number> {
      // Clients prefer the first node.
      const node = random.pick(world.servers.slice(0, FULL_NODE_FAULTS.includes(name) || random.chance(0.4) ? 1 : 2));
      world.log(`fault ${name} begins (node ${node.name})`);
      const effects = await fault.run({ world, random, node, ms: random.pick([500, 1_500, 3_000, 6_000]) });
      world.log(`fault ${name} ends`);
      return effects;
    }
    let count = 0;
    do {
      await sleep(fault.isOnce === true ? random.between(1_500, 6_000) : random.between(200, 2_500));
      const running = fault.isExclusive === true ? turn.then(once) : once();
      if (fault.isExclusive === true) turn = running;
      count += await running;
    } while (fault.isOnce !== true && performance.now() < endMs - 2_500);
    return { path: `faults[${index}]`, fault: name, unit: fault.unit, count, isOptional: true };
  }

  return Promise.all(world.plan.faults.map(repeat));
}

async function onWire({ world, ms }: Occasion, faultOf: Routing["faultOf"]): Promise<number> {
  let count = 0;
  const counting: Routing["faultOf"] = (server, message) => {
    const fault = faultOf(server, message);
    if (fault !== undefined) count++;
    return fault;
  };
  world.wireFaults.add(counting);
  await sleep(ms);
  world.wireFaults.delete(counting);
  return count;
}

/** The node's proxy ends its connections, and then fails every message. */
function atProxy(occasion: Occasion, fault: WireFault): Promise<number> {
  const { node } = occasion;
  for (const end of [...node.program.connections]) end();
  return onWire(occasion, (server) => (server === node.program ? fault : undefined));
}

type Setting = Partial<Pick<SimulatedNode, "lagMs" | "isCut">>;

/** Resolves with the number of blocks in that time. */
async function withSetting({ world, node, ms }: Occasion, during: Setting, after: Setting): Promise<number> {
  const { height } = world.chain;
  Object.assign(node, during);
  await sleep(ms);
  Object.assign(node, after);
  return world.chain.height - height;
}

/** The node is cut off first, so it loses transactions that it has accepted. */
async function crash(occasion: Occasion): Promise<number> {
  const { node, ms } = occasion;
  await withSetting({ ...occasion, ms: 600 }, { isCut: true }, { isCut: false });
  await node.crash();
  await sleep(ms);
  await node.start();
  return sleep(1_000, 1);
}

async function syncState({ world, node }: Occasion): Promise<number> {
  await node.crash();
  const { stateSyncLeadMin, commonHeightsApart } = SYNC_DISTANCES;
  while (world.chain.height < node.height + stateSyncLeadMin + 2 * commonHeightsApart) await sleep(250);
  node.needsSnapshot = true;
  await node.start();
  for (let waits = 0; waits < 80 && node.stateSyncs === 0; waits++) await sleep(250);
  node.needsSnapshot = false;
  return sleep(1_000, node.stateSyncs);
}

/** The taker buys several times the gas that the chain aims at. */
async function raiseFees({ world }: Occasion): Promise<number> {
  const client = world.clientOf("taker");
  const readPrice = () => client.read((rpc) => rpc.fees()).then((fees) => Number(fees.prices.gas), ignoreRefusal);
  let [rises, last] = [0, await readPrice()];
  for (let round = 0; round < 5; round++) {
    await client.send([cancelAllOrders({ subaccount: world.subaccount }), gasSlot(1_500)], UNPROVEN).catch(ignoreRefusal);
    const price = await readPrice();
    if (Number(price) > Number(last)) rises++;
    last = price;
  }
  return rises;
}
