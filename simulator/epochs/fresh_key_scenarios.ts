/** Scenarios in which so many former holders know the sealing key that the next set makes a fresh one (E44), and the switch to that rule (E41). */

import { hashTransaction } from "../../crypto/hashes.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { demand, nodeOf, rotate, type Script, scripted, signsIn } from "./slashing.ts";
import { onFinal } from "./staging.ts";

const keyIdAt = (stage: Stage): string | undefined => nodeOf(stage, 0).keygen?.live?.key.keyId;

/** Each sealed transaction that node 0 accepted under the first key is either executed or returned, never both. */
function expectOutcomes(stage: Stage): void {
  const firstKeyId = keyIdAt(stage);
  const [taken, executed, returned] = [new Set<string>(), new Set<string>(), new Set<string>()];
  let [orderedCount, openedCount] = [0, 0];
  stage.hooks.intercept = (node, effect) => {
    // A node gossips what it has accepted from a client.
    const isTaken = node === 0 && effect.type === "gossipTransactions" && keyIdAt(stage) === firstKeyId;
    for (const bytes of isTaken ? effect.transactions : []) if (bytes[0] === TRANSACTION_KINDS.sealed) taken.add(hashTransaction(bytes));
    return false;
  };
  stage.onEvent((event) => {
    if (!("validator" in event) || event.validator !== 0) return;
    if (event.type === "dropped" && event.refusal.code === "sealingKeyReplaced") returned.add(event.hash);
    for (const { header, receipts } of event.type === "finalized" ? event.blocks : []) {
      const opened = receipts.slice(0, header.sealedCount).filter(({ code }) => code === 0);
      for (const { hash } of opened) executed.add(hash);
      orderedCount += header.sealedCount;
      openedCount += opened.length;
    }
  });
  stage.expect("every sealed transaction that was ordered is opened and executed.", () => orderedCount > 0 && openedCount === orderedCount);
  stage.expect("some sealed transactions wait for the old key.", () => [...taken].some((hash) => returned.has(hash)));
  stage.expect("a sealed transaction is executed or gets sealingKeyReplaced.", () =>
    [...taken].every((hash) => executed.has(hash) !== returned.has(hash)),
  );
}

const replaceThree: Script = function* (stage, seen) {
  yield () => keyIdAt(stage) !== undefined;
  expectOutcomes(stage);
  const keyIds = [keyIdAt(stage)];
  for (const member of [1, 2, 3]) {
    rotate(stage, { member, node: member + 3 });
    yield signsIn(seen, 0, member);
    keyIds.push(keyIdAt(stage));
  }
  const generations = keyIds.map((keyId) => keyIds.indexOf(keyId));
  demand(stage, "the second replacement brings a fresh key, and the others do not.", generations.join() === "0,0,2,2");
};

/** Node 4 is dealt a key share and never confirms it. Together with node 2's, two shares of that sharing are outside the set. */
const takeShareAndGo: Script = function* (stage, seen) {
  yield () => keyIdAt(stage) !== undefined;
  rotate(stage, { member: 1, node: 4 });
  yield () => nodeOf(stage, 0).keygen?.status.handover?.phase === "answering";
  yield () => nodeOf(stage, 0).keygen?.status.handover === undefined;
  rotate(stage, { member: 2, node: 5 });
  yield signsIn(seen, 5, 1);
};

const SWITCH_HEIGHT = 100;

const switchLate: Script = function* (stage, seen) {
  onFinal(stage, (node, { height }) => {
    if (node < 3 || height !== SWITCH_HEIGHT - 4 + node) return;
    stage.after(1, () => stage.crash(node, "kept"));
    stage.after(20, () => stage.start(node));
  });
  yield () => keyIdAt(stage) !== undefined;
  const firstKeyId = keyIdAt(stage);
  for (const member of [1, 2]) {
    rotate(stage, { member, node: member + 3 });
    yield signsIn(seen, 0, member);
  }
  const isKept = keyIdAt(stage) === firstKeyId && nodeOf(stage, 0).status.finalHeight < SWITCH_HEIGHT;
  demand(stage, "under epoch rules 1 the key stays.", isKept);
  yield () => stage.epochOf(0) === 3;
  const [before, after] = seen.sets.slice(2).map(({ validators }) => validators.map(({ ed25519PublicKey }) => ed25519PublicKey).join());
  demand(stage, "the same validators make the fresh key.", before === after);
};

const QUICK = { seats: 4, transferMs: 200, withinMs: 20_000 } as const;

export const FRESH_KEY_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "former-holders",
    about: "Three of four validators are replaced and keep their shares, which open nothing that is sealed afterwards.",
    ...QUICK,
    nodes: 7,
    epochs: 3,
    parameters: { epochMsMin: 1 },
    sealing: { everyMs: 100, isKeyReplaced: true },
    play: scripted(replaceThree),
  },
  {
    name: "holder-of-a-failed-handover",
    about: "A candidate takes its share and never confirms it; it counts as a former holder when the next validator is replaced.",
    ...QUICK,
    nodes: 6,
    epochs: 1,
    parameters: { epochMsMin: 1, answerMs: 500, absentMs: 60_000 },
    sealing: {
      everyMs: 400,
      isKeyReplaced: true,
      cheatOf: (node, { suite }) => (node === 4 ? { suite, isSilent: (phase) => phase === "answering" } : undefined),
    },
    play: scripted(takeShareAndGo),
  },
  {
    name: "switch-to-epoch-rules-2",
    about:
      "A chain replaces two validators under epoch rules 1, switches while nodes restart from snapshots, and makes a fresh key unasked.",
    ...QUICK,
    nodes: 6,
    epochs: 3,
    snapshotBlocks: 1,
    parameters: { epochMsMin: 1, epochRules2FromHeight: SWITCH_HEIGHT },
    sealing: { everyMs: 200, isKeyReplaced: true, isResending: true },
    play: scripted(switchLate),
  },
];
