/** Creates the application that genesis names, and gives the rest of the node its read access. */

import { randomBytes } from "node:crypto";
import { CommandFailure } from "../../command/failure.ts";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf, useHashPairs } from "../../crypto/hashes.ts";
import { finalityOf, isFastFinality } from "../../crypto/planned_finality.ts";
import { revisionOf, revisionOfEntry } from "../../crypto/planned_revision.ts";
import type { FinalizedBlock } from "../../engine/replica/interface.ts";
import { findGenesisError, genesisHintOf } from "../../ledger/genesis_state.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../ledger/ledger.ts";
import { WrongInheritance } from "../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { Switches } from "../../ledger/modules/legacy.ts";
import { createNullApplication } from "../../ledger/null_application.ts";
import { modulesOfManifest } from "../../ledger/snapshot.ts";
import { missingModulesOf } from "../../ledger/upgrades/known_modules.ts";
import { GenesisPlanError } from "../../ledger/upgrades/upgrades.ts";
import type { Application, ExecutableBlock } from "../../types/application.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ChainId } from "../../types/ids.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import { isRevised } from "../../types/revisions.ts";
import type { TransactionCodeName } from "../../types/transactions/result_codes.ts";
import type { NodeConfig } from "../config/config.ts";
import { readStateFile, stateFailure, stateFileOf } from "../config/state_file.ts";
import { switchesOf, withMembers, withSwitch } from "../config/switches.ts";
import type { ListedEntry } from "../modules/entry.ts";
import { createModuleLoader } from "../modules/loader.ts";
import type { ModuleCatalog, ModuleLoader, Named } from "../modules/loader_interface.ts";
import type { ExecutionListener, LedgerReader, ServiceContext } from "../modules/service.ts";
import type { Logger } from "../operator/logger.ts";
import { type CertifiedAccounts, createCertifiedAccounts } from "../rpc/readers/certified_accounts.ts";
import { loadBlsBackend } from "./bls_backend.ts";
import { gateLedger, type ModuleGate, OPEN_GATE } from "./module_gate.ts";
import { loadPairHasher } from "./pair_hasher.ts";

export interface NodeApplication {
  readonly application: Application;
  /** Undefined where the application is no ledger. */
  readonly ledger: LedgerReader | undefined;
  /** NM10: whoever restores a snapshot or executes blocks must use it. */
  readonly gate: ModuleGate;
  readonly loadModules: ModuleLoader["load"];
  readonly catalog: ModuleCatalog;
  /** RV1: that of the last executed block. */
  readonly revision: () => number;
  /** The time of the last block that this process has executed, or 0. Undefined where the application is no ledger. */
  readonly blockTimeMs?: () => number;
  /** The state that proofs are made against. Undefined until a header names one. */
  readonly certified: ServiceContext["certified"];
  readonly noteProofAwaited?: ServiceContext["noteProofAwaited"];
  readonly onCertifiedRead?: CertifiedAccounts["onRead"];
  /** SP14: whether that state only advances if every block gets its own certificate. */
  readonly isCertifiedStale: () => boolean;
  /** Whether a result code says that a sealed transaction paid and had no content that could run. */
  isFailedContent(code: number): boolean;
  /** Call it with executed blocks, in order. */
  noteFinal(blocks: readonly Pick<FinalizedBlock, "blockHash" | "header" | "certificate">[], nowMs: number): void;
  readonly noteProven?: CertifiedAccounts["noteProven"];
  /** Reports each block that is executed from now on, replayed ones included. */
  listen(listener: ExecutionListener): void;
}

/** Everything that determines an application. */
export interface ApplicationChain {
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  /** X8, E38: the modules that the configuration activates. */
  readonly switches: Switches;
  /** E16: the file with the initial state, read if genesis has an origin. */
  readonly stateFile: string;
  readonly modules: readonly ListedEntry[];
  /** SH3: left out, all shards run on the caller's thread. No root depends on it. */
  readonly shardThreads?: LedgerOptions["shardThreads"];
  /** NM9: needed to execute blocks. */
  readonly proofVerifiers?: LedgerOptions["proofVerifiers"];
}

