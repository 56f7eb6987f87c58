/** What a simulated cluster is made of: keys, genesis, signature backends and applications. Everything follows from the scenario. */

import type { KeygenCheat } from "../../chaos/byzantine/strategy.ts";
import type { CheckedCluster } from "../../chaos/checks/checker.ts";
import { statesOf, usesSealingKey } from "../../chaos/modules/declared.ts";
import type { Scenario, SealingPlan } from "../../chaos/scenario/manifest.ts";
import { firstRevisionOf } from "../../chaos/scenario/revision.ts";
import { hasSigner } from "../../chaos/scenario/signer_plan.ts";
import { unfoldFaults } from "../../chaos/scenario/unfold.ts";
import {
  type Ed25519Backend,
  type Fixture,
  type FixtureModule,
  GENESIS_TIME_MS,
  type SignatureTier,
} from "../../chaos/workload/fixture.ts";
import { builderKeysOf, chainParametersOf, keySeedsOf, switchesOf, validatorKeysOf } from "../../chaos/workload/genesis.ts";
import { createLyingSealer } from "../../chaos/workload/lying_sealer.ts";
import { pairHasher } from "../../chaos/workload/pair_hasher.ts";
import { workloadGenesis } from "../../chaos/workload/workload.ts";
import { createBlstBackend } from "../../crypto/bls_blst.ts";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../crypto/ed25519_noble.ts";
import { chainIdOf, genesisBlockHash, sha256, useHashPairs, validatorSetContext } from "../../crypto/hashes.ts";
import { finalityOf, withFinality } from "../../crypto/planned_finality.ts";
import { revisionOf, withRevision } from "../../crypto/planned_revision.ts";
import { nobleGroup } from "../../crypto/sealing/noble_group.ts";
import { createEpochMachine, epochParametersOf } from "../../engine/replica/epochs/epoch_machine.ts";
import type { SealingConfig } from "../../engine/replica/sealing/sealing.ts";
import { createCustody } from "../../engine/sealing/keygen/custody.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import { createKeygen } from "../../engine/sealing/keygen/keygen.ts";
import { createLedger } from "../../ledger/ledger.ts";
import { auditWith, throwViolation } from "../../ledger/modules/ledger_audit.ts";
import type { Switches } from "../../ledger/modules/legacy.ts";
import { createNullApplication } from "../../ledger/null_application.ts";
import { useNativeBytes } from "../../node/machine/native_bytes.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import type { BlsBackend } from "../../types/backends.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type AccountId, Epoch, TimestampMs, ValidatorIndex } from "../../types/ids.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { Validator } from "../../types/votes/validator_set.ts";
import { createFastSealing, fastGroup } from "./fast_sealing.ts";
import { createFastBls, createFastEd25519 } from "./fast_signatures.ts";
import { createProofVerifiers } from "./proof_verifiers.ts";

/** The WebAssembly is compiled while this module loads (about 10 ms), because a run is synchronous. */
const REAL_SEALING = await loadSealingBackend();

export interface FixtureOptions {
  readonly modules: readonly FixtureModule[];
  readonly tier: SignatureTier;
  /** Another cluster's backend. A fast one can verify only the keys that it has seen, and a bridge verifies those of its peer. */
  readonly bls?: BlsBackend | undefined;
  /** Left out: the configuration activates the members of the scenario. */
  readonly switches?: Switches | undefined;
  /** Edits genesis, for tests that fund accounts of their own. */
  readonly change?: ((genesis: Genesis, validatorAccounts: readonly AccountId[]) => Genesis) | undefined;
}

