/** The clients of a simulated cluster decide what to send, where and when, from one random stream and the trace events that they observe.
 *  The same stream and trace events give the same submissions. New transactions stop shortly after the fault phase (CW3), and open ones are
 *  tracked until they are final, refused for good or expired. The workload predicts no outcome and reads no clock. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { assert, unreachable } from "../../types/assert.ts";
import { PRICE_MULTIPLE_MAX } from "../../types/fees/prices.ts";
import { type ChainId, Height } from "../../types/ids.ts";
import { changesOf, LATEST_REVISION } from "../../types/revisions.ts";
import { isCombined } from "../modules/declared.ts";
import { type Scenario, SEALED_KINDS, WORKLOAD_KINDS, type WorkloadKind } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import { sendHighFee, sendPromised } from "./fee_workload.ts";
import { type Client, createCast, type Ed25519Keys, isConsortiumRun, type Sealer } from "./genesis.ts";
import { sendInvalid, sendReplay } from "./invalid_workload.ts";
import { sendLie, sendOpaqueLie } from "./lies.ts";
import {
  type AskValidator,
  createGasOf,
  type KeyChangeOf,
  type RealNodes,
  type SimulatedNodes,
  type WorkloadHooks,
} from "./module_workload.ts";
import { type SealedWorkload, type SealingParts, sendLarge, sendSealed } from "./sealed_workload.ts";
import { compose, operation, type WorkloadBase } from "./sending.ts";
import { createSimulatedClient, type Order, type SimulatedClient, type Submission } from "./simulated_client.ts";
import { startSquatter } from "./squatter.ts";
import { sendDuplicate, sendLinked, sendPend, sendTransfer } from "./valid_workload.ts";

export { type Ed25519Keys, WORKLOAD_FEES, workloadGenesis } from "./genesis.ts";
export type { Submission } from "./simulated_client.ts";

export interface Workload {
  /** The time of the next planned action. Undefined if nothing is planned until more trace events arrive. */
  readonly nextDueUs: number | undefined;
  /** Nothing new will come, and every transaction has its outcome. */
  readonly isSettled: boolean;
  /** What the modules' clients still wait for. */
  readonly outstanding: readonly string[];
  /** What a slow machine has left them no time for. */
  readonly untested: readonly string[];
  /** Transactions without an outcome. */
  readonly openCount: number;
  /** Returns the submissions that are due, in order: up to `countMax` of honest clients, and as many of a squatter. */
  due(nowUs: number, countMax?: number): readonly Submission[];
  observe(event: TraceEvent): void;
  /** Starts the modules' clients that read real nodes. */
  readNodes(nodes: RealNodes): readonly Promise<void>[];
  /** Submits and tracks a transaction that was made elsewhere. */
  follow(order: Order, atUs: number): void;
  /** Sends one more valid transaction, if the scenario has clients. Its offer covers any congestion fee, since each refusal would leave a
   *  nonce unused, until all further ones are beyond the window. */
  addTransfer(atUs: number): void;
  /** Ends the fault phase, possibly early. New transactions stop soon afterwards. */
  noteHeal(atUs: number): void;
  /** The fault phase ends this much later than the scenario says. */
  postponeHeal(byUs: number): void;
}

export interface WorkloadOptions {
  readonly scenario: Scenario;
  readonly chainId: ChainId;
  readonly stream: Stream;
  readonly ed25519: Ed25519Keys;
  readonly modules: readonly WorkloadHooks[];
  /** Needed where the scenario seals. */
  readonly sealing?: SealingParts;
  /** Needed where the validator set changes. */
  readonly keyChangeOf?: KeyChangeOf;
  /** Needed where the set changes among real nodes. */
  readonly addressOf?: (node: number) => string;
  readonly askValidator?: AskValidator;
  readonly nodes?: SimulatedNodes;
}

