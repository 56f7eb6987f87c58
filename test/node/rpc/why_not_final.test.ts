/** The sentence that tells an operator whose move it is, for every state a node can be in. */

import t from "tap";
import type { ReplicaStatus } from "../../../engine/replica/interface.ts";
import { type FinalityView, quorumWeight, whyNotFinal, whyNotFinalAt } from "../../../node/rpc/diagnostics/why_not_final.ts";
import { type BlockHash, Epoch, Height, type StateRoot, TimestampMs, ValidatorIndex, View } from "../../../types/ids.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import type { VoteKind } from "../../../types/votes/vote.ts";

const NOW_MS = 1_700_000_000_000;
const HOUR_MS = 3_600_000;

const replica: ReplicaStatus = {
  epoch: Epoch.ZERO,
  finalHeight: Height.of(16),
  executedHeight: Height.of(16),
  executedHash: "" as BlockHash,
  stateRoot: "" as StateRoot,
  rules: LATEST_RULES,
  view: View.of(17),
  leader: ValidatorIndex.of(1),
  poolTransactions: 1,
  poolBytes: 100,
  votesHeld: 0,
  isCatchingUp: false,
  hasDiverged: false,
  hasStoppedSigning: false,
  stop: undefined,
  resumesAbove: undefined,
  isResuming: false,
  sealing: undefined,
  deltaMs: 50,
  proposalWaitMs: 400,
  leaders: [],
  consecutiveTimeouts: 0,
  heardFrom: [],
  awaitedVotes: undefined,
  awaitedTimeMs: undefined,
  waitingFor: "proposal",
};
const view = (change: Partial<ReplicaStatus>, others: Partial<FinalityView> = {}): FinalityView => ({
  replica: { ...replica, ...change },
  self: 0,
  weights: [1, 1, 1, 1],
  connected: new Set([1, 2, 3]),
  clocks: new Map([1, 2, 3].map((validator) => [validator, 5 * validator])),
  wallMs: NOW_MS,
  ...others,
});
const stopped = (change: Partial<ReplicaStatus>): FinalityView =>
  view({ hasStoppedSigning: true, waitingFor: "stopped", stop: { kind: "commit", view: View.of(7) }, ...change });
const opening = (height: number, isFinal: boolean) => ({
  blockHash: "" as BlockHash,
  height: Height.of(height),
  isReleased: true,
  isFinal,
  positionCount: 3,
  openedCount: 1,
  waitingFor: [ValidatorIndex.of(2)],
});
const unopened = { openings: [opening(14, false), opening(15, true), opening(16, true)] } as unknown as ReplicaStatus["sealing"];
const observed = (kind: VoteKind, ...indices: number[]): ReplicaStatus["awaitedVotes"] => ({
  kind,
  view: View.of(kind === "commit" ? 16 : 17),
  from: indices.map((index) => ValidatorIndex.of(index)),
});