export function createFixture(written: Scenario, options: FixtureOptions): Fixture {
  const unfolded = unfoldFaults(written);
  const { scenario } = unfolded;
  const { modules, tier, switches, change = (same) => same } = options;
  // Y1: as a node does at its start.
  useNativeBytes();
  useHashPairs(pairHasher.hashPairs);
  const bls: BlsBackend = options.bls ?? (tier === "fast" ? createFastBls() : createBlstBackend());
  const ed25519 = tier === "fast" ? createFastEd25519() : REAL_ED25519;
  const blsSecretKeys = keySeedsOf(scenario, "bls").map((seed) => bls.deriveSecretKey(seed));
  const ed25519SecretKeys = validatorKeysOf(scenario);
  const builderSecretKeys = builderKeysOf(scenario);
  const isSealingFast = tier === "fast" && !usesSealingKey(scenario, modules);
  const suite = isSealingFast ? createFastSealing() : REAL_SEALING;
  const sealingSecretKeys = keySeedsOf(scenario, "sealing").map((seed) => suite.deriveSecretKey(seed));
  const nodes: Validator[] = scenario.weights.map((weight, index) => ({
    blsPublicKey: bls.publicKeyOf(blsSecretKeys[index] as Uint8Array),
    blsPossession: bls.provePossession(blsSecretKeys[index] as Uint8Array),
    ed25519PublicKey: toHex(ed25519.publicKeyOf(ed25519SecretKeys[index] as Uint8Array)),
    sealingPublicKey: suite.publicKeyOf(sealingSecretKeys[index] as Uint8Array),
    weight,
  }));
  const active = nodes.slice(0, scenario.members?.seats ?? nodes.length);
  const standard = change(
    { ...genesisOf(scenario, active), ...workloadGenesis({ scenario, ed25519, modules }) },
    nodes.map(({ ed25519PublicKey }) => ed25519PublicKey as string as AccountId),
  );
  const genesis = withRevision(withFinality(standard, scenario.finality), firstRevisionOf(scenario, modules));
  const chainId = chainIdOf(genesis);
  const validators = validatorSetContext({ epoch: Epoch.ZERO, validators: active });
  const domain: SigningDomain = { chainId, epoch: Epoch.ZERO, validatorSetHash: validators.hash };
  const signOf = (node: number) =>
    hasSigner(scenario, node) ? undefined : (message: Uint8Array) => ed25519.sign(ed25519SecretKeys[node] as Uint8Array, message);
  return {
    scenario,
    written,
    unfolded,
    modules,
    tier,
    bls,
    ed25519,
    blsSecretKeys,
    ed25519SecretKeys,
    builderSecretKeys,
    storeKeys: [
      ...nodes.map(({ ed25519PublicKey }) => ed25519PublicKey),
      ...builderSecretKeys.map((key) => toHex(ed25519.publicKeyOf(key))),
      ...(scenario.signers?.validators ?? []).map((validator) => (nodes[validator] as Validator).ed25519PublicKey),
    ],
    genesis,
    chainId,
    validators,
    domain,
    checked: {
      weights: scenario.weights,
      domain,
      chainId,
      blsPublicKeys: nodes.map(({ blsPublicKey }) => blsPublicKey),
      ed25519PublicKeys: ed25519SecretKeys.map((secretKey) => ed25519.publicKeyOf(secretKey)),
      bls,
      verifyEd25519: ed25519.verify,
      sealingSuite: suite,
      genesisHash: genesisBlockHash(chainId),
      revision: revisionOf(genesis),
      ...honestyOf(scenario),
      expect: scenario.expect,
    },
    suite,
    liar: isSealingFast ? createLyingSealer(fastGroup) : createLyingSealer(nobleGroup),
    sealingSecretKeys,
    sealing: scenario.sealing === undefined ? undefined : sealingConfigOf(scenario.sealing),
    createKeygen: (self, cheat) =>
      createCustody({
        suite: cheat?.suite ?? suite,
        verify: ed25519.verify,
        domain,
        validators: active,
        windowMs: genesis.parameters.keygenWindowMs,
        own:
          self === undefined
            ? undefined
            : {
                ed25519PublicKey: (nodes[self] as Validator).ed25519PublicKey,
                sealingSecretKey: sealingSecretKeys[self] as Uint8Array,
                sign: signOf(self),
              },
        createKeygen: (options) => (cheat === undefined ? createKeygen(options) : withSilence(createKeygen(options), cheat)),
      }),
    createApplication: (node, later) =>
      scenario.application === "null"
        ? createNullApplication({ chainId, finality: finalityOf(genesis), revision: revisionOf(genesis) })
        : createLedger({
            genesis,
            chainId,
            modules: statesOf(scenario, modules, node),
            proofVerifiers: later && createProofVerifiers(statesOf(scenario, modules, node), node ?? 0, later),
            switches: switches ?? switchesOf(scenario),
            backends: { bls, verifyEd25519: ed25519.verify },
            hasher: pairHasher,
            indexSeed: INDEX_SEED,
            audit: node === 0 ? AUDIT : undefined,
          }),
    createEpochs(node, { store, application, custody }) {
      if (scenario.members === undefined) return undefined;
      const keys = nodes.map(({ ed25519PublicKey }) => ed25519PublicKey);
      const parameters = epochParametersOf(application);
      return {
        machine: createEpochMachine({ genesis: validators.set, timeMs: TimestampMs.of(GENESIS_TIME_MS), parameters, custody }),
        links: {
          keyOf: (link) => keys[link],
          numberOf: (key) => (keys.includes(key) ? ValidatorIndex.of(keys.indexOf(key)) : undefined),
        },
        own:
          node === undefined
            ? undefined
            : {
                ed25519PublicKey: keys[node] as string,
                blsPublicKey: (nodes[node] as Validator).blsPublicKey,
                store,
                sign: signOf(node),
              },
      };
    },
  };
}

