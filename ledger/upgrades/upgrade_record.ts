/** UP5: what the state holds about upgrade plans. Its hash is leaf 0 of the module tree. */

import { type Codec, defineCodec, ssz } from "../../types/codec.ts";
import { PLAN_BYTES_MAX, type UpgradePlan, upgradePlanCodec } from "../../types/modules/upgrade_plan.ts";

export interface UpgradeRecord {
  /** Of the last accepted plan; 0 if the only plan stood in genesis. */
  readonly sequence: number;
  readonly pending: UpgradePlan | undefined;
  /** The last plan whose height was reached. */
  readonly last: { readonly plan: UpgradePlan; readonly isApplied: boolean } | undefined;
}

export const NO_UPGRADES: UpgradeRecord = { sequence: 0, pending: undefined, last: undefined };

const NO_PLAN = new Uint8Array(0);
const encodePlan = (plan: UpgradePlan | undefined): Uint8Array => (plan === undefined ? NO_PLAN : upgradePlanCodec.encode(plan));

function decodePlan(bytes: Uint8Array): UpgradePlan | undefined {
  const decoded = upgradePlanCodec.decode(bytes);
  return decoded.ok ? decoded.value : undefined;
}

/** A plan stands in it as `upgradePlanCodec` encodes it, and no plan as no bytes. */
export const upgradeRecordCodec: Codec<UpgradeRecord> = defineCodec({
  name: "UpgradeRecord",
  version: 1,
  type: ssz.container(
    { sequence: ssz.uint32, pending: ssz.byteList(PLAN_BYTES_MAX), last: ssz.byteList(PLAN_BYTES_MAX), isApplied: ssz.uint8 },
    "UpgradeRecord",
  ),
  bytesMax: 2 * PLAN_BYTES_MAX + 16,
  toSsz: ({ sequence, pending, last }: UpgradeRecord) => ({
    sequence,
    pending: encodePlan(pending),
    last: encodePlan(last?.plan),
    isApplied: last?.isApplied === true ? 1 : 0,
  }),
  fromSsz(value) {
    const pending = decodePlan(value.pending);
    const plan = decodePlan(value.last);
    if (pending === undefined && value.pending.length > 0) return undefined;
    if (plan === undefined ? value.last.length + value.isApplied > 0 : value.isApplied > 1) return undefined;
    return { sequence: value.sequence, pending, last: plan && { plan, isApplied: value.isApplied === 1 } };
  },
});
