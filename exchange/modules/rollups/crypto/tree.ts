/** OR5: a rollup's state, as a binary Patricia tree from keys of 32 bytes to values of 64. Nodes never change, so a tree is its root node,
 *  and keeping an old one costs only what has changed since. Hashes are computed when they are first asked for. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { toHex } from "../../../../types/bytes.ts";

export const TREE_KEY_BYTES = 32;
export const TREE_VALUE_BYTES = 64;
/** The first byte of a node, in its hash and in a witness. */
export const NODE_TAGS = { leaf: 0, branch: 1, pruned: 2 } as const;

export interface TreeLeaf {
  readonly type: "leaf";
  /** The key, and the value behind it. */
  readonly bytes: Uint8Array;
  hash: Uint8Array | undefined;
}

/** All keys below it agree before `bit`, and those on the left have 0 there. */
export interface TreeBranch {
  readonly type: "branch";
  readonly bit: number;
  readonly left: TreeNode;
  readonly right: TreeNode;
  hash: Uint8Array | undefined;
}

/** A subtree of which a witness has only the hash. */
export interface PrunedNode {
  readonly type: "pruned";
  readonly hash: Uint8Array;
}

export type TreeNode = TreeLeaf | TreeBranch | PrunedNode;
/** Undefined is the empty tree, whose root is 32 zero bytes. */
export type Tree = TreeNode | undefined;

/** A key leads into a subtree that the witness lacks. */
export class IncompleteWitness extends Error {
  override readonly name = "IncompleteWitness";
}

const ZEROS = new Uint8Array(TREE_VALUE_BYTES);

export const bitAt = (key: Uint8Array, bit: number): number => ((key[bit >> 3] as number) >> (7 - (bit & 7))) & 1;

/** A key that was never written reads as zeros. Do not change the result. */
export function readTree(tree: Tree, key: Uint8Array): Uint8Array {
  if (tree === undefined) return ZEROS;
  const { bytes } = leafNear(tree, key);
  return firstDifference(bytes, key) === undefined ? bytes.subarray(TREE_KEY_BYTES) : ZEROS;
}

/** Whether the key has a leaf, even one of zeros. */
export const hasLeaf = (tree: Tree, key: Uint8Array): boolean =>
  tree !== undefined && firstDifference(leafNear(tree, key).bytes, key) === undefined;

/** The tree in which the key has this value, padded with zeros. A leaf is never removed, since that would need its sibling in the witness. */
export function writeTree(tree: Tree, key: Uint8Array, value: Uint8Array): Tree {
  const bytes = new Uint8Array(TREE_KEY_BYTES + TREE_VALUE_BYTES);
  bytes.set(key);
  bytes.set(value, TREE_KEY_BYTES);
  const leaf: TreeLeaf = { type: "leaf", bytes, hash: undefined };
  return tree === undefined ? leaf : insert(tree, leaf, firstDifference(leafNear(tree, key).bytes, key));
}

export const rootOfTree = (tree: Tree): string => toHex(tree === undefined ? ZEROS.subarray(0, 32) : hashOfNode(tree));

const leafMessage = new Uint8Array(1 + TREE_KEY_BYTES + TREE_VALUE_BYTES).fill(NODE_TAGS.leaf);
const branchMessage = new Uint8Array(2 + 64).fill(NODE_TAGS.branch);

export function hashOfNode(node: TreeNode): Uint8Array {
  if (node.type === "pruned") return node.hash;
  if (node.hash !== undefined) return node.hash;
  if (node.type === "leaf") {
    leafMessage.set(node.bytes, 1);
    node.hash = sha256(leafMessage);
    return node.hash;
  }
  const left = hashOfNode(node.left);
  const right = hashOfNode(node.right);
  branchMessage[1] = node.bit;
  branchMessage.set(left, 2);
  branchMessage.set(right, 34);
  node.hash = sha256(branchMessage);
  return node.hash;
}

export const branchOf = (bit: number, left: TreeNode, right: TreeNode): TreeBranch => ({
  type: "branch",
  bit,
  left,
  right,
  hash: undefined,
});

/** OR34: how many nodes a tree has that an earlier version of it lacks. Keeping both costs that much more memory than the earlier one. */
export function newNodesOf({ earlier, later }: Readonly<Record<"earlier" | "later", Tree>>): number {
  if (later === undefined || later === earlier) return 0;
  if (later.type !== "branch") return 1;
  // Below a new branch, the earlier subtree is on one of the two sides.
  const { left, right } = earlier?.type === "branch" && earlier.bit === later.bit ? earlier : { left: earlier, right: earlier };
  return 1 + newNodesOf({ earlier: left, later: later.left }) + newNodesOf({ earlier: right, later: later.right });
}

/** The leaf at which the bits of the key end. If the key is in the tree, it is its own. */
function leafNear(root: TreeNode, key: Uint8Array): TreeLeaf {
  let node = root;
  while (node.type === "branch") node = bitAt(key, node.bit) === 0 ? node.left : node.right;
  if (node.type === "pruned") throw new IncompleteWitness("the witness lacks a key that the step touches");
  return node;
}

function firstDifference(left: Uint8Array, right: Uint8Array): number | undefined {
  for (let at = 0; at < TREE_KEY_BYTES; at++) {
    const difference = (left[at] as number) ^ (right[at] as number);
    if (difference !== 0) return 8 * at + Math.clz32(difference) - 24;
  }
  return undefined;
}

/** `bit` is where the new key leaves the tree's keys, or undefined if it replaces one. */
function insert(node: TreeNode, leaf: TreeLeaf, bit: number | undefined): TreeNode {
  if (node.type === "branch" && (bit === undefined || node.bit < bit)) {
    return bitAt(leaf.bytes, node.bit) === 0
      ? branchOf(node.bit, insert(node.left, leaf, bit), node.right)
      : branchOf(node.bit, node.left, insert(node.right, leaf, bit));
  }
  if (bit === undefined) return leaf;
  return bitAt(leaf.bytes, bit) === 0 ? branchOf(bit, leaf, node) : branchOf(bit, node, leaf);
}
