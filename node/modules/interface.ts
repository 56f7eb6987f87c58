/** What a module's `node` part may add to a node. Every member is optional, and a module whose derived routes suffice needs no such part.
 *  The rules stand in SPEC.md. */

import type { Exchange, Inquiry } from "../../p2p/interface.ts";
import type { Rewinding } from "../../storage/indexes/undo_log.ts";
import type { FeeQuote } from "../../types/fees/routes.ts";
import type { AccountId, Height } from "../../types/ids.ts";
import type { ShardThreads } from "../../types/markets/shard_port.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { Parameter } from "../../types/rpc/route.ts";
import type { Shape } from "../../types/schema/index.ts";
import type { OrderEvents, TriggersAt } from "../orders/interface.ts";
import type { NodeCore } from "../rpc/core.ts";
import type { RpcFailure } from "../rpc/http/errors.ts";
import type { MountedRoutes } from "../rpc/http/serve.ts";
import type { MetricKinds } from "../rpc/metrics/metric_kinds.ts";
import type { ModuleService, ServiceContext } from "./service.ts";

/** What a module's `node` part exports as `node`. */
export interface NodeModule<Service extends ModuleService = ModuleService> {
  /** NM1: called once, as soon as the module is active or a pending plan names it. A module with a `legacy` placement is started with the node. */
  start?(context: ServiceContext): Service | undefined;
  /** NM11: background work that needs the node's peers. It must end soon after the signal aborts. If it rejects, the node stops. */
  run?(view: ModuleView<Service>, signal: AbortSignal): Promise<void>;
  /** SH3: called before the ledger is created, if the configuration asks for `shardWorkers`. */
  startShardWorkers?(count: number): Promise<ShardWorkers>;
  /** NM9: a `ProofVerifierFile`, as `new URL("./verifier.ts", import.meta.url)`. Needed by a module with operations in `withProof`. */
  readonly proofVerifier?: URL;
  /** The first words of its file names in the data directory, for the metric `store_bytes`. */
  readonly fileKinds?: readonly string[];
  /** NM4: its SQLite files that a backup includes. Leave out what it can derive again. */
  readonly databases?: readonly string[];
  /** HK6: for `databases` that a replay rebuilds when they are missing or empty. */
  readonly recorded?: {
    /** Whether they must have rows at a snapshot with these active modules. */
    isDue(snapshot: { readonly modules: readonly Pick<ModuleApi, "name" | "legacy">[]; readonly hasReceiptHistory: boolean }): boolean;
    /** Releases up to 0.5.0 appended only the blocks that had rows. */
    readonly wasSparse?: boolean;
    /** HK9: how results that are replaced leave them. */
    readonly rewinding: Rewinding;
    /** HK9: the base names of the `HistoryRanges` that are derived from them. */
    readonly indexes?: readonly string[];
  };
  /** Routes are served from when the part is loaded. While there is no service they should respond with "notFound". */
  routes?(view: ModuleView<Service>): MountedRoutes;
  /** NM2, for a stand-in: what the module's routes respond while it is inactive. A path may have parameters, and end in `/*`. */
  readonly inactive?: { readonly paths: readonly string[]; readonly failure: RpcFailure };
  /** Adds to `GET /v1/status`. `fields` declares what the route itself does not; a field that neither declares is dropped. */
  readonly status?: { readonly fields?: Shape; read(view: ModuleView<Service>): object };
  /** Adds to `GET /v1/accounts/:id`, in the same way. */
  readonly account?: { readonly fields?: Shape; read(view: ModuleView<Service>, account: AccountId): object };
  /** EN6: responds to the program that has embedded this node. Both values are plain data. It must end when the service stops. */
  respondToProgram?(view: ModuleView<Service>, request: unknown, signal: AbortSignal): Promise<unknown>;
  addMetrics?(kinds: MetricKinds, view: ModuleView<Service>): void;
  readonly topics?: EventTopics<Service>;
  /** OL3: the events that order links send. Only the markets have them. Undefined while the chain has none. */
  orderEvents?(service: Service | undefined): OrderEventSource | undefined;
  /** OL15: only margin has them. */
  triggerEvents?(service: Service): TriggerEventSource;
  /** OL4: the prices that order links send. Only the fees have them. */
  feeQuote?(view: ModuleView<Service>): FeeQuote;
  /** A question to every validator. Its response appears in that peer's status, under the module's name. */
  inquiry?(service: Service | undefined): Omit<Inquiry, "name">;
  /** NM7: requests between nodes. `core.exchanges` sends them. A stand-in announces the protocol, and has no `respond`. */
  readonly exchange?: Omit<Exchange, "respond"> & { respond?(service: Service, request: Uint8Array): Promise<Uint8Array> };
}

