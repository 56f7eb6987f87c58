/** What clients, strategies and modules know of a simulated cluster: its keys, genesis, signature backends and applications. */

import type { EpochOptions } from "../../engine/replica/epochs/epochs.ts";
import type { SealingConfig } from "../../engine/replica/sealing/sealing.ts";
import type { Custody, Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { Application } from "../../types/application.ts";
import type { BlsBackend, VerifyEd25519 } from "../../types/backends.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ChainId, StoreId, ValidatorIndex } from "../../types/ids.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { KeygenCheat } from "../byzantine/strategy.ts";
import type { CheckedCluster } from "../checks/checker.ts";
import type { DeclaredHooks } from "../modules/declared.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { Unfolded } from "../scenario/unfold.ts";
import type { GenesisHooks } from "./genesis.ts";
import type { LyingSealer } from "./lying_sealer.ts";

export const GENESIS_TIME_MS = 1_700_000_000_000;

export interface Ed25519Backend {
  publicKeyOf(secretKey: Uint8Array): Uint8Array;
  sign(secretKey: Uint8Array, message: Uint8Array): Uint8Array;
  readonly verify: VerifyEd25519;
}

/** fast: the simulator's test doubles. bls: the libraries that validators use, and every message goes through its codec. */
export type SignatureTier = "fast" | "bls";

/** Runs `finish` after so long, and then gives the node's replica the input `proofsVerified`. */
export type VerifyLater = (delayUs: number, finish: () => void) => void;

/** The part of a loaded module that a cluster is made from. */
export type FixtureModule = DeclaredHooks & GenesisHooks & { readonly name: string };

export interface Fixture {
  /** With its faults unfolded. */
  readonly scenario: Scenario;
  readonly written: Scenario;
  readonly unfolded: Unfolded;
  readonly modules: readonly FixtureModule[];
  readonly tier: SignatureTier;
  readonly bls: BlsBackend;
  readonly ed25519: Ed25519Backend;
  readonly blsSecretKeys: readonly Uint8Array[];
  readonly ed25519SecretKeys: readonly Uint8Array[];
  /** Ed25519 secret keys of builders, whose accounts are the public ones; none where the scenario has no builders. */
  readonly builderSecretKeys: readonly Uint8Array[];
  /** The Ed25519 public key that owns each node's store: validators, builders, then second nodes. */
  readonly storeKeys: readonly string[];
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  readonly domain: SigningDomain;
  readonly checked: CheckedCluster;
  /** The sealing suite of the tier; also where the scenario seals nothing, since genesis names sealing keys. */
  readonly suite: SealingBackend;
  readonly liar: LyingSealer;
  readonly sealingSecretKeys: readonly Uint8Array[];
  /** Undefined where the scenario seals nothing. */
  readonly sealing: SealingConfig | undefined;
  /** Creates the DKG state at genesis for validator `self`, which is undefined for an observer. Only for scenarios with sealing. */
  createKeygen(self: ValidatorIndex | undefined, cheat?: KeygenCheat): Keygen;
  /** `node` decides only which modules it lacks. Without `later`, proofs are verified at once. */
  createApplication(node?: number, later?: VerifyLater): Application;
  /** Epoch options at genesis for a node with this store id. `node` is undefined for a node without keys. Returns undefined on a chain
   *  with a fixed validator set. */
  createEpochs(
    node: number | undefined,
    parts: { store: StoreId; application: Application; custody: Custody | undefined },
  ): EpochOptions | undefined;
}
