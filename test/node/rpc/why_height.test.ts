/** Why a height was slow or is missing, told from the messages that a node got. */

import t from "tap";
import type { FinalizedBlock, ReplicaInput } from "../../../engine/replica/interface.ts";
import { createViewLog, type ViewLog } from "../../../node/driver/view_log.ts";
import { explainViews } from "../../../node/rpc/diagnostics/why_height.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { Height, type Moment } from "../../../types/ids.ts";
import { Signers } from "../../../types/votes/validator_set.ts";
import type { VoteKind } from "../../../types/votes/vote.ts";
import { findError } from "./described.ts";
import { appOf, call, HASH, isFailure, judges } from "./fake_core.ts";

judges.push(findError);
t.teardown(() => judges.pop());

const EQUAL = [1, 1, 1, 1].map((weight) => ({ weight }));
const at = (ms: number): Moment => ({ nowMs: ms, wallMs: 1_000_000 + ms }) as Moment;
const proposes = (view: number, proposer: number, height: number) =>
  ({ type: "proposal", proposal: { header: { view, height, proposer, parentView: height - 1 } } }) as unknown as ReplicaInput;
const votes = (view: number, kind: VoteKind, validator: number) =>
  ({ type: "vote", vote: { ballot: { view, kind }, validator } }) as unknown as ReplicaInput;

function log(...events: readonly (readonly [ms: number, input: ReplicaInput])[]): ViewLog {
  const views = createViewLog();
  for (const [ms, input] of events) views.note(input, at(ms));
  return views;
}

const FIRST = [
  [0, proposes(1, 1, 1)],
  [1, votes(1, "vote", 0)],
] as const;

t.test("explainViews: a lost view, then a block that one validator did not vote for", async (t) => {
  const views = log(
    ...FIRST,
    ...[0, 1, 3].map((validator) => [100 + validator, votes(2, "timeout", validator)] as const),
    [110, proposes(3, 3, 2)],
    ...[3, 0, 1].map((validator, index) => [111 + index, votes(3, "vote", validator)] as const),
    ...[3, 0, 1].map((validator, index) => [120 + index, votes(3, "commit", validator)] as const),
  );
  const reported = explainViews(views.viewsOf(Height.of(2)) ?? [], EQUAL);
  t.equal(reported.tookMs, 22);
  t.same(reported.why, [
    "view 2: no proposal came; v0, v1, v3 gave it up after 3 ms",
    "view 3: v3 proposed height 2 after 10 ms, had its votes after 13 ms and was final after 22 ms; no commit vote came from v2",
  ]);
  t.match(reported.views, [
    { view: 2, proposal: null, timeoutsMs: { 0: 0, 1: 1, 3: 3 } },
    { view: 3, votesMs: { 3: 11, 0: 12, 1: 13 } },
  ]);
});

t.test("explainViews: what is not final says whose votes are missing", async (t) => {
  const voted = log(...FIRST, [50, proposes(2, 2, 2)], [51, votes(2, "vote", 2)], [52, votes(2, "vote", 0)]);
  const [message] = explainViews(voted.viewsOf(Height.of(2)) ?? [], EQUAL).why;
  t.equal(message, "view 2: v2 proposed height 2 after 0 ms; no vote came from v1, v3; nobody gave it up");
  const heavy = explainViews(voted.viewsOf(Height.of(2)) ?? [], [{ weight: 5 }, { weight: 1 }, { weight: 5 }, { weight: 1 }]);
  t.match(heavy.why[0], /had its votes after 2 ms; no commit vote came from v0, v1, v2, v3$/, "weights decide");
});

t.test("explainViews: a certificate that comes ready stands for the votes", async (t) => {
  const certificate = { type: "certificate", certificate: { ballot: { view: 2, kind: "commit" } } } as unknown as ReplicaInput;
  const views = log(...FIRST, [50, proposes(2, 2, 2)], [60, certificate], [61, votes(2, "commit", 1)]);
  t.equal(explainViews(views.viewsOf(Height.of(2)) ?? [], EQUAL).tookMs, 10);
});

const commits = (view: number, ms: number) => [1, 2, 3].map((validator) => [ms, votes(view, "commit", validator)] as const);
const execute = (views: ViewLog, ms: number, { view, height }) =>
  views.noteExecuted([{ header: { view, height, parentView: height - 1, sealedCount: 0 } as BlockHeader, receipts: [] }], ms);