t.test("whyNotFinal: each state of a node, one message that says who has to act", async (t) => {
  const cases: [name: string, state: FinalityView, expected: RegExp | null][] = [
    [
      "lists",
      view({ waitingFor: "lists" }),
      /^view 17: this node leads it and lacks transactions that the validators' inclusion lists name/,
    ],
    [
      "fast votes",
      view({ waitingFor: "votes", awaitedVotes: observed("fastVote", 0, 1) }),
      /weight 2 of the 3 needed voted, not yet v2, v3/,
    ],
    ["keeps", view({ waitingFor: "timeouts", awaitedVotes: observed("keep", 0, 1) }), /signed a keep, not yet v2, v3.* reject the block/],
    ["idle", view({ waitingFor: "idle" }), null],
    ["idle without peers", view({ waitingFor: "idle" }, { connected: new Set() }), null],
    [
      "no quorum",
      view({}, { connected: new Set([1]) }),
      /^2 of 4 validators connected \(weight 2 of 4\); a quorum needs weight 3: waiting for v2, v3$/,
    ],
    [
      "weights count",
      view({}, { weights: [1, 1, 1, 9], connected: new Set([1, 2]) }),
      /^3 of 4 validators connected \(weight 3 of 12\); a quorum needs weight 9: waiting for v3$/,
    ],
    ["observer", view({}, { self: undefined, connected: new Set([1]) }), /^1 of 4 validators connected/],
    ["proposal", view({}), /^view 17: waiting for v1 to propose$/],
    ["own proposal", view({ leader: ValidatorIndex.of(0) }), /waiting for this node to propose/],
    ["lost views", view({ consecutiveTimeouts: 2 }), /v1 to propose, after 2 lost views/],
    ["body", view({ waitingFor: "body" }), /transactions of v1's proposal that have not arrived/],
    ["votes", view({ waitingFor: "votes", awaitedVotes: observed("vote", 0, 2) }), /weight 2 of the 3 needed voted, not yet v1, v3$/],
    [
      "timeouts",
      view({ waitingFor: "timeouts", awaitedVotes: observed("timeout", 0, 2) }),
      /no proposal of leader v1 has reached this node; weight 2 of the 3 needed gave up the view, not yet v1, v3\. If this lasts, those are down/,
    ],
    [
      "commit votes",
      view({ waitingFor: "votes", awaitedVotes: observed("commit", 0, 2) }),
      /^view 17: weight 2 of the 3 needed made the certified block of view 16 final, not yet v1, v3$/,
    ],
    [
      "openings",
      view({ waitingFor: "openings", sealing: unopened }),
      /^final block 15 has 1 of 3 sealed transactions open, and 1 more blocks; waiting for v2$/,
    ],
    ["certificates", view({ waitingFor: "certificates" }), /certificates of skipped views/],
    ["catching up", view({ isCatchingUp: true, waitingFor: "catchUp" }), /^catching up: executed height 16/],
    [
      "diverged",
      view({ hasDiverged: true, waitingFor: "stopped" }),
      /it has stopped signing; compare "members" and "markets" in its configuration/,
    ],
    [
      "key used elsewhere",
      stopped({}),
      /a commit vote of view 7, .*another process uses the key; .*with members.*`sealstone validator rotate`.*start it once with --resume-signing$/,
    ],
    ["old store", stopped({ stop: { kind: "store", view: View.ZERO } }), /^this validator's data directory was emptied or is an old copy/],
    ["resuming, too few heard", stopped({ isResuming: true }), /waits until validators that are a quorum without it have reported/],
    ["resuming", stopped({ isResuming: true, resumesAbove: View.of(9) }), /signs again when the chain is final beyond view 9$/],
    ["starting", view({ waitingFor: "start" }), /^starting: asks the others what they hold of this validator's signatures$/],
  ];
  for (const [name, state, expected] of cases) {
    const message = whyNotFinal(state);
    if (expected === null) t.equal(message, null, name);
    else t.match(message, expected, name);
  }
});

t.test("E30: whyNotFinalAt: says when all peers that are ahead have pruned the next block", async (t) => {
  const why = (...ranges: [number, number][]) =>
    whyNotFinalAt({
      replica: { ...replica, isCatchingUp: true, executedHeight: 44 },
      self: 0,
      validators: [],
      peers: [{}, ...ranges.map(([oldestHeight, finalHeight]) => ({ status: { oldestHeight, finalHeight } }))],
    });
  t.match(why([306, 3_000], [400, 3_000], [1, 44]), /have pruned block 45, and begin with 306 or later.*snapshot.*archive/);
  for (const message of [why([306, 3_000], [45, 50]), why([1, 44]), why()]) t.match(message, /asking peers for final blocks$/);
});

t.test("whyNotFinal: a view has timed out, says whether this node has seen a proposal", async (t) => {
  const awaitedVotes = { kind: "timeout", view: View.of(17), from: [], hasProposal: true } as const;
  t.match(whyNotFinal(view({ waitingFor: "timeouts", awaitedVotes })), /^view 17: v1 proposed, but the view timed out; weight 0/);
  t.match(whyNotFinal(view({ waitingFor: "timeouts" }, { self: 1 })), /^view 17: this node leads it and has not proposed;/);
});

t.test("whyNotFinal: clocks or genesis time off, says whose and by how much", async (t) => {
  const cases: [name: string, state: FinalityView, expected: RegExp][] = [
    [
      "genesis to come",
      view({ waitingFor: "genesisTime", awaitedTimeMs: TimestampMs.of(NOW_MS + 2 * HOUR_MS + 90_000) }),
      /^the chain begins at its genesis time, 2023-11-15T00:14:50.000Z, which is 2 h 1 min ahead of this node's clock; if that is not meant/,
    ],
    [
      "a leader's clock ahead",
      view(
        { waitingFor: "blockTime" },
        {
          clocks: new Map([
            [1, HOUR_MS],
            [2, 10],
            [3, -10],
          ]),
        },
      ),
      /^view 17: v1's clock is 1 h ahead; blocks may differ from a voter's clock by 2 s: set it right/,
    ],
    [
      "our own clock behind",
      view(
        { waitingFor: "votes" },
        {
          clocks: new Map([
            [1, 5_000],
            [2, 5_010],
            [3, 4_990],
          ]),
        },
      ),
      /^view 17: this node's clock is 4 s behind; /,
    ],
    [
      "two clocks off",
      view(
        { waitingFor: "timeouts" },
        {
          clocks: new Map([
            [1, -HOUR_MS],
            [2, 3],
            [3, 90_061_000],
          ]),
        },
      ),
      /^view 17: v1's clock is 1 h behind, v3's clock is 1 d 1 h ahead; /,
    ],
    [
      "a block from the future, clocks unknown",
      view({ waitingFor: "blockTime", awaitedTimeMs: TimestampMs.of(NOW_MS + 61_000) }, { clocks: new Map() }),
      /^view 17: v1's block is dated 1 min 1 s ahead of this node's clock, which votes for at most 2 s: one of the two clocks is off/,
    ],
  ];
  for (const [name, state, expected] of cases) t.match(whyNotFinal(state), expected, name);
});

t.test("quorumWeight: every total up to 300, is the smallest weight that isQuorum accepts", async (t) => {
  const totals = Array.from({ length: 300 }, (_, index) => index + 1);
  const isSmallest = (weight: number, total: number): boolean => isQuorum(weight, total) && !isQuorum(weight - 1, total);
  t.same(
    totals.filter((total) => !isSmallest(quorumWeight(total), total)),
    [],
  );
});

t.test("FF16: whyNotFinal: names who has not rejected a fast block yet, and the runbook", async (t) => {
  const awaitedVotes = { ...observed("keep", 0, 1), rejecters: [0, 2, 3] };
  t.match(whyNotFinal(view({ waitingFor: "timeouts", awaitedVotes })), /rejected by v0, v2, v3, not yet by v1.* "After a halt"/);
});