/** New transactions continue this long after the fault phase, so that the healed core has work. */
const NEW_AFTER_FAULTS_US = 1_000_000;
const REGISTERS_AT_US = 1_000;
/** An expiry height that no run reaches. */
const LATE = Height.of(10_000_000);
/** A client waits while it has this many open transactions, a quarter of the nonce window. */
const OPEN_MAX = 64;
/** One of so many ciphertexts of a burst has size class 7, and the others have class 8. */
const CLASS_7_EVERY = 16;

export const createWorkload = (options: WorkloadOptions): Workload =>
  startWorkload(
    isCombined(options.scenario) || isConsortiumRun(options.scenario)
      ? { ...options, ed25519: { ...options.ed25519, actors: new Map() } }
      : options,
  );

function startWorkload(options: WorkloadOptions): Workload {
  const { scenario, stream, chainId } = options;
  const { clients, perSecond, burst, mix } = scenario.workload;
  const byzantineValidators = new Set(scenario.byzantine.map(({ validator }) => validator));
  const simulatedClient = createSimulatedClient({ validators: scenario.weights.length, byzantineValidators, stream });
  const plannedEndUs = scenario.phases.faultsMs * 1_000 + NEW_AFTER_FAULTS_US;
  let [endsAtUs, lateUs] = [plannedEndUs, 0];
  // OG8: these clients move money.
  const hasClients = clients > 0 && !isConsortiumRun(scenario);
  const isBusy = hasClients && perSecond > 0;
  const isLedger = scenario.application === "ledger";
  const cast = createCast(isLedger ? options : { ...options, scenario: { ...scenario, workload: { ...scenario.workload, clients: 0 } } });
  const load: WorkloadBase = {
    cast,
    chainId,
    stream,
    simulatedClient,
    recent: [],
    gasOf: createGasOf(options.modules),
    offerFactor: isCombined(scenario) ? PRICE_MULTIPLE_MAX : 1,
    hasReservations: changesOf(scenario.revision ?? LATEST_REVISION).bindingReservations,
    get stopsAtUs() {
      return isBusy ? endsAtUs : 0;
    },
  };
  const opaque = createOpaqueWorkload(load, scenario.workload);
  const pickKind = sharePicker(WORKLOAD_KINDS, mix, stream);
  const meanUsOf = (rate: number): number => (rate > 0 ? Math.max(1, Math.floor(1_000_000 / rate)) : 1);
  const isBurst = (atUs: number): boolean => burst !== undefined && atUs >= burst.atMs * 1_000 && atUs < (burst.atMs + burst.forMs) * 1_000;
  let nowUs = 0;

  function arrive(): void {
    const atUs = nowUs;
    const nextUs = atUs + stream.between(1, 2 * meanUsOf(isBurst(atUs) ? (burst?.perSecond ?? perSecond) : perSecond));
    if (nextUs < endsAtUs) schedule(nextUs);
    const kind = pickKind();
    const client = stream.below(clients);
    if (kind === undefined || simulatedClient.openCount >= OPEN_MAX * clients) return;
    send(kind, { client, atUs });
  }

  function send(kind: WorkloadKind, { client, atUs }: { readonly client: number; readonly atUs: number }, base = load): void {
    if (isLedger) begin(base, { kind, client: cast.clients[client] as Client, atUs, sealed });
    else opaque.begin({ kind, client, atUs });
  }

  function schedule(atUs: number): void {
    simulatedClient.later(atUs, () => {
      nowUs = atUs;
      arrive();
    });
  }

  if (isBusy) schedule(stream.between(1, meanUsOf(perSecond)));
  const sealed = startSealedWorkload(options, load, () => endsAtUs);
  registerBuilders(options, load);
  const context = { ...options, workload: load, sealed, endsAtUs: () => endsAtUs, lateUs: () => lateUs };
  const moduleWorkload = options.modules.flatMap((each) => each.startWorkload?.(context) ?? []);
  const squatter = startSquatter({ ...options, endsAtUs: context.endsAtUs });
  return withSquatter(squatter, {
    get outstanding() {
      return moduleWorkload.flatMap((each) => each.outstanding?.() ?? []);
    },
    get untested() {
      return moduleWorkload.flatMap((each) => each.untested?.() ?? []);
    },
    get nextDueUs() {
      return simulatedClient.nextDueUs;
    },
    get isSettled() {
      return simulatedClient.isIdle;
    },
    get openCount() {
      return simulatedClient.openCount;
    },
    readNodes: (nodes) => moduleWorkload.flatMap((each) => each.readNodes?.(nodes) ?? []),
    due: (atUs, countMax) => simulatedClient.due(atUs, countMax),
    follow: (order, atUs) => simulatedClient.send(order, atUs),
    addTransfer(atUs) {
      if (hasClients) send("transfer", { client: stream.below(clients), atUs }, { ...load, offerFactor: PRICE_MULTIPLE_MAX });
    },
    noteHeal(atUs) {
      endsAtUs = Math.min(endsAtUs, atUs + NEW_AFTER_FAULTS_US);
    },
    postponeHeal(byUs) {
      lateUs = byUs;
      endsAtUs = plannedEndUs + byUs;
    },
    observe(event) {
      if (sealed !== undefined && event.type === "keyLive" && !byzantineValidators.has(event.validator)) sealed.key = event.key;
      simulatedClient.observe(event);
      for (const each of moduleWorkload) each.observe?.(event);
    },
  });
}

