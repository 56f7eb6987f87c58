/** Scenarios in which the sealing key is reshared to the next validator set (E3, E17 to E19). */

import { changeOf } from "../../chaos/workload/key_change.ts";
import type { KeygenStatus } from "../../engine/sealing/keygen/interface.ts";
import { bytesEqual } from "../../types/bytes.ts";
import type { Passing } from "../cluster/hooks.ts";
import type { EpochScenario, ScenarioSealing, Stage } from "./scenario.ts";
import { replaceFirst } from "./staging.ts";

const handoverAt = ({ cluster }: Stage, node: number): KeygenStatus | undefined => cluster.nodes[node]?.keygen?.status.handover;

/** Calls `act` once, when node 1 first sees a handover in this phase. */
function atPhase(stage: Stage, phase: KeygenStatus["phase"], act: () => void): void {
  let isSeen = false;
  stage.expect(`A handover gets to the phase ${phase}.`, () => isSeen);
  stage.onEvent((event) => {
    if (isSeen || event.type !== "finalized" || handoverAt(stage, 1)?.phase !== phase) return;
    isSeen = true;
    stage.after(0, act);
  });
}

const isHelp = ({ message: { type } }: Passing): boolean => type === "shares" || type === "seeds" || type === "proofs";

const VICTIM = 3;

/** Node 0 deals an invalid share to the victim, which has index 2 in the next set and does not respond. Node 2 deals last, so the bad
 *  deal is among the first. */
function cheatingTheSilent(reveal: "truth" | "lie"): NonNullable<ScenarioSealing["cheatOf"]> {
  return (node, { suite, isFirst }) => {
    if (node === VICTIM) return { suite, isSilent: (phase) => !isFirst() && phase === "answering" };
    let asked = 0;
    if (node === 2) return { suite, isSilent: (phase) => !isFirst() && phase === "dealing" && asked++ < 3 };
    if (node !== 0) return undefined;
    const spoiled = (recipients: readonly Uint8Array[]) => (isFirst() ? recipients : recipients.with(2, recipients[0] as Uint8Array));
    return {
      suite: {
        ...suite,
        deal: (given) => suite.deal({ ...given, recipients: spoiled(given.recipients) }),
        dealtShareOf: (given) => suite.dealtShareOf(reveal === "lie" ? given : { ...given, recipients: spoiled(given.recipients) }),
      },
      isSilent: () => false,
    };
  };
}

function growAndShrink(stage: Stage): void {
  stage.after(300, () => stage.join(6));
  atPhase(stage, "live", () => [0, 3].forEach(stage.leave));
}

const ONE_FOR_ONE = { seats: 4, nodes: 5, epochs: 1, withinMs: 20_000 } as const;