const INDEX_SEED = sha256(asciiBytes("sealstone/simulator/index"));
/** MK51: the auditor's model has no modules' tables, so one validator checks them. The auditor checks applications. */
const AUDIT = auditWith((violation, height) => {
  if (violation.invariant !== "application") throwViolation(violation, height);
});

const REAL_ED25519: Ed25519Backend = { publicKeyOf: ed25519PublicKeyOf, sign: signEd25519, verify: verifyEd25519 };

/** Wraps a DKG so that it sends nothing in the phases in which its owner is silent. */
function withSilence(keygen: Keygen, cheat: KeygenCheat): Keygen {
  return {
    prepare: (block) => keygen.prepare(block),
    apply: (block) => keygen.apply(block),
    check: (message) => keygen.check(message),
    signatureCheckOf: (message) => keygen.signatureCheckOf(message),
    due: () => (cheat.isSilent(keygen.status.phase) ? undefined : keygen.due()),
    get live() {
      return keygen.live;
    },
    get secretShare() {
      return keygen.secretShare;
    },
    get status() {
      return keygen.status;
    },
    encode: () => keygen.encode(),
    restore: (bytes) => keygen.restore(bytes),
    restoreInPieces: (bytes, source) => keygen.restoreInPieces(bytes, source),
  };
}

function sealingConfigOf({ fewSealed, openMs, listIntervalMs, poolTransactionsMax }: SealingPlan): SealingConfig {
  return {
    pool: { countMax: poolTransactionsMax, bytesMax: 4 * 1024 * 1024, senderCountMax: 256 },
    // SP15: the ratio is that of real nodes, so runs have blocks on both sides of it.
    opening: { fewSealed, offloadMin: 2 * fewSealed, openMs },
    listIntervalMs,
  };
}

type FixedGenesis = Omit<Genesis, "assets" | "balances">;

function genesisOf(scenario: Scenario, validators: readonly Validator[]): FixedGenesis {
  return {
    name: scenario.cluster === undefined ? "simulation" : `simulation-${scenario.cluster}`,
    application: scenario.application,
    timeMs: TimestampMs.of(GENESIS_TIME_MS),
    epoch: Epoch.ZERO,
    parameters: chainParametersOf(scenario),
    validators,
  };
}

/** Validators whose store is rolled back together with its counter. */
function rolledBackUnseen({ faults }: Scenario): readonly number[] {
  return faults.flatMap(({ action }) => (action.type === "rollback" && action.hidesCounter === true ? [action.validator] : []));
}

function honestyOf(scenario: Scenario): Pick<CheckedCluster, "honest" | "suspects"> {
  const byzantineValidators = new Set(scenario.byzantine.map(({ validator }) => validator));
  const suspects = new Set(rolledBackUnseen(scenario).filter((validator) => !byzantineValidators.has(validator)));
  const honest = [...scenario.weights.keys()].filter((index) => !byzantineValidators.has(index) && !suspects.has(index));
  return { honest: new Set(honest), suspects };
}
