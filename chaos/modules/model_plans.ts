/** Upgrade plans in the kernel's model: their acceptance (UP3) and the upgrade record (UP5). Uses the wire codec of plans, and nothing of `ledger/`. */

import { ByteListType, ContainerType, UintNumberType } from "@chainsafe/ssz";
import { sha256 } from "../../crypto/hashes.ts";
import type { VerifyEd25519 } from "../../types/backends.ts";
import { asciiBytes, concatBytes, fromHex } from "../../types/bytes.ts";
import { LEGACY_ID_MAX, MODULE_ID_MAX } from "../../types/modules/limits.ts";
import { MODULE_CODES, PLAN_CODES } from "../../types/modules/result_codes.ts";
import { type PlannedModule, signedPlanCodec, type UpgradePlan, upgradePlanCodec } from "../../types/modules/upgrade_plan.ts";
import type { Validator } from "../../types/votes/validator_set.ts";

export interface ModelUpgrades {
  readonly sequence: number;
  readonly pending: UpgradePlan | undefined;
  readonly last: UpgradePlan | undefined;
  readonly isApplied: boolean;
}

export interface PlanContext {
  readonly chainId: string;
  readonly height: number;
  /** Of the last accepted plan, or 0. */
  readonly sequence: number;
  readonly isAlone: boolean;
  readonly active: readonly PlannedModule[];
  /** Of the block's epoch. */
  readonly validators: readonly Validator[];
  readonly verify: VerifyEd25519;
  /** UP19: whether an application may skip versions. */
  readonly maySkip: boolean;
}

const TAG = concatBytes([asciiBytes("sls/upgrade/1"), new Uint8Array(3)]);

/** The plan if it is accepted, otherwise the lowest code of all conditions that fail. */
export function acceptPlan(payload: Uint8Array, context: PlanContext): UpgradePlan | number {
  const decoded = signedPlanCodec.decode(payload);
  if (!decoded.ok) return MODULE_CODES.malformedArguments;
  const { plan, signatures } = decoded.value;
  const { validators } = context;
  const message = concatBytes([TAG, fromHex(context.chainId), upgradePlanCodec.encode(plan)]);
  const weightOf = (some: readonly Validator[]): number => some.reduce((sum, { weight }) => sum + weight, 0);
  const signers = validators.filter(({ ed25519PublicKey }) => signatures.some(({ publicKey }) => publicKey === ed25519PublicKey));
  const counted = signatures.filter(({ publicKey }) => validators.some(({ ed25519PublicKey }) => publicKey === ed25519PublicKey));
  const fails: Readonly<Record<keyof typeof PLAN_CODES, boolean>> = {
    planNotAlone: !context.isAlone,
    planSequence: plan.sequence !== context.sequence + 1,
    planTooLate: plan.height <= context.height,
    planVersion: plan.modules.some((next) => context.active.some((now) => now.id === next.id && !mayFollow(now, next, context))),
    planQuorum: 3 * weightOf(signers) <= 2 * weightOf(validators),
    planSignature: counted.some(({ publicKey, signature }) => !context.verify(fromHex(publicKey), message, signature)),
  };
  const failing = Object.entries(PLAN_CODES).flatMap(([name, code]) => (fails[name as keyof typeof fails] ? [code] : []));
  return failing.length === 0 ? plan : Math.min(...failing);
}

const mayFollow = (now: PlannedModule, next: PlannedModule, { maySkip }: PlanContext): boolean =>
  next.version === now.version + 1 ||
  (maySkip && next.id > LEGACY_ID_MAX && next.version > now.version && (next.id === MODULE_ID_MAX || next.parameters.length === 0)) ||
  (next.version === now.version && next.declaration === now.declaration);

const planBytes = new ByteListType(2 ** 16);
const recordType = new ContainerType({
  sequence: new UintNumberType(4),
  pending: planBytes,
  last: planBytes,
  isApplied: new UintNumberType(1),
});

/** Leaf 0 of the module tree. */
export function hashUpgrades({ sequence, pending, last, isApplied }: ModelUpgrades): Uint8Array {
  const encode = (plan: UpgradePlan | undefined): Uint8Array => (plan === undefined ? new Uint8Array(0) : upgradePlanCodec.encode(plan));
  const encoded = recordType.serialize({ sequence, pending: encode(pending), last: encode(last), isApplied: isApplied ? 1 : 0 });
  return sha256(concatBytes([Uint8Array.of(1), encoded]));
}

/** MK72: the parameters without the zero bytes at their end. */
export const significantOf = ({ parameters }: PlannedModule): string => parameters.slice(0, parameters.findLastIndex(Boolean) + 1).join();
