/** A testnet in one process for the injector. Validator 1 has the real fault port, clock, disk, store and relay. Its process is a mock:
 *  an HTTP server that responds unless it is killed or paused. With `isBroken`, a planted bug loses every command of a fault on its way. */

import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Test } from "tap";
import type { LiveCommand } from "../../../testnet/control/commands.ts";
import { createLiveFaults } from "../../../testnet/control/live_faults.ts";
import { storeFaultsOf, storeOf } from "../../../testnet/control/store_faults.ts";
import { damageStore } from "../../../testnet/disk/damage.ts";
import { createFaultyDisk } from "../../../testnet/disk/faulty_disk.ts";
import { setClock } from "../../../testnet/faults/clock.ts";
import { withEffectCounts } from "../../../testnet/faults/effect_counts.ts";
import { type FaultInForce, ofLinks } from "../../../testnet/faults/in_force.ts";
import { createFaultPort } from "../../../testnet/faults/port.ts";
import type { Connections } from "../../../testnet/proxy/connections.ts";
import type { InjectedTestnet } from "../../../testnet/scenarios/injector.ts";
import { IDENTITY, scriptedSaves } from "../../storage/fixtures.ts";

export interface MockOptions {
  readonly isBroken: boolean;
  readonly isLate: boolean;
  readonly connections: Connections;
}

export async function openMockTestnet(t: Test, { isBroken, isLate, connections }: MockOptions) {
  const directory = mkdtempSync(join(tmpdir(), "ss-inject-"));
  const faults = createLiveFaults({ count: 4, seed: 0, begin: [], nowMs: () => 0 });
  const followers: ((active: readonly FaultInForce[]) => void)[] = [];
  const tell = (active: readonly FaultInForce[]): void => {
    for (const follower of followers) follower(active);
  };
  const node = await openNode(t, join(directory, "v1"), followers);
  const process = await openProcess(t, isLate && !isBroken ? "gone" : "up");
  const link = await openLink(t, connections);
  t.teardown(async () => {
    tell([]);
    await node.close();
    rmSync(directory, { recursive: true, force: true });
  });

  async function perform(command: LiveCommand): Promise<void> {
    if (command.type === "fault") faults.set(command);
    if (command.type === "process" && command.mustRefuse === true && isBroken)
      throw new Error("it has started from a store that it must refuse");
    if (isBroken) return;
    if (command.type === "fault") tell(faults.active);
    if (command.type === "connections") connections.perform(command);
    if (command.type === "heal") connections.heal();
    if (command.type === "damage") damageStore(storeOf(directory, { node: 1, validators: 4 }), command.damage);
    if (command.type !== "process") return;
    if (command.act === "wipe") return storeFaultsOf(directory, { node: 1, validators: 4 }).wipe();
    process.state = command.act === "pause" ? "paused" : command.act === "kill" || command.act === "stop" ? "gone" : "up";
    if (process.state === "gone") await node.close();
  }

  const testnet: InjectedTestnet = {
    files: { directory, validators: [{ configPath: join(directory, "v1", "config.json") }] },
    perform: (command) => perform(command as LiveCommand),
    get inForce() {
      return faults.active;
    },
    get serving() {
      return process.state === "up" ? [{ validator: 1, rpc: process.rpc }] : [];
    },
    servingBuilders: [],
    countConnections: connections.count,
  };
  return {
    testnet,
    /** What a validator does while a fault lasts. */
    async work(): Promise<void> {
      if (process.state === "up") await node.work();
      link.write("a");
      await pause(1);
    },
  };
}

async function openNode(t: Test, directory: string, followers: ((active: readonly FaultInForce[]) => void)[]) {
  mkdirSync(directory);
  const feed = withEffectCounts({ follow: (follower) => void followers.push(follower) }, directory);
  const systemNow = Date.now;
  t.teardown(() => {
    Date.now = systemNow;
  });
  setClock(feed, 1);
  const port = createFaultPort({ self: 1, count: 4, seed: 0, nowMs: () => 0, after() {}, onOpen() {}, onEffects: feed.countEffect });
  feed.follow((active) => port.set(ofLinks(active)));
  const open = createFaultyDisk(feed, { self: 1, directory });
  const store = await open({ directory: join(directory, "data"), identity: IDENTITY } as Parameters<typeof open>[0]);
  const saves = [...scriptedSaves(4)];
  for (const durable of saves.splice(0, 3)) await store.save(durable);
  let closed: Promise<void> | undefined;
  return {
    async work(): Promise<void> {
      Date.now();
      port.carry({ from: 0, to: 1 }, { type: "signaturesRequest" }, () => undefined);
      // A full disk refuses it.
      for (const durable of saves.splice(0, 1)) await store.save(durable).catch(() => undefined);
    },
    close: (): Promise<void> => (closed ??= store.close()),
  };
}

async function openProcess(t: Test, state: "up" | "paused" | "gone") {
  const server = createHttpServer((request, response) => {
    if (own.state === "up") response.end();
    if (own.state === "gone") request.destroy();
  });
  const own = { state, rpc: `http://127.0.0.1:${await listen(t, server)}` };
  t.teardown(() => server.closeAllConnections());
  return own;
}

/** A connection from validator 0 to validator 1 through the relay. */
async function openLink(t: Test, connections: Connections) {
  const server = createServer((socket) => {
    socket.on("error", () => undefined).resume();
    t.teardown(() => socket.destroy());
    socket.write("a");
  });
  const dialer = connect(await connections.route({ from: 0, to: 1 }, await listen(t, server)), "127.0.0.1");
  t.teardown(() => dialer.destroy());
  await once(dialer, "data");
  return dialer.on("error", () => undefined);
}

async function listen(t: Test, server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => void server.close());
  return (server.address() as AddressInfo).port;
}
