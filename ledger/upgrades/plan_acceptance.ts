/** UP3, UP4: whether a plan (UP1) with its signatures (UP2) is accepted. It depends on the state and the validator set, and never on the modules that a node has. */

import type { VerifyEd25519 } from "../../types/backends.ts";
import { fromHex } from "../../types/bytes.ts";
import type { ChainId } from "../../types/ids.ts";
import { LEGACY_ID_MAX, MODULE_ID_MAX } from "../../types/modules/limits.ts";
import type { PlanCodeName } from "../../types/modules/result_codes.ts";
import { type PlannedModule, planSigningBytes, type SignedPlan } from "../../types/modules/upgrade_plan.ts";
import { isQuorum, type Validator } from "../../types/votes/validator_set.ts";
import type { ModuleTree } from "../modules/module_tree.ts";

export interface PlanTerms {
  readonly chainId: ChainId;
  /** Of the block that would accept the plan. */
  readonly height: number;
  readonly validators: readonly Pick<Validator, "ed25519PublicKey" | "weight">[];
  readonly tree: Pick<ModuleTree, "record" | "moduleOf" | "changes">;
  readonly verifyEd25519: VerifyEd25519;
}

export function validatePlan({ plan, signatures }: SignedPlan, terms: PlanTerms): "ok" | PlanCodeName {
  const { tree, validators } = terms;
  if (plan.sequence !== (tree.record?.sequence ?? 0) + 1) return "planSequence";
  if (plan.height <= terms.height) return "planTooLate";
  if (!plan.modules.every((planned) => canFollow(tree.moduleOf(planned.id)?.planned, planned, tree.changes))) return "planVersion";
  const byKey = new Map(signatures.map(({ publicKey, signature }) => [publicKey, signature]));
  const signers = validators.filter(({ ed25519PublicKey }) => byKey.has(ed25519PublicKey));
  if (!isQuorum(weightOf(signers), weightOf(validators))) return "planQuorum";
  const message = planSigningBytes(terms.chainId, plan);
  const holds = ({ ed25519PublicKey: key }: (typeof signers)[number]): boolean =>
    terms.verifyEd25519(fromHex(key), message, byKey.get(key) as Uint8Array);
  return signers.every(holds) ? "ok" : "planSignature";
}

/** May `planned` replace the version that is active? */
export function canFollow(active: PlannedModule | undefined, planned: PlannedModule, changes: ModuleTree["changes"]): boolean {
  if (active === undefined) return true;
  if (planned.version === active.version + 1) return true;
  if (planned.id <= LEGACY_ID_MAX) return false;
  // UP19: for applications. Whether one has declared the skipped versions is checked at the plan's height.
  if (changes.namedReplacements && planned.version > active.version) return planned.id === MODULE_ID_MAX || planned.parameters.length === 0;
  return planned.version === active.version && planned.declaration === active.declaration;
}

const weightOf = (validators: PlanTerms["validators"]): number => validators.reduce((sum, { weight }) => sum + weight, 0);