export interface ShardWorkers extends ShardThreads {
  /** Resolves when a worker has died. The node must stop then. */
  readonly died: Promise<Error>;
  readonly stop: () => Promise<void>;
}

export interface ModuleView<Service extends ModuleService = ModuleService> {
  readonly core: NodeCore;
  /** Undefined until the module is started. Read it for each request. */
  readonly service: Service | undefined;
}

/** Event types of `GET /v1/events` (NM5). */
export interface EventTopics<Service extends ModuleService = ModuleService> {
  readonly types: readonly string[];
  /** Query parameters. Each keeps the events whose field of that name has the given value. */
  readonly filters?: Readonly<Record<string, Parameter<unknown>>>;
  /** The first height whose events of these types this node knows, or the response that says why it knows none. A follower that falls
   *  behind it is disconnected. */
  firstHeight(service: Service | undefined, types: readonly string[]): Height | Response;
  eventsAt(service: Service | undefined, height: Height, type: string): readonly TopicEvent[];
}

export interface TopicEvent {
  /** Its position among the module's events of that height, of all types. */
  readonly index: number;
  /** Plain JSON, without the type. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** Whose `?account=` filter it passes. */
  readonly accounts: readonly AccountId[];
}

export interface OrderEventSource {
  /** The first height that it has, or will have. */
  readonly first: Height;
  /** For an executed height. Undefined: it is not held. */
  at(height: Height): OrderEvents | undefined;
}

export interface TriggerEventSource {
  /** The first height that it has, or will have once its history is written. */
  first(): number;
  readonly at: TriggersAt;
}

/** A module's node part in one node. */
export interface HostedModule {
  readonly name: string;
  readonly node: NodeModule;
  readonly service: ModuleService | undefined;
  /** NM2: the module is not loaded yet. `node` and `service` are replaced when it is. */
  readonly isStandIn?: boolean;
}

export const viewOf = (hosted: HostedModule, core: NodeCore): ModuleView => ({
  core,
  get service() {
    return hosted.service;
  },
});

/** NM2: returns a function that keeps the result of `create` until another module is loaded. */
export function untilLoad<Result>(modules: readonly HostedModule[], create: () => Result): () => Result {
  let kept: { readonly standIns: number; readonly result: Result } | undefined;
  return () => {
    let standIns = 0;
    for (const { isStandIn } of modules) if (isStandIn === true) standIns += 1;
    if (kept?.standIns !== standIns) kept = { standIns, result: create() };
    return kept.result;
  };
}

/** A chain has no triggers until their module is started. */
export function triggersOf(modules: readonly HostedModule[]): TriggerEventSource {
  function source(): TriggerEventSource {
    const hosted = modules.find(({ node }) => node.triggerEvents !== undefined);
    return (hosted?.service && hosted.node.triggerEvents?.(hosted.service)) ?? NO_TRIGGERS;
  }
  return { first: () => source().first(), at: (height, account) => source().at(height, account) };
}

const NO_TRIGGERS: TriggerEventSource = { first: () => 1, at: () => [] };

/** A request is refused until the module is started. */
export function exchangesOf(hosted: HostedModule): readonly Exchange[] {
  const { exchange } = hosted.node;
  if (exchange === undefined) return [];
  const respond: Exchange["respond"] = (request) =>
    (hosted.service && hosted.node.exchange?.respond?.(hosted.service, request)) ??
    Promise.reject(new Error(`${hosted.name} is not active`));
  return [{ ...exchange, respond }];
}