/** The squatter has a client of its own, so that what it keeps open holds back no honest client. */
function withSquatter(squatter: SimulatedClient | undefined, honest: Workload): Workload {
  if (squatter === undefined) return honest;
  return {
    ...honest,
    get outstanding() {
      return honest.outstanding;
    },
    get untested() {
      return honest.untested;
    },
    get nextDueUs() {
      const times = [honest.nextDueUs, squatter.nextDueUs].filter((atUs) => atUs !== undefined);
      return times.length === 0 ? undefined : Math.min(...times);
    },
    get isSettled() {
      return honest.isSettled && squatter.isIdle;
    },
    get openCount() {
      return honest.openCount + squatter.openCount;
    },
    due: (atUs, countMax) => [...honest.due(atUs, countMax), ...squatter.due(atUs, countMax)],
    observe(event) {
      honest.observe(event);
      squatter.observe(event);
    },
  };
}

/** Builders register with the first blocks, as clients after the others. */
function registerBuilders({ scenario }: WorkloadOptions, load: WorkloadBase): void {
  const { builders = [], workload } = scenario;
  for (const [index, { bond }] of builders.entries()) {
    const actor = load.cast.builders[index];
    assert(actor !== undefined, "the cast has the scenario's builders");
    const register = operation("builderRegister", { account: actor.account, amount: BigInt(bond) });
    const composed = compose(load, actor, [register], { nonce: actor.nonce++, expiryHeight: LATE });
    load.simulatedClient.send({ client: workload.clients + index, ...composed }, REGISTERS_AT_US * (index + 1));
  }
}

/** Sealed transactions have their own random stream and rate. */
function startSealedWorkload(
  { scenario, sealing }: WorkloadOptions,
  load: WorkloadBase,
  endsAtUs: () => number,
): SealedWorkload | undefined {
  const { sealing: plan, workload } = scenario;
  if (plan === undefined || plan.perSecond === 0 || workload.clients === 0) return undefined;
  assert(sealing !== undefined, "a scenario that seals brings the means");
  const stream = createStream(scenario.seed, "sealed workload");
  const sealed: SealedWorkload = { ...sealing, workload: load, stream, key: undefined, recent: [] };
  const pickKind = sharePicker(SEALED_KINDS, plan.mix, stream);
  const meanUs = Math.max(1, Math.floor(1_000_000 / plan.perSecond));
  const schedule = (atUs: number): void => {
    if (atUs >= endsAtUs()) return;
    load.simulatedClient.later(atUs, () => {
      schedule(atUs + stream.between(1, 2 * meanUs));
      const client = stream.below(load.cast.sealers.length);
      const kind = pickKind();
      const sealer = load.cast.sealers[client];
      if (kind === undefined || sealer === undefined || load.simulatedClient.openCount >= OPEN_MAX * workload.clients) return;
      sendSealed(sealed, kind, { client, sealer, atUs });
    });
  };
  if (isConsortiumRun(scenario)) return sealed;
  schedule(stream.between(1, meanUs));
  for (const { atMs, count } of plan.largeBursts ?? []) {
    const atUs = atMs * 1_000;
    load.simulatedClient.later(atUs, () => sendLargeBurst(sealed, { count, atUs }));
  }
  return sealed;
}