export function chainOf(genesis: Genesis, config: NodeConfig, modules: readonly ListedEntry[]): ApplicationChain {
  return { genesis, chainId: chainIdOf(genesis), switches: switchesOf(config), stateFile: stateFileOf(config.genesis), modules };
}

/** NM10: the modules that the genesis and the configuration name. */
export function modulesNamedBy({ genesis, switches }: Pick<ApplicationChain, "genesis" | "switches">): Named {
  const hasMarkets = (genesis.markets ?? genesis.listings ?? switches.markets) !== undefined;
  return [...(genesis.plan?.modules ?? []), ...(hasMarkets ? [{ name: "markets" }] : [])];
}

/** A fresh application at genesis. Throws CommandFailure "usage" for a genesis that no application of this release can start from, and for a module
 *  that the configuration cannot activate on this chain. */
export async function createApplication(
  chain: ApplicationChain,
  log: Pick<Logger, "warn">,
  given?: ModuleLoader,
): Promise<NodeApplication> {
  const { genesis, chainId, switches, shardThreads, proofVerifiers } = chain;
  const hasher = await loadPairHasher(log);
  useHashPairs(hasher.hashPairs);
  const loader = given ?? (await createModuleLoader(chain.modules));
  await loader.load(modulesNamedBy(chain));
  const modules = loader.states;
  switch (genesis.application) {
    case "ledger": {
      requireStartable(genesis, modules);
      for (const [name, activation] of Object.entries(switches)) {
        if (activation !== undefined) requireStartable(withSwitch(genesis, name, activation), modules);
      }
      const backends = { bls: (await loadBlsBackend()).suite, verifyEd25519 };
      const options = { genesis, chainId, modules, switches, hasher, backends, shardThreads, proofVerifiers, indexSeed: randomBytes(32) };
      return ledgerApplication(await startLedger(chain.stateFile, options, loader), loader);
    }
    case "null":
      requireStartable(withMembers(genesis, switches.members), modules);
      return {
        application: createNullApplication({ chainId, finality: finalityOf(genesis), revision: revisionOf(genesis) }),
        ledger: undefined,
        gate: OPEN_GATE,
        loadModules: loader.load,
        catalog: loader,
        revision: () => revisionOf(genesis),
        certified: () => undefined,
        isCertifiedStale: () => false,
        isFailedContent: () => false,
        noteFinal: () => undefined,
        listen: () => undefined,
      };
    default:
      throw new CommandFailure("usage", `genesis names the application "${genesis.application}"; this release runs "ledger" and "null"`);
  }
}

/** Throws CommandFailure "usage" if the application rejects the genesis. */
export function requireStartable(genesis: Genesis, modules: readonly ModuleState[]): void {
  requireValidMembers(genesis);
  if (genesis.origin !== undefined && genesis.balances.length > 0) {
    throw new CommandFailure("usage", 'genesis: all money comes with the state of "origin"; leave "balances" empty');
  }
  if (genesis.application !== "ledger") {
    // FF15, RV1: these two are rules of the engine, and run nothing.
    const isOfEngine = (planned: PlannedModule): boolean => isFastFinality(planned) || isRevised(revisionOfEntry(planned));
    if (genesis.plan !== undefined && !(genesis.plan.modules.length > 0 && genesis.plan.modules.every(isOfEngine)))
      throw new CommandFailure("usage", 'genesis: modules run in the application "ledger"; set "application" to it, or remove "plan"');
    if (genesis.parameters.builderBondMin === 0n) return;
    throw new CommandFailure(
      "usage",
      'genesis: builders need the application "ledger"; set parameters.builderBondMin to "0" for another one',
    );
  }
  const missing = genesis.plan && missingModulesOf(modules, genesis.plan);
  if (missing !== undefined) throw new CommandFailure("usage", missing.message);
  const error = findGenesisError(genesis, modules);
  if (error !== undefined)
    throw new CommandFailure("usage", `genesis: the ledger cannot start from it (${error}): ${genesisHintOf(error, modules)}`);
}

