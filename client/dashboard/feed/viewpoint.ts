/** Chooses the node from which the page reads. Pure. */

/** A node is current if it has the blocks that were final this long ago. */
const LAG_MS_MAX = 2_000;

/** Returns a function that takes the highest final height of each poll, and gives the height that a current node has. `knownHeight` is
 *  what other sources have reported. The result never falls, since a block stays final when its nodes stop responding. */
export function createCurrentHeight(): (height: number, nowMs: number, knownHeight?: number) => number {
  let recent: readonly { readonly height: number; readonly atMs: number }[] = [];
  let heightMin: number | undefined;
  let highest = 0;
  return (height, nowMs, knownHeight = 0) => {
    highest = Math.max(highest, height, knownHeight);
    // Without an earlier poll, as in a tab that has just opened, only the highest nodes are known to be current.
    heightMin = recent.findLast(({ atMs }) => nowMs - atMs >= LAG_MS_MAX)?.height ?? heightMin ?? height;
    recent = [...recent.filter(({ atMs }) => nowMs - atMs < LAG_MS_MAX), { height: highest, atMs: nowMs }];
    return heightMin;
  };
}

export interface Candidate {
  /** Undefined if the node does not respond. */
  readonly finalHeight: number | undefined;
  readonly isCurrent: boolean;
  /** A testnet knows at once that a validator is cut off or Byzantine (TN16). */
  readonly isHealthy: boolean;
}

/** The present node stays unless another is better, so that heights do not fall. */
export function bestNodeOf(nodes: readonly Candidate[], present: number): number {
  const rankOf = (node: Candidate | undefined): number => {
    if (node?.finalHeight === undefined) return -1;
    return node.isCurrent ? Number.MAX_SAFE_INTEGER - Number(!node.isHealthy) : node.finalHeight;
  };
  return nodes.reduce((best, node, index) => (rankOf(node) > rankOf(nodes[best]) ? index : best), present);
}