/** CW8: the clients take turns. */
function sendLargeBurst(sealed: SealedWorkload, { count, atUs }: { readonly count: number; readonly atUs: number }): void {
  const { sealers } = sealed.workload.cast;
  for (let index = 0; index < count; index++) {
    const client = index % sealers.length;
    sendLarge(sealed, index % CLASS_7_EVERY === 0 ? 7 : 8, { client, sealer: sealers[client] as Sealer, atUs });
  }
}

interface Beginning<Who> {
  readonly kind: WorkloadKind;
  readonly client: Who;
  readonly atUs: number;
}

function begin(
  load: WorkloadBase,
  { kind, client, atUs, sealed }: Beginning<Client> & { readonly sealed: SealedWorkload | undefined },
): void {
  switch (kind) {
    case "transfer":
      return sendTransfer(load, client, atUs);
    case "linked":
      return sendLinked(load, client, atUs);
    case "pend":
      return sendPend(load, client, atUs);
    case "invalid":
      return sendInvalid(load, client, atUs);
    case "duplicate":
      return sendDuplicate(load, client, atUs);
    case "replay":
      return sendReplay(load, client, atUs);
    case "lie":
      return sendLie(load, client, atUs);
    case "promised":
      return sendPromised(load, client, { atUs, sealed });
    case "dear":
      return sendHighFee(load, client, atUs);
    default:
      return unreachable(kind);
  }
}

const NEVER = Height.of(Number.MAX_SAFE_INTEGER);
const RECENT_MAX = 64;

/** Traffic for the null application: unique bytes, copies of them, and invalid inputs. */
function createOpaqueWorkload(
  load: WorkloadBase,
  { clients, request }: Scenario["workload"],
): { begin(beginning: Beginning<number>): void } {
  const { stream, simulatedClient } = load;
  const recent: Uint8Array[] = [];
  let count = 0;
  const unique = (): Uint8Array => {
    const bytes = new Uint8Array(request?.bytes ?? stream.between(16, 256)).fill(0x5a);
    bytes.set(stream.bytes(8));
    new DataView(bytes.buffer).setUint32(8, count++, true);
    return bytes;
  };
  return {
    begin({ kind, client, atUs }) {
      if (kind === "lie") return sendOpaqueLie(load, client, atUs);
      const isCopy = (kind === "duplicate" || kind === "replay") && recent.length > 0;
      if (isCopy) return simulatedClient.sendOnce({ client: stream.below(clients), bytes: stream.pick(recent) }, atUs);
      const validator = request && simulatedClient.pickValidator(atUs);
      for (const bytes of Array.from({ length: request?.count ?? 1 }, unique)) {
        simulatedClient.send({ client, bytes, hash: hashTransaction(bytes), expiryHeight: NEVER, validator }, atUs);
        recent.push(bytes);
        if (recent.length > RECENT_MAX) recent.shift();
      }
    },
  };
}

/** Returns a function that draws a kind by its share, or undefined if all shares are zero. */
function sharePicker<Kind extends string>(
  kinds: readonly Kind[],
  mix: Readonly<Record<Kind, number>>,
  stream: Stream,
): () => Kind | undefined {
  const total = kinds.reduce((sum, kind) => sum + mix[kind], 0);
  return () => {
    let rest = stream.real() * total;
    for (const kind of kinds) {
      rest -= mix[kind];
      if (rest < 0) return kind;
    }
    return undefined;
  };
}
