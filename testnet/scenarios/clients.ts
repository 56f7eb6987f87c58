/** Runs the simulator's clients (`chaos/workload/`) against real validators. They submit over the RPC and read each transaction's
 *  outcome from the trace events that validators record. Their clock starts at the first final block. */

import { setTimeout as pause } from "node:timers/promises";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { createSpeedMeter, type Speed, type SpeedMeter } from "../../chaos/speed/meter.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { type Check, checkOf } from "../../chaos/verdict/verdict.ts";
import { isEnvelope, readEnvelope } from "../../chaos/workload/envelope_bytes.ts";
import { createLyingSealer } from "../../chaos/workload/lying_sealer.ts";
import type { AskValidator } from "../../chaos/workload/module_workload.ts";
import { UNREACHABLE } from "../../chaos/workload/refusals.ts";
import type { SealedTruths } from "../../chaos/workload/sealed_truths.ts";
import { readTransaction } from "../../chaos/workload/transaction_bytes.ts";
import { createWorkload, type Submission, type Workload } from "../../chaos/workload/workload.ts";
import { messageOf } from "../../command/failure.ts";
import { chainIdOf, hashTransaction } from "../../crypto/hashes.ts";
import { nobleGroup } from "../../crypto/sealing/noble_group.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import type { Refusal } from "../../types/application.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { createRpcClient, type RpcClient } from "../monitor/rpc_client.ts";
import type { ServingBuilder, ServingValidator } from "../processes/cluster.ts";
import { nowUs } from "../trace/now.ts";
import type { TraceReader } from "../trace/trace_reader.ts";
import { ED25519 } from "./chain.ts";
import { consistencySuiteOf } from "./consistency/workload.ts";
import type { MemberNodes } from "./member_nodes.ts";
import { clientAccountsOf, memberAccountsOf } from "./recorded/accounts.ts";
import { createRecordedClients, type RecordedClients } from "./recorded/clients.ts";
import { withWriters } from "./recorded/consortium.ts";
import type { ClientSuite, ScenarioCluster } from "./recorded/suite.ts";
import { createBundleWorkload } from "./searchers.ts";
import { createSubmitter } from "./submitter.ts";

export interface Clients {
  /** Starts the clients' clock. */
  start(): void;
  /** Reads the validators' trace now, instead of at the next tick. Call it only after `start`. */
  readTrace(): void;
  /** Call when all faults have ended. Clients that still wait then retry. */
  noteHeal(): void;
  /** While on, a few transfers are always open, so that views pass quickly. */
  keepBusy(isOn: boolean): void;
  /** True once nothing more will be submitted and every transaction has its outcome. */
  readonly isSettled: boolean;
  /** Transactions without an outcome. */
  readonly openCount: number;
  /** What the modules' clients still wait for. */
  readonly outstanding: readonly string[];
  /** What the run was too slow for them to try. */
  readonly untested: readonly string[];
  /** The highest block that a validator has stored, final or not. */
  readonly storedHeight: number;
  /** The first wrong thing that a module's client has read from the nodes, if any. */
  readonly violation: string | undefined;
  /** UA2. Undefined unless the scenario has `expectSpeed`. */
  readSpeed(): Speed | undefined;
  /** CF20: a user's clients, or those of the consistency workload. `start` and `stop` include them. */
  readonly recorded: Omit<RecordedClients, "start"> | undefined;
  stop(): void;
}

export interface ClientsOptions {
  readonly scenario: Scenario;
  readonly genesis: Genesis;
  readonly modules: readonly SimulatedModule[];
  /** Where clients record the plaintext of what they sealed. */
  readonly truths: SealedTruths;
  /** Validators that serve now. */
  readonly serving: () => readonly ServingValidator[];
  readonly servingBuilders: () => readonly ServingBuilder[];
  /** A user's clients, with the addresses of all nodes, serving or not. */
  readonly outside?: (Pick<ScenarioCluster, "urls" | "builderUrls"> & { readonly suite: ClientSuite }) | undefined;
  /** Reads the trace events in `CLIENT_EVENTS`. */
  readonly reader: TraceReader;
  /** Needed where the validator set changes. */
  readonly members?: MemberNodes | undefined;
  /** Gets what `reader` reads, as soon as the clients do. */
  readonly onEvent?: (event: TraceEvent) => void;
  /** CF3: how much later than planned the heal comes. New transactions go on for that much longer. */
  readonly lateMs: () => number;
  /** Ends the run with this error. */
  readonly fail: (error: Error) => void;
  /** Records submissions and their responses. */
  readonly tell: (event: TraceEvent) => void;
}

