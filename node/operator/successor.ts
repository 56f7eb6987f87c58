/** E16: `genesis --from-store`, for a chain that has lost its quorum permanently. Executes one node's final blocks, and describes a new
 *  chain that begins with the resulting state. It needs no key and reads no clock, so operators whose stores end at the same height get
 *  the same chain id. */

import { CommandFailure } from "../../command/failure.ts";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf, validatorSetContext } from "../../crypto/hashes.ts";
import { LedgerServer } from "../../engine/replica/ledger/server.ts";
import type { Inheritance } from "../../ledger/modules/hooks.ts";
import { successorOfLedger } from "../../ledger/successor.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { readIdentity } from "../../storage/files/identity_file.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import type { Store } from "../../storage/interface.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ChainId } from "../../types/ids.ts";
import { COMMON_HEIGHTS_APART } from "../../types/limits.ts";
import { domainOf } from "../../types/votes/signing.ts";
import type { NodeConfig } from "../config/config.ts";
import { readGenesis } from "../config/genesis_file.ts";
import { openFailure } from "../driver/store_errors.ts";
import { type ApplicationChain, chainOf, createApplication, type NodeApplication } from "../machine/application.ts";
import { startEpochMachine } from "../machine/epochs.ts";
import { recoverFromStore, replayingWith } from "../machine/recovery_start.ts";
import { loadSealingBackend } from "../machine/sealing_backend.ts";
import { createSealingOptions, takesSealed } from "../machine/sealing_setup.ts";
import type { NodeModuleEntry } from "../modules/entry.ts";
import { loadNodeParts } from "../modules/host.ts";
import { createVerifiers } from "../modules/proofs/verifiers.ts";
import { createLogger } from "./logger.ts";
import { runningModulesOf } from "./revision_text.ts";

export interface Successor {
  readonly genesis: Omit<Genesis, "name" | "validators">;
  readonly state: Inheritance;
  readonly hasFastFinality: boolean;
  readonly revision: number;
  /** The names of the modules that the old chain runs. */
  readonly modules: readonly string[];
  /** The ids of those that have rows. */
  readonly modulesWithRows: readonly number[];
}

/** `config` belongs to a stopped node of the old chain. Throws CommandFailure. */
export async function successorOf(config: NodeConfig, modules: readonly NodeModuleEntry[]): Promise<Successor> {
  const old = await readGenesis(config.genesis);
  if (old.application !== "ledger") throw new CommandFailure("usage", "only a ledger has a state to begin with; make a plain genesis");
  const chainId = chainIdOf(old);
  const proofVerifiers = createVerifiers(await loadNodeParts(modules));
  const store = await openStopped(config, chainId);
  try {
    const last = store.blockAt(store.finalHeight)?.header;
    if (last === undefined) throw new CommandFailure("usage", `nothing is final in ${config.dataDirectory}; name another node`);
    const { application, ledger, revision } = await replay(store, config, { ...chainOf(old, config, modules), proofVerifiers });
    const { markets } = config;
    const switched = markets !== undefined && markets.fromHeight <= application.height ? markets.parameters : undefined;
    const { genesis, state } = successorOfLedger(application, { genesis: { ...old, markets: old.markets ?? switched }, last });
    return {
      genesis,
      state,
      hasFastFinality: application.query("fastFromHeight") !== undefined,
      revision: revision(),
      modules: ledger === undefined ? [] : runningModulesOf(ledger.modules),
      modulesWithRows: (ledger?.modules.active ?? [])
        .filter(({ tables }) => Object.values(tables).some(({ count }) => count > 0))
        .map(({ api }) => api.id),
    };
  } finally {
    await proofVerifiers.stop();
    await store.close();
  }
}

export async function openStopped({ dataDirectory: directory, counterFile }: NodeConfig, chainId: ChainId): Promise<Store> {
  try {
    const found = readIdentity(createRealFiles({ isReadOnly: true }), directory);
    if (found !== undefined)
      return await openFileStore({
        directory,
        counterFile,
        identity: { chainId, validatorKey: found.validatorKey },
        hasRemoteSigner: found.signerMark !== undefined,
      });
  } catch (cause) {
    throw openFailure(cause, directory);
  }
  throw new CommandFailure("usage", `there is no store in ${directory}; name the configuration of a node that has run`);
}

/** Replays the store as a full node does at startup. `observe` is called before the first block. */
export async function replay(
  store: Store,
  config: NodeConfig,
  chain: ApplicationChain,
  observe?: (created: NodeApplication) => void,
): Promise<NodeApplication> {
  const { genesis } = chain;
  const { log } = createLogger({ level: "warn", name: config.dataDirectory });
  const created = await createApplication(chain, log);
  observe?.(created);
  const { application } = created;
  const { chainId } = application;
  const validators = validatorSetContext({ epoch: genesis.epoch, validators: genesis.validators });
  const observer = { genesis, domain: domainOf(chainId, validators), self: undefined, ed25519Seed: new Uint8Array(32) };
  const suite = takesSealed(genesis) ? await loadSealingBackend() : undefined;
  const sealing = suite && createSealingOptions({ ...observer, sealing: { suite, secretKey: undefined } });
  await recoverFromStore({
    ask: replayingWith(new LedgerServer(application), created.gate),
    store,
    application,
    verifyEd25519,
    chainId,
    log,
    validators: validators.set,
    directory: config.dataDirectory,
    modules: chain.modules,
    genesisTimeMs: genesis.timeMs,
    genesisRules: genesis.parameters.rules,
    commonHeightsApart: COMMON_HEIGHTS_APART,
    sealing,
    epochs: startEpochMachine(application, genesis, sealing?.keygen.custody),
  });
  return created;
}
