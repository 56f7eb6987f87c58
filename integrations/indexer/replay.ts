/** The indexer's own ledger, which executes a node's blocks as that node did (IX1). It checks no signatures, and has no keys. */

import { randomBytes } from "node:crypto";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { validatorSetContext } from "../../crypto/hashes.ts";
import { applyBlock } from "../../engine/replica/blocks/apply_block.ts";
import { derivedPartOf } from "../../engine/replica/blocks/execution.ts";
import { createParser } from "../../engine/replica/blocks/parse.ts";
import { openStored, parseBody, restoreMachines } from "../../engine/replica/blocks/recovery.ts";
import { restoreCandidates } from "../../engine/replica/epochs/snapshot_part.ts";
import type { ReplicaSnapshot } from "../../engine/replica/interface.ts";
import { createLedger, type Ledger } from "../../ledger/ledger.ts";
import { modulesOfManifest } from "../../ledger/snapshot.ts";
import { CommandFailure, usageFailure } from "../../node/command/failure.ts";
import { readStateFile } from "../../node/config/state_file.ts";
import { type ApplicationChain, requireStartable } from "../../node/machine/application.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { startEpochMachine } from "../../node/machine/epochs.ts";
import { loadPairHasher } from "../../node/machine/pair_hasher.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { createSealingOptions, takesSealed } from "../../node/machine/sealing_setup.ts";
import { createModuleLoader, type ModuleLoader } from "../../node/modules/loader.ts";
import type { LedgerReader } from "../../node/modules/service.ts";
import type { ReplayBlock } from "../../storage/logs/replay_codec.ts";
import type { ExecutableBlock, ExecutionResult } from "../../types/application.ts";
import { domainOf } from "../../types/votes/signing.ts";
import { damagedSnapshot } from "./database/snapshots.ts";

export interface Replay {
  readonly ledger: LedgerReader;
  /** Executes the next block. Throws CommandFailure "safety" unless it reaches the node's state root. */
  execute(block: ReplayBlock): Promise<ExecutionResult>;
  snapshot(): ReplicaSnapshot;
}

/** Begins at the snapshot, or else at genesis. */
export async function openReplay(chain: ApplicationChain, snapshot: ReplicaSnapshot | undefined): Promise<Replay> {
  const { genesis, chainId } = chain;
  const loader = await createModuleLoader(chain.modules);
  const ledger = await openLedger(chain, loader);
  let result: ExecutionResult;
  const application: Ledger = Object.assign(Object.create(ledger) as Ledger, {
    execute(block: ExecutableBlock) {
      result = ledger.execute(block);
      return result;
    },
  });
  const validators = validatorSetContext({ epoch: genesis.epoch, validators: genesis.validators });
  const fullNode = { genesis, domain: domainOf(chainId, validators), self: undefined, ed25519Seed: undefined };
  const suite = takesSealed(genesis) ? await loadSealingBackend() : undefined;
  const sealing = suite && createSealingOptions({ ...fullNode, sealing: { suite, secretKey: undefined } });
  const keygen = sealing?.keygen;
  const epochs = startEpochMachine(application, genesis, keygen?.custody);
  const parse = createParser({ application, keygen });
  const parts = { application, keygen, epochs, parse, verifyEd25519, validators: validators.set };
  if (snapshot !== undefined) {
    await loader.load(modulesOfManifest(snapshot.manifest));
    if (
      !ledger.restore(snapshot) ||
      !restoreCandidates(snapshot, ledger.query("candidates")) ||
      !restoreMachines({ application, sealing, epochs }, snapshot)
    )
      throw damagedSnapshot();
  }
  return {
    ledger,
    async execute({ block, operation: { openings, stateRoot } }) {
      await loader.load(ledger.modules.upgrades.pending?.modules ?? []);
      const { header, bid, lists } = block;
      const transactions = parseBody(parse, block);
      const opened = transactions && openStored({ sealing, chainId }, { header, bid, transactions }, openings);
      const applied = transactions && opened && applyBlock(parts, { header, bid, lists, transactions, opened, openings });
      if (applied?.stateRoot === stateRoot) return result;
      const advice = "Run the node's release, with its --application and --config, or follow another node";
      throw new CommandFailure("safety", `block ${header.height} does not give the node's state root here, and was not indexed. ${advice}`);
    },
    snapshot: () => ({ ...ledger.snapshot(), keygen: derivedPartOf(parts, ledger.query("candidates").encode()) }),
  };
}

async function openLedger(
  { genesis, chainId, switches, stateFile, proofVerifiers }: ApplicationChain,
  loader: ModuleLoader,
): Promise<Ledger> {
  if (genesis.application !== "ledger") throw usageFailure("this chain runs no ledger, so it has nothing to index");
  requireStartable(genesis, loader.states);
  const readInheritance = () => readStateFile(stateFile);
  await loader.load([
    ...(genesis.plan?.modules ?? []),
    ...(genesis.origin === undefined ? [] : modulesOfManifest(readInheritance().manifest)),
  ]);
  return createLedger({
    genesis,
    chainId,
    switches,
    proofVerifiers,
    readInheritance,
    modules: loader.states,
    hasher: await loadPairHasher({ warn: () => undefined }),
    backends: { bls: (await loadBlsBackend()).suite, verifyEd25519 },
    indexSeed: randomBytes(32),
  });
}
