/** One node of a run. `startNode` runs it on real files, with the network in memory. */

import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { accountFromSeed } from "../../../client/keys.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import { KEY_FILE_COST_MIN } from "../../../crypto/key_file.ts";
import { MODULES } from "../../../modules/index.ts";
import { readConfig } from "../../../node/config/config.ts";
import { writeKeyFile } from "../../../node/config/key_store.ts";
import type { Machine, MachineOptions } from "../../../node/machine/machine.ts";
import { sealingPublicKeyOf } from "../../../node/machine/sealing_setup.ts";
import { PRODUCTION_PARTS, type RunningNode, startNode } from "../../../node/node.ts";
import type { Logger } from "../../../node/operator/logger.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import { assert } from "../../../types/assert.ts";
import type { Genesis } from "../../../types/genesis.ts";
import type { ChainRecord } from "./chain_record.ts";
import { kill, newProgram, type Program, programs } from "./runtime/clock.ts";
import { MemoryNetwork, type PeerHost } from "./runtime/peers.ts";
import { bls, sealing } from "./runtime/stand_ins.ts";

/** Loading the others would take a second. */
export const VENUE_MODULES = MODULES.filter(({ api }) =>
  ["markets", "members", "builders", "symbols", "venue", "oracles", "margin", "fees", "revision"].includes(api.name),
);

/** Blocks take most of a run's processor time, so each collects the transactions of this long. */
export const PROPOSE_DELAY_MS = 400;
export const SYNC_DISTANCES = { snapshotBlocks: 8, commonHeightsApart: 8, stateSyncLeadMin: 8, recalledBlocks: 4 };
const PASSPHRASE = "only for the simulation";

const WITH_STATE_SYNC: Partial<MachineOptions> = {
  distances: SYNC_DISTANCES,
  openStore: (options) => openFileStore({ ...options, limits: { commonHeightsApart: SYNC_DISTANCES.commonHeightsApart } }),
};

export interface Cluster {
  readonly folder: string;
  readonly nodes: readonly PeerHost[];
  readonly chain: ChainRecord;
  readonly hasStateSync: boolean;
  log(line: string): void;
  fail(detail: string): void;
}

export class SimulatedNode implements PeerHost {
  readonly name: string;
  readonly isValidator: boolean;
  readonly hasIndexes: boolean;
  network: MemoryNetwork | undefined;
  isCut = false;
  isStale = false;
  lagMs = 0;
  needsSnapshot = false;
  program: Program;
  stateSyncs = 0;
  readonly #cluster: Cluster;
  readonly #keys: Readonly<Record<"blsSecretKey" | "ed25519Seed" | "nodeSeed", Uint8Array>>;
  #data: string;
  #starts = 0;
  #running: RunningNode | undefined;
  #machine: Machine | undefined;

  constructor(cluster: Cluster, { name, isValidator, hasIndexes }: Pick<SimulatedNode, "name" | "isValidator" | "hasIndexes">) {
    const seed = sha256(new TextEncoder().encode(name));
    this.name = name;
    this.isValidator = isValidator;
    this.hasIndexes = hasIndexes;
    this.program = newProgram(name);
    this.#cluster = cluster;
    this.#keys = { blsSecretKey: Uint8Array.from(seed).fill(0, 0, 1), ed25519Seed: seed, nodeSeed: sha256(seed) };
    this.#data = join(cluster.folder, name);
  }

  get height(): number {
    return this.#machine?.application.height ?? 0;
  }

  asValidator(): Genesis["validators"][number] {
    const { blsSecretKey, ed25519Seed } = this.#keys;
    const account = accountFromSeed(ed25519Seed);
    assert(account !== undefined, "a hash is a seed");
    return {
      blsPublicKey: bls.publicKeyOf(blsSecretKey),
      blsPossession: bls.provePossession(blsSecretKey),
      weight: 1,
      ed25519PublicKey: account.id,
      sealingPublicKey: sealingPublicKeyOf(sealing, ed25519Seed),
    };
  }

  async start(): Promise<void> {
    const cluster = this.#cluster;
    const config = await readConfig(await this.#writeFiles());
    const program = newProgram(`${this.name}.${++this.#starts}`);
    this.program = program;
    const options: MachineOptions = {
      ...PRODUCTION_PARTS,
      ...(cluster.hasStateSync && WITH_STATE_SYNC),
      modules: VENUE_MODULES,
      passphrase: PASSPHRASE,
      acceptMissingCounter: false,
      resumeSigning: false,
      log: loggerOf((line) => cluster.log(`${program.name} logs ${line}`)),
      openNetwork: (given) => Promise.resolve(new MemoryNetwork(this, cluster.nodes, given)),
      wrapMachine: (machine) => this.#observe(machine),
    };
    this.#running = await programs.run(program, () => startNode(config, options));
    void this.#running.ended.then((exit) => {
      kill(program);
      if (exit.startsAgain !== true) return cluster.fail(`node ${this.name} has ended: ${exit.reason}`);
      this.stateSyncs++;
      return this.start();
    });
  }

  /** As a faulty leader, it takes this transaction whatever its fee and nonce. Execution still checks them (CT10). */
  admitUnchecked(hash: string): void {
    const application = this.#machine?.ledger.local?.application.application;
    assert(application !== undefined, "the node runs");
    const check = application.check.bind(application);
    const lenient: typeof check = (transaction, ...rest) => (transaction.hash === hash ? { ok: true } : check(transaction, ...rest));
    Object.assign(application, { check: lenient });
  }

  /** As SIGKILL: the next start gets the files as they are now. */
  crash(): Promise<void> {
    const copy = join(this.#cluster.folder, this.program.name);
    cpSync(this.#data, copy, { recursive: true });
    this.#data = copy;
    return this.stop();
  }

  async stop(): Promise<void> {
    const { program } = this;
    this.network = undefined;
    program.listener = undefined;
    for (const end of [...program.connections]) end();
    await this.#running?.stop();
    kill(program);
  }

  #observe(machine: Machine): Machine {
    const { application } = machine.ledger.local ?? {};
    const ledger = application?.ledger;
    assert(ledger !== undefined, "the ledger runs on the main thread");
    application?.listen({ onExecuted: (block, result) => this.#cluster.chain.note(ledger, block, result) });
    this.#machine = machine;
    return machine;
  }

  /** Returns the path of the configuration. */
  async #writeFiles(): Promise<string> {
    const { folder, hasStateSync } = this.#cluster;
    const [file, keyFile] = [join(folder, `${this.name}.json`), join(folder, `${this.name}.keys`)];
    if (this.#starts === 0) {
      mkdirSync(this.#data);
      await writeKeyFile(keyFile, this.#keys, PASSPHRASE, { cost: KEY_FILE_COST_MIN });
    }
    const paths = { genesis: "genesis.json", keyFile, dataDirectory: this.#data, listen: ["/ip4/127.0.0.1/tcp/0"] };
    const role = this.isValidator ? { proposeDelayMs: PROPOSE_DELAY_MS } : { observer: true, ...(hasStateSync && { history: 64 }) };
    writeFileSync(file, JSON.stringify({ ...paths, ...role, rpc: { port: 0, history: this.hasIndexes }, threads: 0, signatureWorkers: 0 }));
    return file;
  }
}

function loggerOf(log: (line: string) => void): Logger {
  const skip = (): void => undefined;
  const write = (...parts: unknown[]): void => log(parts.map((part) => Object(part).err?.message ?? JSON.stringify(part)).join(" "));
  return { trace: skip, debug: skip, info: skip, warn: skip, error: write, fatal: write, isLevelEnabled: () => false } as unknown as Logger;
}
