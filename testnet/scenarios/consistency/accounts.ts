/** The accounts of the consistency workload (CF11). */

import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { type Actor, actorOf, type Ed25519Keys, type GenesisHooks } from "../../../chaos/workload/genesis.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import { asciiBytes, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";

/** The account that is opened when the register takes this value. Nobody has its key. */
export const markerOf = (value: number): AccountId => toHex<AccountId>(sha256(asciiBytes(`sealstone/chaos/register/${value}`)));

/** Genesis opens it, so it is the marker of 0 too. */
export const REGISTER = markerOf(0);

/** By client. */
export function actorsOf({ scenario, ed25519 }: { readonly scenario: Scenario; readonly ed25519: Ed25519Keys }): readonly Actor[] {
  const stream = createStream(scenario.seed, "consistency keys");
  return Array.from({ length: scenario.workload.consistency?.clients ?? 0 }, () => actorOf(ed25519, stream.bytes(32)));
}

export const CONSISTENCY_GENESIS: GenesisHooks = {
  genesis: (keys) => keys.scenario.workload.consistency && { spenders: [{ account: REGISTER }, ...actorsOf(keys)] },
};