t.test("explainViews: a view whose proposal this node missed belongs to its own height, and not to the next", async (t) => {
  const views = log(...FIRST, [1_000, votes(2, "vote", 1)], ...commits(2, 1_005), [2_000, proposes(3, 3, 3)], ...commits(3, 2_010));
  execute(views, 1_050, { view: 2, height: 2 });
  t.hasStrict(explainViews(views.viewsOf(Height.of(2)), EQUAL), {
    tookMs: 5,
    why: ["view 2: this node missed the proposal, and the block was final after 5 ms"],
  });
  const next = explainViews(views.viewsOf(Height.of(3)), EQUAL);
  t.same([next.tookMs, next.views.map(({ view }) => view)], [10, [3]]);
});

t.test("explainViews: an executed block is final, whatever votes and other proposals this node saw", async (t) => {
  const views = log(...FIRST, [100, proposes(2, 2, 2)], [200, proposes(3, 3, 2)]);
  execute(views, 600, { view: 2, height: 2 });
  views.note(proposes(4, 0, 2), at(700));
  t.hasStrict(explainViews(views.viewsOf(Height.of(2)), EQUAL), {
    tookMs: 500,
    why: [
      "view 2: v2 proposed height 2 after 0 ms; no vote came from v0, v1, v2, v3; nobody gave it up; this node executed its block after 500 ms",
    ],
  });
  execute(views, 800, { view: 9, height: 3 });
  t.equal(views.viewsOf(Height.of(3)), undefined, "no message of its view came");
});

t.test("explainViews: times count from the first message, also if that was of a later view", async (t) => {
  const views = log(...FIRST, [100, proposes(3, 3, 2)], ...commits(3, 110), [117, votes(2, "timeout", 0)]);
  t.hasStrict(explainViews(views.viewsOf(Height.of(2)), EQUAL), { tookMs: 10, startTimeMs: 1_000_100 });
});

t.test("GET /v1/views: the first height that is not final has the lost views, though nobody has proposed it", async (t) => {
  const views = log(...FIRST, [100, votes(2, "timeout", 0)], [300, votes(3, "timeout", 0)], [301, votes(3, "timeout", 2)]);
  const app = appOf({ views, viewsOf: views.viewsOf });
  for (const path of ["/v1/views", "/v1/views?height=2"]) {
    const { status, body } = await call(app, path);
    t.strictSame(
      [status, body.height, body.tookMs, body.why],
      [200, 2, null, ["view 2: no proposal came; v0 gave it up", "view 3: no proposal came; v0, v2 gave it up"]],
    );
  }
  const later = await call(app, "/v1/views?height=3");
  isFailure(t, later, { status: 404, code: "notFound" });
  t.equal(later.body.error.advice, "ask about height 2, the first that is not final here");
});

t.test("GET /v1/views: late messages about the final block make no height final, and none open", async (t) => {
  for (const kind of ["vote", "commit"]) {
    const restarted = log([5, { type: "certificate", certificate: { ballot: { view: 1, kind } } } as unknown as ReplicaInput]);
    const app = appOf({ views: restarted, viewsOf: restarted.viewsOf });
    async function viewsOfNext() {
      const { tookMs, views } = (await call(app, "/v1/views?height=2")).body;
      return { tookMs, views: views.map(({ view }) => view) };
    }
    t.strictSame(await viewsOfNext(), { tookMs: null, views: [] });
    restarted.note(proposes(2, 2, 2), at(10));
    t.strictSame(await viewsOfNext(), { tookMs: null, views: [2] });
  }
  const synced = log();
  execute(synced, 0, { view: 1, height: 1 });
  synced.note(votes(1, "vote", 2), at(5));
  // In the second log the block has become final through a later one, and waits for its execution.
  for (const views of [synced, log(...FIRST)]) {
    const answer = await call(appOf({ views, viewsOf: views.viewsOf }), "/v1/views?height=1");
    isFailure(t, answer, { status: 404, code: "notFound", message: /did not see height 1 become final/ });
  }
});

t.test("createViewLog: bounded, whatever views votes name", async (t) => {
  const views = log(...FIRST, [2, votes(1_000_000, "vote", 2)]);
  t.equal(views.latest?.view, 1);
  for (let view = 2; view < 5_000; view++) views.note(proposes(view, 0, view), at(view));
  t.equal(views.viewsOf(Height.of(1)), undefined, "forgotten");
  t.equal(views.viewsOf(Height.of(4_999))?.length, 1);
  t.equal(views.viewsOf(Height.of(5_000)), undefined, "not there yet");
});