export const CLIENT_EVENTS = ["saved", "dropped", "keyLive", "pruned", "epochBegan"] as const;

/** The number of all clients that submit by themselves. */
const OWN_CLIENT = 9_999;
const TICK_MS = 10;
const BUSY_OPEN_COUNT = 3;
const ASK_AGAIN_MS = 200;
const REQUEST_DEADLINE_MS = 10_000;

export async function createClients(options: ClientsOptions): Promise<Clients> {
  const { scenario, genesis, truths, reader } = options;
  const rpc = createRpcClient();
  const stopped = new AbortController();
  const workload = createWorkload({
    scenario,
    chainId: chainIdOf(genesis),
    stream: createStream(scenario.seed, "workload"),
    ed25519: ED25519,
    modules: options.modules,
    askValidator: askerOf(rpc, options, stopped.signal),
    sealing: { suite: await loadSealingBackend(), liar: createLyingSealer(nobleGroup), truths },
    ...(options.members && { keyChangeOf: options.members.keyChangeOf, addressOf: options.members.addressOf }),
  });
  // The modules would put random operations into the bundles.
  const modules = options.outside === undefined ? options.modules : [];
  const bundles = createBundleWorkload({ scenario, genesis, modules, rpc, serving: options.servingBuilders });
  let startUs = 0;
  let finalHeight = 0;
  let storedHeight = 0;
  let isHealed = false;
  let isBusy = false;
  let timer: NodeJS.Timeout | undefined;
  const readers = createReaders(workload, options, () => isHealed);
  let meter: SpeedMeter | undefined;
  const tell = (event: TraceEvent): void => {
    meter?.observe(event);
    options.tell(event);
  };
  const observe = (event: TraceEvent): void => workload.observe({ ...event, atUs: event.atUs - startUs });
  const submitDue = createSubmitter(workload, submit);

  async function submit({ client, validator, bytes }: Submission): Promise<void> {
    const hash = hashOf(bytes, options);
    tell({ type: "submitted", atUs: nowUs(), validator, client, bytes, hash });
    const target = options.serving().find((each) => each.validator === validator);
    const refusal = target === undefined ? UNREACHABLE : await post(target.rpc, bytes);
    const answered: TraceEvent = { type: "answered", atUs: nowUs(), validator, client, hash, refusal };
    tell(answered);
    // Clients that wait on an unreachable validator turn to another.
    observe(refusal === UNREACHABLE ? { type: "stopped", atUs: nowUs(), validator, why: "crash" } : answered);
  }

  /** Resolves to undefined if the transaction was accepted. */
  async function post(base: string, bytes: Uint8Array): Promise<Refusal | undefined> {
    try {
      const { status, text } = await rpc.post(base, "/v1/transactions", bytes, REQUEST_DEADLINE_MS);
      return status === 202 ? undefined : (JSON.parse(text) as { readonly error: Refusal }).error;
    } catch {
      // The validator is gone, or does not answer in time.
      return UNREACHABLE;
    }
  }

  function readEvents(): void {
    for (const event of reader.read(Number.POSITIVE_INFINITY)) {
      if (event.type === "saved") finalHeight = Math.max(finalHeight, event.durable.finality.at(-1)?.height ?? 0);
      for (const { block } of event.type === "saved" ? event.durable.blocks : [])
        storedHeight = Math.max(storedHeight, block.header.height);
      options.onEvent?.(event);
      meter?.observe(event);
      observe(event);
    }
  }

  return {
    start() {
      startUs = nowUs();
      meter = scenario.expectSpeed && createSpeedMeter(scenario, startUs);
      readers.start();
      // A fault at time 0 may need the leader.
      readEvents();
      timer = setInterval(() => {
        readEvents();
        const elapsedUs = nowUs() - startUs;
        if (!isHealed) workload.postponeHeal(Math.round(options.lateMs() * 1_000));
        if (!isHealed) for (const order of bundles.submitDue(elapsedUs, finalHeight)) workload.follow(order, elapsedUs);
        if (isBusy && workload.openCount < BUSY_OPEN_COUNT) workload.addTransfer(elapsedUs);
        submitDue(elapsedUs);
      }, TICK_MS);
    },
    readTrace: readEvents,
    noteHeal() {
      isHealed = true;
      workload.noteHeal(nowUs() - startUs);
      observe({ type: "phase", atUs: nowUs(), phase: "heal", core: [] });
    },
    keepBusy(isOn) {
      isBusy = isOn;
    },
    get isSettled() {
      return workload.isSettled;
    },
    get openCount() {
      return workload.openCount;
    },
    get outstanding() {
      return workload.outstanding;
    },
    get untested() {
      return workload.untested;
    },
    get storedHeight() {
      return storedHeight;
    },
    get violation() {
      return readers.violations[0];
    },
    recorded: readers.recorded,
    readSpeed: () => meter?.read(),
    stop() {
      stopped.abort();
      readers.stop();
      clearInterval(timer);
      rpc.close();
    },
  };
}

