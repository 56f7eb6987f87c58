/** UP10: what an upgrade plan that names the members does. It activates them on a chain without, and it starts epoch rules 2 on a chain
 *  that has them under epoch rules 1. */

import type { Activation } from "../../../ledger/modules/legacy.ts";
import type { EpochActivation } from "../../../types/application.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { ACTIVE_MAX, ACTIVE_MIN, MEMBERS_SPAN_MS_MAX, type MembersParameters } from "../../../types/members/members.ts";
import { members as api } from "../api.ts";

type MembersActivation = Activation<MembersParameters> | undefined;

export function encodePlanned({ bondMin = 0n, ...parameters }: MembersParameters): Uint8Array {
  const bytes = new Uint8Array(api.parameters.bytes);
  api.parameters.encode({ ...parameters, bondMin }, bytes, 0);
  return bytes;
}

/** Undefined if the bytes are malformed, or a parameter is out of range. */
export function withPlanned(genesis: Genesis, bytes: Uint8Array): Genesis | undefined {
  const decoded = bytes.length === api.parameters.bytes ? api.parameters.decode(bytes, 0) : undefined;
  if (decoded === undefined) return undefined;
  const { bondMin, seatsMax, finePercent, absenceHeights, ...spans } = decoded;
  if (seatsMax < ACTIVE_MIN || seatsMax > ACTIVE_MAX || finePercent > 100 || absenceHeights === 0) return undefined;
  if (Object.values(spans).some((ms) => ms === 0 || ms > MEMBERS_SPAN_MS_MAX)) return undefined;
  return { ...genesis, members: { ...decoded, bondMin: bondMin === 0n ? undefined : bondMin } };
}

export function findPlanError({ members, validators }: Genesis, configured: MembersActivation): string | undefined {
  if (configured === undefined)
    return validators.every(({ weight }) => weight === 1) ? undefined : "members need a genesis whose validators all have the weight 1";
  if (configured.parameters.epochRules2FromHeight !== undefined) return "members is active already";
  const isSame = members !== undefined && bytesEqual(encodePlanned(members), encodePlanned(configured.parameters));
  return isSame ? undefined : "members is active already; a plan that starts epoch rules 2 must repeat its parameters";
}

/** The engine takes a block before the ledger applies a plan in it, so a plan changes the epochs from the next height on. */
export function epochActivationOf(configured: MembersActivation, planned: MembersActivation): EpochActivation | undefined {
  if (planned === undefined) return configured && { ...configured, executedHeightMin: 0 };
  const parameters = { ...planned.parameters, epochRules2FromHeight: planned.fromHeight + 1 };
  if (configured !== undefined) return { fromHeight: configured.fromHeight, executedHeightMin: 0, parameters };
  return { fromHeight: planned.fromHeight + 1, executedHeightMin: planned.fromHeight, parameters };
}