export const SEALED_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "sealed-survive",
    about: "Sealed transactions that wait while a member is replaced are opened by the next set, and no view is lost.",
    ...ONE_FOR_ONE,
    sealing: {},
    play(stage) {
      replaceFirst(stage);
      let [waiting, lostViews] = [0, 0];
      stage.onEvent((event) => {
        if (event.type === "enteredView" && event.by === "TC") lostViews++;
        if (event.type === "saved" && event.durable.boundaries !== undefined)
          waiting += stage.cluster.nodes[1]?.replica?.status.sealing?.waiting ?? 0;
      });
      stage.expect("Sealed transactions wait at the boundary.", () => waiting > 0);
      stage.expect("No view is lost.", () => lostViews === 0);
    },
  },
  {
    name: "sealed-grow-and-shrink",
    about: "Six validators become seven and then five, so shares and lists have other thresholds in each epoch.",
    seats: 6,
    nodes: 7,
    epochs: 2,
    sealing: { isKeyReplaced: true },
    play: growAndShrink,
  },
  {
    name: "sealed-grow-and-shrink-rules-1",
    about: "The same under epoch rules 1, where one key is dealt to all three sets.",
    seats: 6,
    nodes: 7,
    epochs: 2,
    parameters: { epochRules2FromHeight: undefined },
    sealing: { everyMs: 200 },
    play: growAndShrink,
  },
  {
    name: "silent-reshare",
    about: "A dealer cheats a member that does not answer, and has to show what it owes; the next set needs that member's share.",
    ...ONE_FOR_ONE,
    sealing: { cheatOf: cheatingTheSilent("truth") },
    play(stage) {
      replaceFirst(stage);
      stage.hooks.filter = (passing) => !isHelp(passing) || passing.from !== 4;
    },
  },
  {
    name: "false-reveal",
    about: "A dealer cheats a member that does not answer, and shows a wrong share when it is asked.",
    ...ONE_FOR_ONE,
    sealing: { cheatOf: cheatingTheSilent("lie") },
    play: replaceFirst,
  },
  {
    name: "shares-withheld",
    about: "(h) The new shares are settled, and for a second all decryption shares of the old set are withheld.",
    ...ONE_FOR_ONE,
    sealing: { everyMs: 8 },
    play(stage) {
      replaceFirst(stage);
      let [isOver, withheld] = [false, 0];
      stage.hooks.filter = (passing) => {
        const isKept = !isOver && isHelp(passing) && handoverAt(stage, passing.from)?.phase === "live";
        if (isKept) withheld++;
        return !isKept;
      };
      atPhase(stage, "live", () =>
        stage.after(1_000, () => {
          isOver = true;
        }),
      );
      stage.expect("Shares are withheld.", () => withheld > 0);
    },
  },
  {
    name: "dead-holder",
    about: "A member is gone for good, and the three others hand the key to its successor.",
    ...ONE_FOR_ONE,
    lost: 1,
    sealing: {},
    play(stage) {
      replaceFirst(stage);
      stage.after(800, () => stage.crash(0));
    },
  },
  {
    name: "too-few-dealers",
    about: "Two holders never deal, so after two tries the next set makes a fresh key.",
    ...ONE_FOR_ONE,
    parameters: { answerMs: 500, absentMs: 300 },
    sealing: {
      isKeyReplaced: true,
      cheatOf: (node, { suite, isFirst }) => (node < 2 ? { suite, isSilent: (phase) => !isFirst() && phase === "dealing" } : undefined),
    },
    play: replaceFirst,
  },
  {
    name: "unusable-sealing-keys",
    about: "One member names an invalid sealing key and one names another's; both are passed over, and a third change goes through.",
    ...ONE_FOR_ONE,
    parameters: { answerMs: 500 },
    sealing: {},
    play(stage) {
      const { fixture } = stage.cluster;
      const wrongKeys = [new Uint8Array(32).fill(255), fixture.suite.publicKeyOf(fixture.sealingSecretKeys[3] as Uint8Array)];
      for (const [node, sealingPublicKey] of wrongKeys.entries()) {
        const change = changeOf(fixture, node, stage.accountOf(node));
        stage.after(100, () => stage.ask(node, { ...change, keys: { ...change.keys, sealingPublicKey } }));
      }
      stage.after(400, () => stage.join(4));
    },
  },
  {
    name: "restarts-while-resharing",
    about: "(k) Snapshots are taken at every height, and in each phase of the handover all nodes restart.",
    ...ONE_FOR_ONE,
    snapshotBlocks: 1,
    sealing: { isResending: true, cheatOf: cheatingTheSilent("truth") },
    play(stage) {
      replaceFirst(stage);
      const nodes = [0, 1, 2, 3, 4];
      for (const phase of ["dealing", "answering", "revealing", "live"] as const) {
        atPhase(stage, phase, () => {
          for (const node of nodes) stage.crash(node, "kept");
          stage.after(20, () => nodes.forEach(stage.start));
        });
      }
    },
  },
  {
    name: "snapshot-while-resharing",
    about: "A newcomer begins with a snapshot that was taken in the middle of a handover, and gets its share in the next one.",
    seats: 4,
    nodes: 6,
    epochs: 2,
    snapshotBlocks: 4,
    joiningLead: 24,
    stateSyncNodes: [5],
    // E44: one holder has left, and the share of another is public.
    sealing: { cheatOf: cheatingTheSilent("truth"), isKeyReplaced: true },
    play(stage) {
      replaceFirst(stage);
      stage.after(20, () => stage.crash(5));
      atPhase(stage, "answering", () => stage.after(150, () => stage.start(5)));
      atPhase(stage, "live", () => stage.join(5));
      let isInTheMiddle = false;
      stage.onEvent((event) => {
        isInTheMiddle ||= event.type === "started" && event.validator === 5 && handoverAt(stage, 5) !== undefined;
      });
      stage.expect("The snapshot holds a handover.", () => isInTheMiddle);
    },
  },
  {
    name: "builder-over-boundary",
    about: "A builder packs requests of members, goes on in the next epoch, and pays the newcomer too.",
    ...ONE_FOR_ONE,
    sealing: { hasBuilder: true },
    play(stage) {
      replaceFirst(stage);
      // A builder learns of a leader in two ways (T6), and either gets the newcomer a built block. So each bid's recipient is checked too.
      const recipients = new Set<number>();
      const earlier = new Set<string>();
      stage.onEvent((event) => {
        if (event.type !== "bidMade") return;
        // The builder may revise its last bid of the old epoch after that epoch has ended.
        const opportunity = `${event.offered.bid.parentHash} ${event.leader}`;
        if (stage.epochOf(event.validator) !== 1) earlier.add(opportunity);
        else if (!earlier.has(opportunity)) recipients.add(event.leader);
      });
      stage.expect(
        "E12: in the next epoch, bids go to its validators and to nobody else.",
        () => [...recipients].sort().join() === "1,2,3,4",
      );
      // The builder tries this request for some blocks before any leader has it.
      const request = stage.requestOf(2, { type: "address", address: "/dns/elsewhere" });
      stage.hooks.filter = ({ from, message }) =>
        from !== 5 || message.type !== "transactions" || !message.transactions.some((bytes) => bytesEqual(bytes, request));
      stage.after(700, () => stage.cluster.nodes[5]?.submit(request, 0));
      stage.after(900, () => stage.cluster.nodes[2]?.submit(request, 0));
    },
  },
];
