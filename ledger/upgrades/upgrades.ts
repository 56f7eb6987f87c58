/** The life of an upgrade plan on one state: accepted (UP3), pending (UP5), and applied or dropped at its height (UP6).
 *  It also activates the legacy modules (UP9, UP10). */

import { verifyEd25519 } from "../../crypto/ed25519_noble.ts";
import type { ExecutableBlock } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type MissingModules, MissingModulesError } from "../../types/modules/missing_modules.ts";
import type { PlanCodeName } from "../../types/modules/result_codes.ts";
import type { SignedPlan, UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { ModuleRuntime } from "../modules/runtime.ts";
import { type ActivationParts, applyPlan, startModules } from "./activation.ts";
import { dropReasonOf, MODULE_FAILED } from "./drop_reason.ts";
import { missingModulesOf } from "./known_modules.ts";
import { type PlanTerms, validatePlan } from "./plan_acceptance.ts";
import { NO_UPGRADES } from "./upgrade_record.ts";

export class Upgrades {
  readonly #state: LedgerState;
  readonly #runtime: ModuleRuntime;
  readonly #parts: ActivationParts;
  #missing: { readonly plan: UpgradePlan; readonly knownCount: number; readonly missing: MissingModules | undefined } | undefined;

  /** Starts the modules that the state holds. */
  constructor(parts: ActivationParts) {
    this.#parts = parts;
    this.#state = parts.state;
    this.#runtime = parts.runtime;
    startModules(parts);
  }

  /** Who may sign a plan: the validators of the block under way, and between blocks those of the next one. */
  get validators(): PlanTerms["validators"] {
    return (this.#parts.dispatch.queries.candidates?.().validators ?? this.#state.options.genesis).validators;
  }

  get hasPlan(): boolean {
    return this.#state.tree.record !== undefined;
  }

  /** UP7: what this node lacks for the pending plan. */
  get missing(): MissingModules | undefined {
    const plan = this.#state.tree.record?.pending;
    if (plan === undefined) return undefined;
    const known = this.#state.options.modules;
    if (this.#missing?.plan !== plan || this.#missing.knownCount !== known.length)
      this.#missing = { plan, knownCount: known.length, missing: missingModulesOf(known, plan) };
    return this.#missing.missing;
  }

  /** Would the block at this height accept the plan? */
  validate(signed: SignedPlan, height: number): "ok" | PlanCodeName {
    const { tree, meta, options } = this.#state;
    return validatePlan(signed, {
      chainId: meta.chainId,
      height,
      validators: this.validators,
      tree,
      verifyEd25519: options.backends?.verifyEd25519 ?? verifyEd25519,
    });
  }

  submit(signed: SignedPlan): "ok" | PlanCodeName {
    const { tree } = this.#state;
    const result = this.validate(signed, this.#runtime.environment.block.height);
    if (result === "ok") tree.setRecord({ sequence: signed.plan.sequence, pending: signed.plan, last: tree.record?.last });
    return result;
  }

  /** Call before the block changes anything. Throws MissingModulesError. */
  requireModules(height: number): void {
    const { missing } = this;
    if (missing !== undefined && missing.height <= height) throw new MissingModulesError(missing);
  }

  beginBlock({ height }: ExecutableBlock): void {
    const { tree } = this.#state;
    const { record } = tree;
    if (record?.pending?.height !== height) return;
    const plan = record.pending;
    tree.setRecord({ sequence: record.sequence, pending: undefined, last: { plan, isApplied: applyPlan(plan, this.#parts) } });
  }

  /** UP12: applies the plan now, so this must be a copy of the state. Returns why it was dropped, if it was. */
  tryOnCopy(plan: UpgradePlan): string | undefined {
    this.#runtime.beginBlock({ height: plan.height, timeMs: this.#state.meta.timeMs });
    if (applyPlan(plan, this.#parts)) return undefined;
    return dropReasonOf(this.#runtime.frame.takeFailures()) ?? MODULE_FAILED;
  }

  /** UP8. Throws MissingModulesError, and GenesisPlanError for a plan that cannot be applied. */
  applyGenesisPlan(plan: UpgradePlan): void {
    assert(plan.height === 0 && plan.sequence === 0, "UP8: the plan of a genesis has height and sequence 0");
    const missing = missingModulesOf(this.#state.options.modules, plan);
    if (missing !== undefined) throw new MissingModulesError(missing);
    this.#state.tree.setRecord({ ...NO_UPGRADES, last: { plan, isApplied: true } });
    const isApplied = applyPlan(plan, this.#parts);
    const { moduleFailures = [] } = this.#runtime.finishBlock();
    if (!isApplied)
      throw new GenesisPlanError(moduleFailures.map(({ module, handler, message }) => `${module}, ${handler}: ${message}`).join("\n"));
  }
}

/** The plan in a genesis cannot be applied. No chain exists yet, so its author can still correct it. */
export class GenesisPlanError extends Error {
  override readonly name = "GenesisPlanError";
}