/** UP8: activates the modules of a new genesis, as its nodes will. Throws CommandFailure "usage" if one refuses its parameters. */
export async function requireWorkingPlan(genesis: Genesis, modules: readonly ModuleState[]): Promise<void> {
  if (genesis.application !== "ledger") return;
  const backends = { bls: (await loadBlsBackend()).suite, verifyEd25519 };
  try {
    createLedger({ genesis, chainId: chainIdOf(genesis), modules, backends });
  } catch (error) {
    if (!(error instanceof GenesisPlanError)) throw error;
    // The author of a template needs the reason, and not where it was thrown.
    throw new CommandFailure("usage", `genesis: its modules cannot start:\n${error.message.replace(/\n\s+at .*/g, "")}`);
  }
}

/** E13: refuses what cannot be combined with a validator set that changes. */
function requireValidMembers({ members, application, validators }: Genesis): void {
  if (members === undefined) return;
  const refuse = (why: string): never => {
    throw new CommandFailure("usage", `genesis: the validator set can change ("members"), and ${why}`);
  };
  if (application !== "ledger") refuse('members are kept by the application "ledger"; set "application" to it, or remove "members"');
  if (validators.some(({ weight }) => weight !== 1)) refuse("members decide with one vote each; give all validators the weight 1");
}

/** Names of the ledger's codes for sealed transactions without content: FAILED, each with its reason. */
const FAILED_CONTENT: ReadonlySet<string> = new Set<TransactionCodeName>([
  "badSeed",
  "badBody",
  "contentMalformed",
  "gasLimitExceeded",
  "returned",
]);

function ledgerApplication(ledger: Ledger, loader: ModuleLoader): NodeApplication {
  const certified = createCertifiedAccounts(
    () => ledger.query("frozenState"),
    () => ledger.query("fastFromHeight") !== undefined,
  );
  const { gated, gate } = gateLedger(ledger, loader);
  const watched = observed(gated, ({ height, transactions, opened }) =>
    certified.noteNext({ height, transactionCount: transactions.length, sealedCount: opened.length }),
  );
  let blockTimeMs = 0;
  watched.listen({
    onExecuted({ height, timeMs }) {
      blockTimeMs = timeMs;
      certified.noteExecuted(height, performance.now());
    },
  });
  return {
    ...watched,
    ledger,
    gate,
    loadModules: loader.load,
    catalog: loader,
    revision: () => ledger.modules.revision,
    blockTimeMs: () => blockTimeMs,
    certified: certified.encoded,
    noteProofAwaited: certified.noteAwaited,
    onCertifiedRead: certified.onRead,
    isCertifiedStale: certified.isStale,
    isFailedContent: (code) => FAILED_CONTENT.has(ledger.describeCode(code)),
    noteFinal: certified.noteFinal,
    noteProven: certified.noteProven,
  };
}

async function startLedger(stateFile: string, options: LedgerOptions, loader: ModuleLoader): Promise<Ledger> {
  const { origin } = options.genesis;
  try {
    // The ledger keeps its options, and must not keep the state file with them.
    const unread = origin === undefined ? [] : [readStateFile(stateFile)];
    await loader.load(unread.flatMap(({ manifest }) => modulesOfManifest(manifest)));
    return createLedger({ ...options, readInheritance: () => unread.pop() ?? readStateFile(stateFile) });
  } catch (error) {
    if (error instanceof GenesisPlanError) throw new CommandFailure("usage", `genesis: its "plan" cannot be applied:\n${error.message}`);
    throw error instanceof WrongInheritance ? stateFailure(stateFile, error) : error;
  }
}

/** Wraps the ledger so that listeners see its execution. */
function observed(
  ledger: Ledger,
  beforeBlock: (block: ExecutableBlock) => void,
): { readonly application: Application; listen(listener: ExecutionListener): void } {
  const listeners: ExecutionListener[] = [];
  const reported: Pick<Application, "execute" | "snapshot"> = {
    execute(block) {
      beforeBlock(block);
      for (const listener of listeners) listener.beforeBlock?.(block.height);
      const result = ledger.execute(block);
      for (const listener of listeners) listener.onExecuted?.(block, result);
      return result;
    },
    snapshot() {
      for (const listener of listeners) listener.beforeSnapshot?.();
      return ledger.snapshot();
    },
  };
  return { application: Object.assign(Object.create(ledger) as Ledger, reported), listen: (listener) => void listeners.push(listener) };
}