/** CF19: what a slow machine has kept the clients from trying is no violation, and has not passed either. */
export function checkUntested({ untested }: Pick<Clients, "untested">): readonly Check[] {
  const incomplete = `the run ended before the ${untested.join(", and the ")}`;
  return untested.length === 0 ? [] : [checkOf({ name: "workload", count: 0, unit: "reports", incomplete, isRequired: true })];
}

/** Once the clients have stopped, it resolves with undefined. */
function askerOf(rpc: RpcClient, { serving }: ClientsOptions, stopped: AbortSignal): AskValidator {
  return async (node, path) => {
    for (; !stopped.aborted; await pause(ASK_AGAIN_MS)) {
      const target = serving().find(({ validator }) => validator === node);
      // It may be down because of a fault. If it never responds, the client reports what is outstanding.
      const response = await (target && rpc.get(target.rpc, path, REQUEST_DEADLINE_MS).catch(() => undefined));
      if (response?.status === 200) return JSON.parse(response.text) as unknown;
    }
    return undefined;
  };
}

/** The clients that read over the RPC: those of modules, and the recorded ones. */
function createReaders(workload: Workload, options: ClientsOptions, isHealed: () => boolean) {
  const { scenario, genesis, serving, tell } = options;
  const ending = new AbortController();
  const violations: string[] = [];
  const report = (violation: string): void => void (violations.length === 0 && violations.push(violation));
  const noteSubmitted = (bytes: Uint8Array): void => {
    const sent = { validator: serving()[0]?.validator ?? 0, client: OWN_CLIENT, hash: hashOf(bytes, options) };
    tell({ type: "submitted", atUs: nowUs(), ...sent, bytes });
    tell({ type: "answered", atUs: nowUs(), ...sent, refusal: UNREACHABLE });
  };
  const nodes = { chainId: chainIdOf(genesis), urls: () => serving().map(({ rpc }) => rpc), signal: ending.signal, report, noteSubmitted };
  const onError = (error: unknown): undefined => void report(`A reader failed: ${messageOf(error)}`);
  const { suite = consistencySuiteOf({ scenario, serving, noteSubmitted }), urls = [], builderUrls = [] } = options.outside ?? {};
  const cluster = {
    urls,
    builderUrls,
    chainId: nodes.chainId,
    accounts: clientAccountsOf(scenario),
    members: memberAccountsOf(scenario),
    signal: ending.signal,
  };
  const recorded =
    suite &&
    createRecordedClients(withWriters(suite, scenario, serving), {
      cluster,
      serving,
      isHealed,
      seed: scenario.seed,
      settleMsMax: scenario.phases.settleMsMax,
    });
  return {
    violations,
    start() {
      void Promise.all(workload.readNodes({ ...nodes, fail: options.fail })).catch(onError);
      recorded?.start();
    },
    recorded,
    stop: () => ending.abort(),
  };
}

/** Undefined if the transaction does not parse. */
function hashOf(bytes: Uint8Array, { scenario, modules }: ClientsOptions): TransactionHash | undefined {
  if (bytes.length === 0 || bytes.length > TRANSACTION_BYTES_MAX) return undefined;
  const isRead =
    scenario.application === "null" ||
    (isEnvelope(bytes) ? readEnvelope(bytes) : readTransaction(bytes)) !== undefined ||
    modules.some((each) => each.readTransaction?.(bytes, scenario) !== undefined);
  return isRead ? hashTransaction(bytes) : undefined;
}
