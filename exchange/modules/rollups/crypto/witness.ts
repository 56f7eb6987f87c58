/** OR5: the bytes of a tree, or of the part of it that some keys lead through. Nodes stand in pre-order, each with its tag: a branch has its
 *  bit, a leaf its key and value, and a pruned subtree its hash. The empty tree has no bytes. */

import { concatBytes } from "../../../../types/bytes.ts";
import { bitAt, branchOf, hashOfNode, NODE_TAGS, TREE_KEY_BYTES, TREE_VALUE_BYTES, type Tree, type TreeNode } from "./tree.ts";

const LEAF_TAG = Uint8Array.of(NODE_TAGS.leaf);
const PRUNED_TAG = Uint8Array.of(NODE_TAGS.pruned);

/** The witness with which these keys can be read and written. */
export const encodeWitness = (tree: Tree, keys: readonly Uint8Array[]): Uint8Array => encode(tree, keys);

/** The whole tree, for a checkpoint. */
export const encodeTree = (tree: Tree): Uint8Array => encode(tree, undefined);

function encode(tree: Tree, wanted: readonly Uint8Array[] | undefined): Uint8Array {
  const parts: Uint8Array[] = [];
  const visit = (node: TreeNode, keys: readonly Uint8Array[] | undefined): void => {
    if (node.type === "pruned" || keys?.length === 0) parts.push(PRUNED_TAG, hashOfNode(node));
    else if (node.type === "leaf") parts.push(LEAF_TAG, node.bytes);
    else {
      const keysWith = (bit: number) => keys?.filter((key) => bitAt(key, node.bit) === bit);
      parts.push(Uint8Array.of(NODE_TAGS.branch, node.bit));
      visit(node.left, keysWith(0));
      visit(node.right, keysWith(1));
    }
  };
  if (tree !== undefined) visit(tree, wanted);
  return concatBytes(parts);
}

/** Undefined for bytes that are no tree. `isWhole` says that nothing is pruned. Bits must rise along a path, which bounds the depth. */
export function decodeWitness(bytes: Uint8Array): { readonly tree: Tree; readonly isWhole: boolean } | undefined {
  if (bytes.length === 0) return { tree: undefined, isWhole: true };
  let at = 0;
  let isWhole = true;
  const take = (length: number): Uint8Array => {
    at += length;
    return new Uint8Array(bytes.subarray(at - length, at));
  };
  const read = (bitMin: number): TreeNode | undefined => {
    const tag = bytes[at++];
    if (tag === NODE_TAGS.leaf) return { type: "leaf", bytes: take(TREE_KEY_BYTES + TREE_VALUE_BYTES), hash: undefined };
    if (tag === NODE_TAGS.pruned) {
      isWhole = false;
      return { type: "pruned", hash: take(32) };
    }
    const bit = bytes[at++];
    if (tag !== NODE_TAGS.branch || bit === undefined || bit < bitMin) return undefined;
    const left = read(bit + 1);
    const right = left && read(bit + 1);
    return left && right && branchOf(bit, left, right);
  };
  const tree = read(0);
  return tree !== undefined && at === bytes.length ? { tree, isWhole } : undefined;
}
