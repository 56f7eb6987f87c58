/** Assembles the genesis of a new chain from a template and the validators' public keys. */

import { usageFailure } from "../../command/failure.ts";
import type { FinalityChoice } from "../../command/finality_option.ts";
import type { RevisionChoice } from "../../command/revision_option.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import type { ValidatorKeys } from "../../crypto/key_file.ts";
import { toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import { Epoch, TimestampMs } from "../../types/ids.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { type ValidatorJson, validatorFromJson } from "../config/genesis_file.ts";
import { withChosenFinality } from "../config/genesis_finality.ts";
import { withChosenRevision } from "../config/genesis_revision.ts";
import type { GenesisTemplate } from "../config/genesis_template.ts";
import { requirePossession } from "../config/identity.ts";
import { requireStartable, requireWorkingPlan } from "../machine/application.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { loadSealingBackend } from "../machine/sealing_backend.ts";
import { requireSealable, sealingPublicKeyOf, takesSealed } from "../machine/sealing_setup.ts";
import { genesisPlanOf, loadApplication } from "../modules/application_file.ts";
import { loadStates, type NodeModuleEntry } from "../modules/entry.ts";
import type { Successor } from "./successor.ts";

export interface NewGenesis extends FinalityChoice, RevisionChoice {
  readonly name: string;
  readonly template: GenesisTemplate;
  readonly validators: readonly ValidatorJson[];
  /** The module list, including the application of `applicationFile`. */
  readonly modules: readonly NodeModuleEntry[];
  readonly applicationFile?: string | undefined;
  /** What a chain that continues an old one inherits from it. */
  readonly successor?: Successor | undefined;
  /** The operator has made sure that the application copes with heights that begin again. */
  readonly restartsHeights?: boolean | undefined;
}

/** What a validator contributes to the genesis. */
export async function publicPartOf(keys: ValidatorKeys, weight: number): Promise<ValidatorJson> {
  const { suite: bls } = await loadBlsBackend();
  return {
    blsPublicKey: toHex(bls.publicKeyOf(keys.blsSecretKey)),
    blsPossession: toHex(bls.provePossession(keys.blsSecretKey)),
    ed25519PublicKey: toHex(ed25519PublicKeyOf(keys.ed25519Seed)),
    sealingPublicKey: toHex(sealingPublicKeyOf(await loadSealingBackend(), keys.ed25519Seed)),
    weight,
  };
}

/** Throws CommandFailure "usage" if a node could not start from the genesis. */
export async function createGenesis(options: NewGenesis): Promise<Genesis> {
  const { name, template, validators, modules, applicationFile, successor } = options;
  if (options.finality === "standard" && successor?.hasFastFinality === true)
    throw usageFailure("--finality standard: the old chain has fast finality, which its state passes on; leave the option out");
  if (applicationFile !== undefined && template.application === "null")
    throw usageFailure('--application runs in the ledger; remove "application": "null" from the template');
  // A successor chain inherits the old chain's modules, and needs the file only to read that chain's store.
  const application = applicationFile === undefined ? undefined : await loadApplication(applicationFile);
  if (application !== undefined && successor?.modulesWithRows.includes(application.api.id) && options.restartsHeights !== true)
    throw usageFailure(
      `the new chain begins at height 1, and the rows of ${application.api.name} may hold heights of the old one. ` +
        `If they do, let the new chain's handlers add ${successor.genesis.origin?.height} to \`height\`. Then pass --restart-heights`,
    );
  const plan = application !== undefined && successor === undefined ? { plan: genesisPlanOf(application, template.plan) } : {};
  const assembled = {
    ...template,
    timeMs: TimestampMs.of(template.timeMs ?? Date.now()),
    epoch: Epoch.ZERO,
    ...plan,
    ...successor?.genesis,
    name,
    validators: validators.map(validatorFromJson),
  };
  const genesis = withChosenRevision(withChosenFinality(assembled, options), {
    revision: options.revision,
    // UP17: a successor continues a chain, whose rules change only when its operators ask for that.
    fallback: successor?.revision ?? LATEST_REVISION,
    inherited: successor?.revision,
    application: application?.api,
  });
  requirePossession(genesis.validators, (await loadBlsBackend()).suite);
  const states = await loadStates(modules);
  requireStartable(genesis, states);
  if (template.plan !== undefined && successor === undefined) await requireWorkingPlan(genesis, states);
  if (takesSealed(genesis)) requireSealable(genesis, await loadSealingBackend());
  return genesis;
}
