/** Scenarios in which a running chain enables membership at an agreed height (E38). */

import { bodyRootOf, hashTransaction } from "../../crypto/hashes.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { onFinal, proposeInstead, replaceFirst } from "./staging.ts";

export const SWITCH_HEIGHT = 40;
export const BYZANTINE = 3;

/** A node that does not know of the switch could not read such a block. */
export function askTooEarly(stage: Stage, code: string, request = stage.requestOf(1, { type: "leave" })): void {
  const { cluster, after, expect } = stage;
  const transactionHashes = [hashTransaction(request)];
  const bodyRoot = bodyRootOf(transactionHashes);
  let [isProposed, isFinal, isRefused] = [false, false, false];
  after(50, () => cluster.nodes[0]?.submit(request, 0));
  proposeInstead(stage, (node, built) => {
    if (node !== BYZANTINE || isProposed) return undefined;
    isProposed = built.header.height < SWITCH_HEIGHT;
    for (const to of [0, 1, 2]) after(5, () => cluster.transmit(node, to, { type: "transactions", transactions: [request] }));
    return { ...built, transactionHashes, header: { ...built.header, bodyRoot, transactionCount: 1, bodyBytes: request.length } };
  });
  stage.onEvent((event) => {
    isRefused ||= event.type === "answered" && event.refusal?.code === code;
    isFinal ||= event.type === "finalized" && event.blocks.some(({ header }) => header.bodyRoot === bodyRoot);
  });
  expect("Before the switch, the transaction is refused, and so is a block with it.", () => isRefused && isProposed && !isFinal);
}

export function replaceAfterSwitch(stage: Stage): void {
  onFinal(stage, (node, { height }) => {
    if (node === 0 && height === SWITCH_HEIGHT + 1) replaceFirst(stage);
  });
}

export const SWITCH_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "upgrade",
    about:
      "A chain gets members and replaces one; nodes restart from snapshots on both sides of the switch, and a leader cannot wait for it.",
    seats: 4,
    nodes: 5,
    epochs: 1,
    membersFromHeight: SWITCH_HEIGHT,
    snapshotBlocks: 1,
    liars: [BYZANTINE],
    play(stage) {
      askTooEarly(stage, "membersNotYet");
      replaceAfterSwitch(stage);
      onFinal(stage, (node, { height }) => {
        if (node === 0 || height !== SWITCH_HEIGHT - 3 + node) return;
        stage.after(1, () => stage.crash(node, "kept"));
        stage.after(50, () => stage.start(node));
      });
    },
  },
  {
    name: "joins-after-upgrade",
    about: "A node that knows only the genesis of a chain without members begins with a snapshot of its second set.",
    seats: 4,
    nodes: 6,
    epochs: 1,
    membersFromHeight: SWITCH_HEIGHT,
    snapshotBlocks: 16,
    joiningLead: 32,
    stateSyncNodes: [5],
    play(stage) {
      replaceAfterSwitch(stage);
      stage.after(1, () => stage.crash(5));
      stage.after(4_000, () => stage.start(5));
    },
  },
];
