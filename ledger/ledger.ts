/** The ledger behind the `Application` interface: executes final blocks, answers queries with proofs, takes and restores snapshots.
 *  Deterministic: the same blocks give the same root on every runtime, whatever hasher or index seed is injected (L13). It names no module:
 *  it gets them as a list and drives them through modules/hooks.ts (L27). The rules are in SPEC.md. */

import { sha256 } from "../crypto/hashes.ts";
import { type Application, createQuery, type Queries, type Query, type StateSnapshot } from "../types/application.ts";
import { fromHex, toHex } from "../types/bytes.ts";
import type { Genesis } from "../types/genesis.ts";
import { type ChainId, Height, type StateRoot } from "../types/ids.ts";
import type { ShardThreads } from "../types/markets/shard_port.ts";
import type { UpgradePlan } from "../types/modules/upgrade_plan.ts";
import { createCodeNames } from "../types/transactions/result_codes.ts";
import { BlockExecutor } from "./block_executor.ts";
import { createLedgerFormat } from "./format.ts";
import { hasSystemAccounts } from "./genesis_state.ts";
import { firstStateOf } from "./inherited_state.ts";
import type { LedgerState } from "./ledger_state.ts";
import { LEDGER_LIMITS, type LedgerLimits } from "./limits.ts";
import type { Inheritance } from "./modules/hooks.ts";
import type { ModuleState, ModulesReader } from "./modules/interface.ts";
import type { CryptoBackends, Switches } from "./modules/legacy.ts";
import { createModulesReader } from "./modules/module_reader.ts";
import type { ProofVerifiers } from "./modules/proofs.ts";
import { createLedgerQueries, type LedgerQueries } from "./queries.ts";
import { restoreState, takeSnapshot } from "./snapshot.ts";
import type { PairHasher } from "./tables/pair_hasher.ts";
import { wasmPairHasher } from "./tables/pair_hasher_wasm.ts";
import { readOpen, signatureOfOpen } from "./transactions/transaction_bytes.ts";
import { feesOfOpen, openHidesSpending, spendingOfOpen } from "./transactions/transaction_cost.ts";
import { type PlanTrial, tryPlan } from "./upgrades/plan_trial.ts";

export interface LedgerOptions {
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  /** Every module that this program can run, in the order in which their hooks run. */
  readonly modules: readonly ModuleState[];
  /** L28: the modules that the configuration activates on a chain that began without them. */
  readonly switches?: Switches | undefined;
  /** Needed on a chain whose modules verify keys. */
  readonly backends?: CryptoBackends | undefined;
  /** `pair_hasher_native.ts` where it loads; WebAssembly when left out. */
  readonly hasher?: PairHasher | undefined;
  /** 32 secret random bytes that protect the hash indices against chosen account ids; from the chain id when left out. */
  readonly indexSeed?: Uint8Array | undefined;
  /** SH3: where the shards beside the hub run. On the ledger's own thread when left out. */
  readonly shardThreads?: ShardThreads | undefined;
  /** MK45: left out, proofs are verified on the ledger's own thread, by `verifyProof` of their module. */
  readonly proofVerifiers?: ProofVerifiers | undefined;
  /** E16: needed where genesis has an origin. Called once. */
  readonly readInheritance?: (() => Inheritance) | undefined;
  /** MK51: for tests and the simulator. Called when a state is opened or restored, and returns what runs after each block. */
  readonly audit?: ((state: LedgerState, executor: BlockExecutor) => () => void) | undefined;
}

export interface Ledger extends Application {
  readonly query: Query<Queries & LedgerQueries>;
  /** The read interface of the module with this name, valid until the next `restore`. Undefined: the module is not active. */
  service(name: string): unknown;
  /** The declared modules and upgrade plans, after the last executed block. */
  readonly modules: ModulesReader;
  /** UP12: what would become of the plan on the present state, which stays as it is. */
  tryPlan(plan: UpgradePlan, stateMibMax: number): PlanTrial;
}

export function createLedger(options: LedgerOptions): Ledger {
  return createLedgerWithLimits(options, LEDGER_LIMITS);
}

/** A ledger with other bounds, which makes it another chain's: for tests that fill tables. */
export function createLedgerWithLimits(options: LedgerOptions, limits: LedgerLimits): Ledger {
  const { genesis, chainId, modules, hasher = wasmPairHasher, indexSeed = sha256(fromHex(chainId)) } = options;
  const { parameters } = genesis;
  const stateOptions = { ...options, limits, hasher, indexSeed };
  let state = firstStateOf(stateOptions, options.readInheritance);
  let executor = new BlockExecutor(state, parameters);
  if (genesis.plan !== undefined) executor.upgrades.applyGenesisPlan(genesis.plan);
  state.assertConserved();
  let root = toHex<StateRoot>(state.root());
  const reads = createLedgerQueries(() => ({ state, root, meter: executor.terms.meter, executor }), parameters.feeAsset);
  let audit = options.audit?.(state, executor);

  function restore(snapshot: StateSnapshot): boolean {
    const restored = restoreState(snapshot, stateOptions);
    if (restored === undefined) return false;
    const isUsable = hasSystemAccounts(restored) && restored.modules.every(({ store }) => store.matchesConfiguration?.() !== false);
    (isUsable ? state : restored).partitions?.close();
    if (!isUsable) return false;
    state = restored;
    root = snapshot.root;
    executor = new BlockExecutor(state, parameters);
    audit = options.audit?.(state, executor);
    return true;
  }

  const idOf = (name: string): number => modules.findLast(({ api }) => api.name === name)?.api.id ?? 0;
  return {
    ...createLedgerFormat(stateOptions),
    get height() {
      return Height.of(state.meta.height);
    },
    get root() {
      return root;
    },
    get takesBids() {
      return executor.dispatch.fees !== undefined;
    },
    takesCandidates: executor.dispatch.queries.candidates !== undefined,
    check: (transaction, promised = 0n, rule = "present") => executor.transactions.check(transaction, promised, rule),
    plain: {
      read: readOpen,
      signatureOf: signatureOfOpen,
      check: (bytes, start, end, promised = 0n) => executor.transactions.checkOpen(bytes, start, end, promised, "present"),
      fees: (bytes, start, end) => feesOfOpen(bytes, start, end, executor.terms),
      spending: (bytes, start, end) => spendingOfOpen(bytes, start, end, executor.terms),
      hidesSpending: (bytes, start, end) => openHidesSpending(bytes, start, end, executor.terms),
      priorityClaims: (bytes, start, end) => executor.priority.claimsOf(bytes, start, end),
      hookSignatureCount: () => executor.priority.signatureCount,
    },
    query: createQuery(() => executor.dispatch.queries, reads),
    execute(block) {
      const result = executor.execute(block);
      root = result.stateRoot;
      audit?.();
      return result;
    },
    describeCode: createCodeNames(modules.map(({ api }) => api)),
    snapshot: () => takeSnapshot(state, root),
    restore,
    tryPlan: (plan, stateMibMax) => tryPlan(plan, { snapshot: takeSnapshot(state, root), options: stateOptions, stateMibMax }),
    service: (name) => executor.dispatch.service(name) ?? executor.runtime.instanceOf(idOf(name))?.reader,
    modules: createModulesReader(() => ({ state, runtime: executor.runtime, upgrades: executor.upgrades, meter: executor.terms.meter })),
  };
}