t.test("createViewLog: after an outage of many views, it records again once a block is executed", async (t) => {
  const views = log(...FIRST);
  const header = { view: 500, sealedCount: 0 } as FinalizedBlock["header"];
  views.noteExecuted([{ header, receipts: [] }], 10);
  views.note(proposes(501, 0, 400), at(11));
  t.equal(views.latest?.view, 501);
});

t.test("GET /v1/views/latest: views from one on, with what became of their blocks", async (t) => {
  const views = log(
    ...FIRST,
    [100, votes(2, "timeout", 3)],
    [110, proposes(3, 3, 2)],
    ...[3, 0, 1].map((validator, index) => [120 + index, votes(3, "commit", validator)] as const),
  );
  const header = { view: 3, sealedCount: 1 } as BlockHeader;
  views.noteExecuted([{ header, receipts: [{ hash: HASH, code: 0, operationCodes: [] }] }], 130);
  const { status, body } = await call(appOf({ views }), "/v1/views/latest?from=2");
  t.equal(status, 200);
  t.match(body, {
    weights: [1, 1, 1, 1],
    quietMs: Number,
    views: [
      { view: 2, startTimeMs: 1_000_100, proposal: null, timeoutsMs: { 3: 0 }, executed: null, why: /no proposal came/ },
      { view: 3, startTimeMs: 1_000_110, finalMs: 12, executed: { atMs: 20, transactionCount: 1, sealedCount: 1, isBuilt: false } },
    ],
  });
  t.same(
    views.latestFrom(0, 2).map(({ view }) => view),
    [2, 3],
    "the latest ones",
  );
  isFailure(t, await call(appOf(), "/v1/views/latest?count=0"), { status: 400, code: "badRequest" });
});

t.test("GET /v1/views: a height that nobody remembers, and one that is none", async (t) => {
  isFailure(t, await call(appOf(), "/v1/views?height=7"), {
    status: 404,
    code: "notFound",
    message: /has not seen a proposal of height 7/,
  });
  isFailure(t, await call(appOf(), "/v1/views?height=x"), { status: 400, code: "badRequest" });
});

/** The validators sign one after the other, a millisecond apart. */
const signs = (fromMs: number, kind: VoteKind, validators: readonly number[], blockHash = "A") =>
  validators.map((validator, index) => [fromMs + index, { type: "vote", vote: { ballot: { view: 1, kind, blockHash }, validator } }]);
const explained = (count: number, ...events) =>
  explainViews(log([0, proposes(1, 1, 1)], ...events).viewsOf(Height.of(1)), new Array(count).fill({ weight: 1 }));

t.test("FF3: explainViews: of seven, five fast votes certify a block and six make it final", async (t) => {
  const five = signs(1, "fastVote", [0, 1, 2, 3, 4]);
  t.hasStrict(explained(7, ...five), { tookMs: null, views: [{ certifiedMs: 5, votesMs: { 4: 5 } }] });
  t.hasStrict(explained(7, ...five, ...signs(9, "fastVote", [5])), {
    tookMs: 9,
    why: ["view 1: v1 proposed height 1 after 0 ms, had its votes after 5 ms and was final by fast votes after 9 ms; no vote came from v6"],
  });
  const ballot = { view: 1, kind: "fastVote" };
  const forwarded = (...signers: number[]) => ({ type: "certificate", certificate: { ballot, signers: Signers.of(signers) } });
  t.hasStrict(explained(7, [3, forwarded(0, 1, 2, 3, 4)], [7, forwarded(0, 1, 2, 3, 4, 6)]).views, [{ certifiedMs: 3, fastFinalMs: 7 }]);
});

t.test("FF8: explainViews: fast votes for two blocks are no certificate, and a KC makes nothing final", async (t) => {
  const split = [...signs(1, "fastVote", [0, 1]), ...signs(3, "fastVote", [2, 3], "B")];
  t.match(explained(4, ...split, ...signs(50, "keep", [0])).why, [/the votes were split; v0 gave it up; keeps came from v0$/]);
  const kept = explained(4, ...split, ...signs(50, "keep", [0, 1, 2]));
  t.match(kept.why, [/a quorum kept its block for the next leader after 52 ms$/]);
  t.hasStrict(kept, { tookMs: null, views: [{ certifiedMs: null, keptMs: 52, keepsMs: { 0: 50 } }] });
});
