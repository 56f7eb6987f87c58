/** A ledger beside a node, which executes that node's blocks again: the indexer's (IX1) and the testnet's (TV5). It checks no signatures,
 *  and has no keys. */

import { randomBytes } from "node:crypto";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { validatorSetContext } from "../../crypto/hashes.ts";
import { applyBlock } from "../../engine/replica/blocks/apply_block.ts";
import { derivedPartOf } from "../../engine/replica/blocks/execution.ts";
import { createParser } from "../../engine/replica/blocks/parse.ts";
import { openStored, parseBody, restoreMachines } from "../../engine/replica/blocks/recovery.ts";
import { restoreCandidates } from "../../engine/replica/epochs/snapshot_part.ts";
import type { ReplicaSnapshot } from "../../engine/replica/interface.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../ledger/ledger.ts";
import { modulesOfManifest } from "../../ledger/snapshot.ts";
import type { ReplayBlock } from "../../storage/logs/replay_codec.ts";
import type { ExecutableBlock, ExecutionResult } from "../../types/application.ts";
import { runAll } from "../../types/pieces.ts";
import { domainOf } from "../../types/votes/signing.ts";
import { readStateFile } from "../config/state_file.ts";
import { createModuleLoader } from "../modules/loader.ts";
import type { ModuleLoader } from "../modules/loader_interface.ts";
import { type ApplicationChain, modulesNamedBy, requireStartable } from "./application.ts";
import { loadBlsBackend } from "./bls_backend.ts";
import { startEpochMachine } from "./epochs.ts";
import { loadPairHasher } from "./pair_hasher.ts";
import { loadSealingBackend } from "./sealing_backend.ts";
import { createSealingOptions, takesSealed } from "./sealing_setup.ts";

export interface ReplayedBlock {
  readonly block: ExecutableBlock;
  readonly result: ExecutionResult;
}

export interface Replayer {
  /** Only read it. */
  readonly ledger: Ledger;
  /** Call it before the first block. False if the snapshot is damaged. */
  restore(snapshot: ReplicaSnapshot): Promise<boolean>;
  /** Executes the next block. Undefined unless it reaches the node's state root. */
  execute(block: ReplayBlock): Promise<ReplayedBlock | undefined>;
  snapshot(): ReplicaSnapshot;
}

/** Begins at the genesis of a ledger. */
export async function openReplayer(chain: ApplicationChain, audit?: LedgerOptions["audit"]): Promise<Replayer> {
  const { genesis, chainId } = chain;
  const loader = await createModuleLoader(chain.modules);
  const ledger = await openLedger(chain, loader, audit);
  let last: ReplayedBlock | undefined;
  const application: Ledger = Object.assign(Object.create(ledger) as Ledger, {
    execute(block: ExecutableBlock) {
      last = { block, result: ledger.execute(block) };
      return last.result;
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
  return {
    ledger,
    async restore(snapshot) {
      await loader.load(modulesOfManifest(snapshot.manifest));
      return (
        ledger.restore(snapshot) &&
        restoreCandidates(snapshot, ledger.query("candidates")) &&
        runAll(restoreMachines({ application, sealing, epochs }, snapshot, "untrusted"))
      );
    },
    async execute({ block, operation: { openings, stateRoot } }) {
      await loader.load(ledger.modules.upgrades.pending?.modules ?? []);
      const { header, bid, lists } = block;
      const transactions = parseBody(parse, block);
      const opened = transactions && openStored({ sealing, chainId }, { header, bid, transactions }, openings);
      const applied = transactions && opened && applyBlock(parts, { header, bid, lists, transactions, opened, openings });
      return applied?.stateRoot === stateRoot ? last : undefined;
    },
    snapshot: () => ({ ...ledger.snapshot(), keygen: derivedPartOf(parts, ledger.query("candidates").encode()) }),
  };
}

async function openLedger(
  { genesis, chainId, switches, stateFile, proofVerifiers }: ApplicationChain,
  loader: ModuleLoader,
  audit: LedgerOptions["audit"],
): Promise<Ledger> {
  await loader.load(modulesNamedBy({ genesis, switches }));
  requireStartable(genesis, loader.states);
  const readInheritance = () => readStateFile(stateFile);
  if (genesis.origin !== undefined) await loader.load(modulesOfManifest(readInheritance().manifest));
  return createLedger({
    genesis,
    chainId,
    switches,
    proofVerifiers,
    readInheritance,
    audit,
    modules: loader.states,
    hasher: await loadPairHasher({ warn: () => undefined }),
    backends: { bls: (await loadBlsBackend()).suite, verifyEd25519 },
    indexSeed: randomBytes(32),
  });
}
