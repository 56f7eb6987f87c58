/** Remembers the protocol version that nodes have reported, for a bounded number of recently seen chains. Versions only rise, so the
 *  highest counts. A false report leads to transactions that the chain rejects, never to ones that can be misused. */

import { createBoundedMap } from "../types/collections/bounded_map.ts";
import type { ChainId } from "../types/ids.ts";
import type { ProtocolRules } from "../types/protocol_rules.ts";

const CHAINS_MAX = 64;
const observed = createBoundedMap<ChainId, ProtocolRules>(CHAINS_MAX);

export function noteRules(chainId: ChainId, rules: ProtocolRules): void {
  if (rules > rulesObserved(chainId)) observed.set(chainId, rules);
}

/** Returns 1 if no node has reported a higher version. */
export function rulesObserved(chainId: ChainId): ProtocolRules {
  return observed.get(chainId) ?? 1;
}
