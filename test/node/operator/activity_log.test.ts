/** What the log shows of the network's events, and how often. */

import t from "tap";
import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import { createActivityLog } from "../../../node/operator/activity_log.ts";
import { standingOf } from "../../../node/operator/activity_state.ts";
import type { Logger } from "../../../node/operator/logger.ts";
import type { SlashRecord } from "../../../types/members/member_table.ts";
import { ANY_STORE, type Member } from "../../../types/members/members.ts";
import { members } from "../../conformance/epoch_samples.ts";

function fixture(standing: () => readonly string[] = () => [], slashRecords: readonly SlashRecord[] = []) {
  const shown: [level: string, text: string][] = [];
  const level = (name: string) => (fields: unknown, text?: string) => shown.push([name, text ?? String(fields)]);
  const log = { error: level("error"), warn: level("warn"), info: level("info"), debug: level("debug") } as unknown as Logger;
  const clock = { ms: 0, blockTimeAheadMs: 0 };
  const links: { why?: string | undefined; whySilent?: string | undefined } = {};
  const state = { height: 0, view: 1, peers: 0, isCatchingUp: false, whyNotFinal: null, hasStoppedSigning: false };
  const activity = createActivityLog({
    log,
    intervalMs: 1_000_000,
    elapsedMs: () => clock.ms,
    state: () => ({
      ...state,
      whyNotLinked: links.why,
      whySilent: links.whySilent,
      blockTimeAheadMs: clock.blockTimeAheadMs,
      p50Ms: undefined,
      p99Ms: undefined,
    }),
    standing,
    slashRecords: () => slashRecords,
  });
  const refuse = (refusal) => activity.onNetworkEvent({ code: "peerRefused", detail: `refused: ${refusal}`, peer: undefined, refusal });
  return { activity, shown, clock, links, refuse };
}

t.test("createActivityLog: a refusal is a warning with a hint, once a minute for each reason", async (t) => {
  const { activity, shown, clock, refuse } = fixture();
  t.teardown(activity.stop);
  const wrong = "refused: wrongChain";
  const busy = "refused: full";
  refuse("wrongChain");
  refuse("wrongChain");
  refuse("full");
  clock.ms = 59_999;
  refuse("wrongChain");
  clock.ms = 60_000;
  refuse("wrongChain");
  const warning = ["warn", `${wrong}: its genesis is not ours; compare the chain ids that --check prints`];
  t.same(shown, [warning, ["debug", wrong], ["warn", busy], ["debug", wrong], warning]);
});

t.test("E2: createActivityLog: missing links are a warning from the second summary in a row on, once a minute", async (t) => {
  const intervals = t.capture(globalThis, "setInterval");
  const { shown, clock, links } = fixture();
  const summarize = intervals.calls[0]?.args[0] as () => void;
  const warned = [undefined, "a", undefined, "b", "c", "d", "e", "f", "g", "h", "i"].flatMap((why) => {
    links.why = why;
    clock.ms += 10_000;
    summarize();
    return shown.splice(0).filter(([level]) => level === "warn");
  });
  t.strictSame(warned, [
    ["warn", "c"],
    ["warn", "i"],
  ]);
});

t.test("Z20: createActivityLog: a silent validator warns from the second summary in a row on", async (t) => {
  const intervals = t.capture(globalThis, "setInterval");
  const { shown, links } = fixture();
  const summarize = intervals.calls[0]?.args[0] as () => void;
  for (const why of ["a", undefined, "b", "c", "d"]) {
    links.whySilent = why;
    summarize();
  }
  t.strictSame(
    shown.filter(([level]) => level === "warn"),
    [["warn", "this validator's votes reach no quorum: c"]],
  );
});

t.test("R14: createActivityLog: block time over 2 s ahead of the clock is a warning, once a minute while it lasts", async (t) => {
  const intervals = t.capture(globalThis, "setInterval");
  const { shown, clock } = fixture();
  const summarize = intervals.calls[0]?.args[0] as () => void;
  for (const aheadMs of [0, 2_000, 600_000, 570_000, 540_000, 0, 0]) {
    clock.blockTimeAheadMs = aheadMs;
    clock.ms += 30_000;
    summarize();
  }
  const warned = shown.filter(([level]) => level === "warn").map(([, text]) => text.split(";")[0]);
  t.strictSame(warned, ["block time is 10 min ahead of this node's clock", "block time is 9 min ahead of this node's clock"]);
});

