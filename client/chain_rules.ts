/** Remembers the protocol version that nodes have reported, for a bounded number of recently seen chains. Versions only rise, so the
 *  highest counts. A false report leads to transactions that the chain rejects, never to ones that can be misused. */

import { createBoundedMap } from "../types/collections/bounded_map.ts";
import type { ChainId } from "../types/ids.ts";
import type { ProtocolRules } from "../types/protocol_rules.ts";

const CHAINS_MAX = 64;
const observed = createBoundedMap<ChainId, ProtocolRules>(CHAINS_MAX);

export function noteRules(chainId: ChainId, rules: ProtocolRules): void {
  if (rules > (observed.get(chainId) ?? 0)) observed.set(chainId, rules);
}

/** Returns 2 if no node has reported a version. A chain of rules 1 refuses what is signed for rules 2, whereas anybody can take a
 *  transaction that is signed for rules 1 out of its bundle. */
export function rulesObserved(chainId: ChainId): ProtocolRules {
  return observed.get(chainId) ?? 2;
}
