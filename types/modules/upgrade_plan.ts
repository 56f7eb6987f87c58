/** Upgrade plans (UP1 to UP9): which modules become active at which height, and what validators sign to agree to it. */

import { concatBytes, fromHex } from "../bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import type { ChainId } from "../ids.ts";
import { VALIDATORS_MAX } from "../limits.ts";
import type { Operation } from "../transactions/transaction.ts";
import { TAGS } from "../votes/signing.ts";
import { MODULE_ID_MAX, PARAMETERS_BYTES_MAX, PLAN_MODULES_MAX } from "./limits.ts";
import { encodeLongOperation, LONG_PAYLOAD_BYTES_MAX } from "./long_operation.ts";

/** The kernel is module 0, and its only operation submits a plan. */
export const KERNEL_ID = 0;
export const SUBMIT_PLAN = 0;
export const PLAN_NAME_LENGTH_MAX = 64;
export const PLAN_BYTES_MAX = 128 + PLAN_MODULES_MAX * (64 + PARAMETERS_BYTES_MAX);

export interface PlannedModule {
  readonly id: number;
  readonly version: number;
  /** SHA-256 of the declaration's canonical bytes, in hex. */
  readonly declaration: string;
  /** Encoded as the declaration says. */
  readonly parameters: Uint8Array;
}

export interface UpgradePlan {
  /** Printable ASCII, 1 to 64 characters. */
  readonly name: string;
  /** One more than the sequence of the last accepted plan, so that no plan is accepted twice. The first is 1; a plan in genesis has 0. */
  readonly sequence: number;
  /** The first block that runs with these modules. */
  readonly height: number;
  /** Ascending by id. A plan without modules cancels the pending one. */
  readonly modules: readonly PlannedModule[];
}

export interface PlanSignature {
  /** A validator's Ed25519 public key, in hex. */
  readonly publicKey: string;
  /** Over `planSigningBytes`, 64 bytes. */
  readonly signature: Uint8Array;
}

export interface SignedPlan {
  readonly plan: UpgradePlan;
  /** Strictly ascending by public key, so that nobody counts twice. */
  readonly signatures: readonly PlanSignature[];
}

export const plannedModuleFields = {
  id: ssz.uint8,
  version: ssz.uint16,
  declaration: ssz.bytes(32),
  parameters: ssz.byteList(PARAMETERS_BYTES_MAX),
};

const planType = ssz.container(
  {
    name: ssz.byteList(PLAN_NAME_LENGTH_MAX),
    sequence: ssz.uint32,
    height: ssz.uint64,
    modules: ssz.list(ssz.container(plannedModuleFields, "PlannedModule"), PLAN_MODULES_MAX),
  },
  "UpgradePlan",
);
type PlanSsz = ReturnType<typeof planType.defaultValue>;

const isIntegerIn = (value: number, min: number, max: number): boolean => Number.isInteger(value) && value >= min && value <= max;

/** What keeps a plan from being encoded, as a sentence; undefined if nothing does. */
export function findPlanError({ name, sequence, height, modules }: UpgradePlan): string | undefined {
  if (name.length > PLAN_NAME_LENGTH_MAX || !/^[ -~]+$/.test(name))
    return `the name must be 1 to ${PLAN_NAME_LENGTH_MAX} printable ASCII characters`;
  if (!isIntegerIn(sequence, 0, 2 ** 32 - 1)) return "the sequence must be a whole number below 2^32";
  if (!isIntegerIn(height, 0, Number.MAX_SAFE_INTEGER)) return "the height must be a whole number below 2^53";
  if (modules.length > PLAN_MODULES_MAX) return `a plan names at most ${PLAN_MODULES_MAX} modules`;
  for (const [index, { id, version, declaration, parameters }] of modules.entries()) {
    if (!isIntegerIn(id, (modules[index - 1]?.id ?? KERNEL_ID) + 1, MODULE_ID_MAX))
      return `module ids must ascend from 1 to ${MODULE_ID_MAX}`;
    if (!isIntegerIn(version, 1, 0xffff)) return `the version of module ${id} must be from 1 to 65535`;
    if (!/^[0-9a-f]{64}$/.test(declaration)) return `the declaration hash of module ${id} must be 64 lower-case hex digits`;
    if (parameters.length > PARAMETERS_BYTES_MAX) return `the parameters of module ${id} take more than ${PARAMETERS_BYTES_MAX} bytes`;
  }
  return undefined;
}

const planToSsz = (plan: UpgradePlan): PlanSsz => ({
  ...plan,
  name: Uint8Array.from(plan.name, (character) => character.charCodeAt(0)),
  modules: plan.modules.map((module) => ({ ...module, declaration: hashToBytes(module.declaration) })),
});

function planFromSsz(value: PlanSsz): UpgradePlan | undefined {
  const modules = value.modules.map((module) => ({ ...module, declaration: hashFromBytes(module.declaration) }));
  const plan = { ...value, name: String.fromCharCode(...value.name), modules };
  return findPlanError(plan) === undefined ? plan : undefined;
}

export const upgradePlanCodec: Codec<UpgradePlan> = defineCodec({
  name: "UpgradePlan",
  version: 1,
  type: planType,
  bytesMax: PLAN_BYTES_MAX,
  toSsz: planToSsz,
  fromSsz: planFromSsz,
});

const signatureType = ssz.container({ publicKey: ssz.bytes(32), signature: ssz.bytes(64) }, "PlanSignature");

export const signedPlanCodec: Codec<SignedPlan> = defineCodec({
  name: "SignedPlan",
  version: 1,
  type: ssz.container({ plan: planType, signatures: ssz.list(signatureType, VALIDATORS_MAX) }, "SignedPlan"),
  bytesMax: LONG_PAYLOAD_BYTES_MAX,
  toSsz: ({ plan, signatures }: SignedPlan) => ({
    plan: planToSsz(plan),
    signatures: signatures.map(({ publicKey, signature }) => ({ publicKey: hashToBytes(publicKey), signature })),
  }),
  fromSsz(value) {
    const plan = planFromSsz(value.plan);
    const signatures = value.signatures.map(({ publicKey, signature }) => ({ publicKey: hashFromBytes(publicKey), signature }));
    const isAscending = signatures.every(({ publicKey }, index) => publicKey > (signatures[index - 1]?.publicKey ?? ""));
    return plan !== undefined && isAscending ? { plan, signatures } : undefined;
  },
});

/** UP2: what a validator signs with its Ed25519 key. It names no epoch, so a signature counts for as long as its signer is a validator. */
export function planSigningBytes(chainId: ChainId, plan: UpgradePlan): Uint8Array {
  return concatBytes([TAGS.upgradePlan, fromHex(chainId), upgradePlanCodec.encode(plan)]);
}

/** All operations of the transaction that submits a plan. Sorts the signatures, and keeps one for each key. */
export function planOperations({ plan, signatures }: SignedPlan): Operation[] {
  const distinct = [...new Map(signatures.map((each) => [each.publicKey, each])).values()];
  distinct.sort((left, right) => (left.publicKey < right.publicKey ? -1 : 1));
  return encodeLongOperation({
    module: KERNEL_ID,
    operation: SUBMIT_PLAN,
    payload: signedPlanCodec.encode({ plan, signatures: distinct }),
  });
}
