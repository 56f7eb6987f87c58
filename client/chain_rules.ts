/** Which protocol rules a chain has, as far as nodes have told this program. Rules only go up, so the newest that was heard counts. Bounded: the chains
 *  heard of last. A node that lies makes transactions that the chain refuses, never ones that can be misused. */

import { createBoundedMap } from "../types/collections/bounded_map.ts";
import type { ChainId } from "../types/ids.ts";
import type { ProtocolRules } from "../types/protocol_rules.ts";

const CHAINS_MAX = 64;
const observed = createBoundedMap<ChainId, ProtocolRules>(CHAINS_MAX);

export function noteRules(chainId: ChainId, rules: ProtocolRules): void {
  if (rules > rulesObserved(chainId)) observed.set(chainId, rules);
}

/** 1 when nobody has told more. */
export function rulesObserved(chainId: ChainId): ProtocolRules {
  return observed.get(chainId) ?? 1;
}