t.test("createActivityLog: something old that cannot be read for a peer, an error with the reason, once a minute", async (t) => {
  const { activity, shown, clock } = fixture();
  t.teardown(activity.stop);
  for (const ms of [0, 59_999, 60_000]) {
    clock.ms = ms;
    activity.onUnreadable(new Error(`damaged at ${ms}`));
  }
  t.same(shown, [
    ["error", "cannot serve a peer"],
    ["error", "cannot serve a peer"],
  ]);
});

t.test(
  "createActivityLog: failed dials and dropped frames stay at debug, a ban, a peer out of reach and a failed listener are warnings",
  async (t) => {
    const { activity, shown } = fixture();
    t.teardown(activity.stop);
    for (const code of ["dialFailed", "frameDropped", "peerBanned", "peerUnreachable", "listenFailed", "peerUp"] as const) {
      activity.onNetworkEvent({ code, detail: code, peer: undefined });
    }
    t.same(
      shown.map(([level]) => level),
      ["debug", "debug", "warn", "warn", "warn", "info"],
    );
  },
);

t.test("E17: standingOf: a handover long after the key became live, the next set and a strange key are each said once", async (t) => {
  const { keys } = members[0] as Member;
  const status: { phase: string; missing: number[]; handover?: object | undefined } = { phase: "live", missing: [] };
  const sets: { state: object; next?: object | undefined } = { state: { set: { epoch: 0, validators: [keys] } } };
  const table = { all: [{ keys }] };
  const epochs = { machine: sets, own: { ...keys, store: ANY_STORE } };
  const machine = { keygen: { status }, epochs, application: { query: () => table } };
  const { activity, shown } = fixture(() => standingOf(machine as unknown as Parameters<typeof standingOf>[0]));
  t.teardown(activity.stop);
  function update(): readonly string[] {
    activity.onFinalized([]);
    activity.onFinalized([]);
    return shown.splice(0).map(([, text]) => text);
  }
  t.same(update(), ["the sealing key is live", "epoch 0 has 1 validators, and this node is v0"]);
  const next = { set: { epoch: 1, validators: [{ ...keys, ed25519PublicKey: "other" }] } };
  [status.handover, sets.next] = [{ phase: "live", missing: [] }, next];
  t.match(update(), [/being handed to the next validators/, /about to change: epoch 1 has 1 validators, and this node is not one/]);
  [status.handover, sets.next, sets.state] = [undefined, undefined, next];
  t.same(update(), ["the sealing key is live", "epoch 1 has 1 validators, and this node is not one"]);
  table.all = [{ keys: { ...keys, blsPublicKey: new Uint8Array(48) } }];
  t.match(update(), [/named a BLS key that the key file lacks.*rotate/]);
});

t.test("E22: createActivityLog: a slashing is a warning when its block is executed, and not after a start that finds it", async (t) => {
  const offence = { member: "ab".repeat(32), ed25519PublicKey: "cd".repeat(32), epoch: 2, view: 40 };
  const slashRecords = [7, 11, 12].map((height) => ({ ...offence, height, fine: height === 11 ? 50n : 0n }) as SlashRecord);
  const { activity, shown } = fixture(undefined, slashRecords);
  t.teardown(activity.stop);
  function saidAt(...heights: readonly number[]): typeof shown {
    activity.onFinalized(heights.map((height) => ({ header: { height, transactionCount: 1 } }) as FinalizedBlock));
    return shown.splice(0);
  }
  t.same(saidAt(8, 9), []);
  const message =
    "member abababab (key cdcdcdcd) is slashed for contradicting signatures in view 40 of epoch 2, and is fined 50. " +
    'It is removed as soon as the set can do without it; after "jailMs" its owner may apply again with new keys';
  t.same(saidAt(10, 11), [["warn", message]]);
  t.same(saidAt(12, 13), [["warn", message.replace("is fined 50", "pays no fine")]]);
  t.same(saidAt(14), []);
});
