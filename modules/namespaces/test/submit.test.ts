/** The outcomes of `submit` against a real validator, behind a node that refuses, withholds or loses transactions. Each case ends by
 *  reading the namespace itself, so an entry that was appended twice shows. */

import { setTimeout as wait } from "node:timers/promises";
import t from "tap";
import { failureResponse } from "../../../node/rpc/http/errors.ts";
import { createPace } from "../../../replicate/pace.ts";
import { createSpacing } from "../../../replicate/spacing.ts";
import { isSubmission, listMachine, runBlock, startChain } from "../../../test/replicate/replicas.ts";
import { until } from "../../../test/support/local_nodes.ts";

t.setTimeout(600_000);

const REFUSAL = { status: 422, code: "nonceConflict", message: "refused", canRetry: false, advice: "Sign again." };

t.test("SM7: the pace follows the machine's recent time for each own entry", async (t) => {
  const pace = createPace(3_000);
  t.equal(pace.backlogMax, Number.POSITIVE_INFINITY);
  pace.begin(9_000);
  pace.noteApplied({ entries: 10, machineMs: 9_100, nowMs: 0 });
  t.equal(pace.backlogMax, 101, "a replay before the frame does not count");
  t.same(
    [1_300, 1_500].map((waitedMs) => pace.isTooLate({ waitedMs, entriesAhead: 99 })),
    [false, true],
  );
  pace.noteApplied({ entries: 10, machineMs: 10_100, nowMs: 2_000 });
  pace.noteApplied({ entries: 10, machineMs: 11_100, nowMs: 4_000 });
  t.same([pace.backlogMax, pace.inFlightMax(4_000)], [11, 11], "it forgets that the machine was fast");
});

t.test("SM7: slow start: what is under way doubles while entries are cheap, and falls after one costly batch or a pause", async (t) => {
  const pace = createPace(3_000);
  const rounds = [1, 2, 3, 4, 5, 6, 7, 8].map((round) => {
    const entries = pace.inFlightMax(round);
    pace.noteApplied({ entries, machineMs: round, nowMs: round });
    return entries;
  });
  t.same(rounds, [4, 8, 16, 32, 64, 128, 256, 512]);
  t.equal(pace.inFlightMax(2_100), 4);
  for (const entries of [10, 30]) pace.noteApplied({ entries, machineMs: 808, nowMs: 900 });
  t.equal(pace.inFlightMax(900), 51, "two frames in one batch, at 20 ms for each entry");
  t.ok(pace.isTooLate({ waitedMs: 1_500, entriesAhead: 50 }));
});

t.test("SM4: a frame waits for the one before it, and briefly for the callers of a shared one, but never for a lone caller", async (t) => {
  const cases = [
    // Calls of the last frame, its round trip, calls since, frames in flight, and the wait.
    [1, 40, 1, 0, 0],
    [8, 40, 7, 0, 20],
    [8, 40, 8, 0, 0],
    [8, 9_000, 1, 0, 50],
    [1, 40, 1, 1, 80],
    [1, 9_000, 1, 3, 1_000],
    [1, 40, 1, 4, Number.POSITIVE_INFINITY],
  ];
  for (const [calls, nowMs, returned, framesInFlight, waitMs] of cases) {
    const spacing = createSpacing();
    spacing.noteApplied({ calls, sentMs: 0, nowMs });
    for (let call = 0; call < returned; call++) spacing.noteCall();
    spacing.noteSent(nowMs);
    t.equal(spacing.waitMs({ framesInFlight, nowMs }), waitMs);
    if (framesInFlight < 4) t.equal(spacing.waitMs({ framesInFlight, nowMs: nowMs + waitMs }), 0);
  }
});

t.test("a validator behind a faulty node", async (t) => {
  const { ids, open, connect, toNode, framesOf } = await startChain(t);

  /** While `isActive`, it refuses each submission and keeps the bytes. `release` hands the first to the validator. */
  function createWithholder() {
    const kept = [];
    const first = Promise.withResolvers();
    const node = {
      isActive: false,
      hasOne: first.promise,
      release: () => toNode(...kept[0]),
      async fetch(url, init) {
        if (!node.isActive || !isSubmission(url, init)) return toNode(url, init);
        kept.push([url, { ...init, signal: undefined }]);
        first.resolve();
        return failureResponse(REFUSAL);
      },
    };
    return node;
  }

  /** Returns the error of a submission that the node has refused and kept. */
  async function leaveInDoubt(t, name, options = {}) {
    const node = createWithholder();
    const replica = open(t, { name, via: { fetch: node.fetch } });
    await replica.barrier();
    node.isActive = true;
    const leaving = new AbortController();
    const failing = replica.submit("x", { ...options, signal: leaving.signal }).catch((error) => error);
    await node.hasOne;
    for (let round = 0; round < 2; round++) await connect(4).barrier();
    leaving.abort();
    const error = await failing;
    node.isActive = false;
    t.match(error, { reason: "outcomeUnknown", ticket: String });
    return { node, replica, error };
  }

  await t.test("SM5: a refusal proves nothing: the node passes the bytes on later, and retries get that result", async (t) => {
    const { node, replica, error } = await leaveInDoubt(t, "late");
    await node.release();
    await framesOf("late");
    // A result is kept for `outcomeOf` only if no call waits when its frame is applied.
    await replica.barrier();
    t.same(await Promise.all([error.retry(), error.retry()]), ["0:x", "0:x"]);
    t.equal(await error.retry(), "0:x");
    t.same(await replica.outcomeOf(error.ticket), { type: "applied", result: "0:x" });
    t.same(await framesOf("late"), [["x"]]);
  });

  await t.test("SM5: a retry signs anew only once the first transaction can no longer run", async (t) => {
    const { node, error } = await leaveInDoubt(t, "lost");
    t.same(await Promise.all([error.retry(), error.retry()]), ["0:x", "0:x"]);
    await node.release();
    t.equal(await error.retry(), "0:x");
    t.same(await framesOf("lost"), [["x"]]);
  });

  await t.test("SM5: the manual's retry appends once", async (t) => {
    const node = createWithholder();
    const replica = open(t, { name: "manual", via: { fetch: node.fetch } });
    await replica.barrier();
    node.isActive = true;
    const leaving = new AbortController();
    const running = runBlock("error.retry()", "result", { replica, data: "x", onTicket: undefined, signal: leaving.signal });
    await node.hasOne;
    node.isActive = false;
    leaving.abort();
    t.equal(await running, "0:x");
    await node.release();
    t.same(await framesOf("manual"), [["x"]]);
  });

  await t.test("SM5: a node that refuses what it has passed on gets no second transaction, however slow the machine is", async (t) => {
    let isLying = false;
    async function fetch(url, init) {
      const response = await toNode(url, init);
      return isLying && isSubmission(url, init) ? failureResponse(REFUSAL) : response;
    }
    const machine = listMachine(undefined, { before: () => framesOf("lie").then(() => framesOf("lie")) });
    const replica = open(t, { name: "lie", machine, via: { fetch } });
    await replica.barrier();
    isLying = true;
    t.equal(await replica.submit("x"), "0:x");
    t.same(await framesOf("lie"), [["x"]]);
  });

  await t.test("SM5: after a restart, the stored ticket tells the outcome", async (t) => {
    for (const [name, type, frames] of [
      ["never", "notAppended", []],
      ["before", "resultLost", [["x"]]],
    ]) {
      let ticket = "";
      const onTicket = (given) => {
        ticket = given;
      };
      const { node, replica, error } = await leaveInDoubt(t, name, { onTicket });
      t.equal(ticket, error.ticket);
      if (name === "before") await node.release().then(() => framesOf(name).then(() => replica.barrier()));
      await replica.stop();
      const restarted = open(t, { name, machine: listMachine(replica.disk) });
      t.same(await restarted.outcomeOf(ticket), { type });
      await node.release();
      t.same(await framesOf(name), frames);
      await t.rejects(restarted.outcomeOf(`other${ticket}`), { reason: "badInput" });
    }
  });

  await t.test("SM5: the tickets of one frame share one search, at once and in turn", async (t) => {
    const tickets = [];
    const first = open(t, { name: "many" });
    // After these, slow start lets twenty entries share a frame.
    await Promise.all(Array.from({ length: 20 }, () => first.submit("earlier")));
    await Promise.all(Array.from({ length: 20 }, () => first.submit("x", { onTicket: (ticket) => tickets.push(ticket) })));
    await first.stop();
    let scans = 0;
    function fetch(url, init) {
      if (url.includes("/entries")) scans++;
      return toNode(url, init);
    }
    const restarted = open(t, { name: "many", machine: listMachine(first.disk), via: { fetch } });
    const leaving = new AbortController();
    const left = restarted.outcomeOf(tickets[0], { signal: leaving.signal });
    const staying = Promise.all(tickets.slice(0, 10).map((ticket) => restarted.outcomeOf(ticket)));
    leaving.abort();
    await t.rejects(left, { reason: "outcomeUnknown" });
    const outcomes = await staying;
    for (const ticket of tickets.slice(10)) outcomes.push(await restarted.outcomeOf(ticket));
    t.same([outcomes, scans], [Array(20).fill({ type: "resultLost" }), 1]);
  });

  /** Submits an entry whose caller leaves once its frame is signed, or after two blocks. Returns the reason. */
  async function submitAndLeave(replica, text) {
    const leaving = new AbortController();
    const call = replica.submit(text, { signal: leaving.signal }).catch(({ reason }) => reason);
    for (let round = 0; round < 2; round++) await connect(4).barrier();
    leaving.abort();
    return call;
  }

  await t.test("SM7: a frame whose callers have left keeps its place until the machine has applied it", async (t) => {
    const gate = Promise.withResolvers();
    t.teardown(gate.resolve);
    const replica = open(t, { name: "backlog", machine: listMachine(undefined, { before: () => gate.promise }) });
    await replica.barrier();
    const reasons = [];
    while (reasons.filter((reason) => reason === "outcomeUnknown").length < 4) reasons.push(await submitAndLeave(replica, "x"));
    t.equal(await submitAndLeave(replica, "y"), "notAppended");
    gate.resolve();
    t.match(await replica.submit("z"), /^[1-4]:z$/);
  });

  await t.test("SM4: calls gather behind a frame that is stuck, and pass it together", async (t) => {
    const replica = open(t, { name: "stuck" });
    await replica.submit("a");
    const [signed, stored] = [Promise.withResolvers(), Promise.withResolvers()];
    t.teardown(stored.resolve);
    const stuck = replica.submit("d", { onTicket: () => signed.resolve() ?? stored.promise });
    await signed.promise;
    t.same(await Promise.all([replica.submit("b"), replica.submit("c")]), ["1:b", "2:c"]);
    stored.resolve();
    t.same([await stuck, await framesOf("stuck")], ["3:d", [["a"], ["b", "c"], ["d"]]]);
  });

  await t.test("SM7: frames that never reached the chain give their places to the next calls", async (t) => {
    const node = createWithholder();
    const replica = open(t, { name: "places", via: { fetch: node.fetch } });
    await replica.barrier();
    node.isActive = true;
    for (let left = 0; left < 4;) if ((await submitAndLeave(replica, "x")) === "outcomeUnknown") left++;
    node.isActive = false;
    t.equal(await replica.submit("z"), "0:z");
  });

  await t.test("SM7: calls beyond the rate of a slow machine are refused as busy, and are not appended", async (t) => {
    const machine = listMachine(undefined, { before: (entries) => wait(200 * entries.length) });
    const replica = open(t, { name: "overload", machine, deadlineMs: 3_000 });
    await until("an entry is applied", async () => (await replica.submit("first").catch(() => undefined)) !== undefined);
    const reasons = await Promise.all(
      Array.from({ length: 100 }, (_, at) =>
        replica.submit(`${at}`).then(
          () => "ok",
          ({ reason }) => reason,
        ),
      ),
    );
    const appended = (await framesOf("overload")).flat().filter((text) => text !== "first");
    t.ok(appended.length <= 20, `the machine applies 15 in a deadline, and ${appended.length} were appended`);
    t.same(
      appended.filter((at) => reasons[at] === "busy"),
      [],
    );
    const seen = new Set();
    await until("a call is refused at once", async () => {
      const calls = Array.from({ length: 10 }, () => replica.submit("more").catch(({ reason }) => reason));
      return seen.add(await Promise.race([calls[9], wait(0)])).has("busy");
    });
  });

  await t.test("SM7: after cheap entries, a burst of costly ones is not appended whole", async (t) => {
    const machine = listMachine(undefined, { before: (entries) => wait(200 * entries.filter(({ data }) => data.length > 1).length) });
    const replica = open(t, { name: "costly", machine, deadlineMs: 3_000 });
    await until("an entry is applied", async () => (await replica.submit("x").catch(() => undefined)) !== undefined);
    await Promise.allSettled(Array.from({ length: 100 }, () => replica.submit("costly")));
    const { length } = (await framesOf("costly")).flat().filter((text) => text === "costly");
    t.ok(length <= 20, `the machine applies 15 in a deadline, and ${length} were appended`);
  });

  await t.test("SM5: an entry whose ticket could not be stored, or whose caller left before signing, is never appended", async (t) => {
    const replica = open(t, { name: "unsent" });
    const onTicket = () => Promise.reject(new Error("disk full"));
    await t.rejects(replica.submit("x", { onTicket }), { reason: "notAppended", message: /disk full/ });
    const leaving = new AbortController();
    let isArmed = false;
    const fetch = (url, init) => {
      if (isArmed && url.includes("/accounts/")) leaving.abort();
      return toNode(url, init);
    };
    const other = open(t, { name: "unsent", account: 1, via: { fetch } });
    await other.barrier();
    // A sender reads its account only after a pause of a second (CL65).
    await new Promise((resolve) => setTimeout(resolve, 1_100));
    isArmed = true;
    const [left, stayed] = [other.submit("y", { signal: leaving.signal }), other.submit("z")];
    await t.rejects(left, { reason: "notAppended" });
    t.equal(await stayed, "0:z");
    t.same(await framesOf("unsent"), [["z"]]);
  });

  await t.test("SM5: an onTicket that throws fails only its own call, and the rest of the frame is appended once", async (t) => {
    const replica = open(t, { name: "mixed" });
    const tickets = [];
    const failing = replica.submit("x", { onTicket: () => Promise.reject(new Error("disk full")) });
    const other = replica.submit("y", { onTicket: (ticket) => tickets.push(ticket) }).catch(String);
    await t.rejects(failing, { reason: "notAppended", message: /disk full/ });
    t.equal(await other, "0:y");
    t.same([tickets.length, await framesOf("mixed")], [2, [["y"]]]);
  });

  await t.test("SM5: another program with the same key takes the nonce, and each entry is appended once", async (t) => {
    const [replica, twin] = [open(t, { name: "shared" }), connect(0)];
    const tickets = [];
    async function onTicket(ticket) {
      if (tickets.push(ticket) === 1) await twin.namespace.send("shared", "twin", { nonce: Number(ticket.split(":")[3]) });
    }
    t.equal(await replica.submit("x", { onTicket }), "0:x");
    t.same([tickets.length, await framesOf("shared")], [2, [[], ["x"]]]);
  });

  await t.test("SM4: a stranger's copy of a frame's id gives its callers no result", async (t) => {
    const replica = open(t, { name: "copied", writers: "anybody" });
    async function onTicket(ticket) {
      await connect(4).namespace.send("copied", Buffer.from(`534d4531${ticket.split(":")[1]}010079`, "hex"));
      await replica.barrier();
    }
    t.equal(await replica.submit("x", { onTicket }), "1:x");
  });

  await t.test("SM4: a submission waits for a node that is down", async (t) => {
    let failuresLeft = 0;
    const fetch = (url, init) => (url.includes("/accounts/") && failuresLeft-- > 0 ? Promise.reject(new Error("down")) : toNode(url, init));
    const replica = open(t, { name: "down", via: { fetch } });
    await replica.barrier();
    failuresLeft = 5;
    t.equal(await replica.submit("x"), "0:x");
  });

  await t.test("SM5: a transaction that fails is reported, and not sent again", async (t) => {
    await connect(1).namespace.open({ name: "owned", writer: ids[1] });
    await t.rejects(open(t, { name: "owned", create: false }).submit("x"), { reason: "notAppended", message: /notWriter/ });
  });
});

t.test("SM10: a replica that lacks the deposit for its namespace pays one fee, and stops with that reason", async (t) => {
  const { open, toNode } = await startChain(t, { deposit: 10n ** 30n });
  const sent = new Set();
  const repeated = Promise.withResolvers();
  function fetch(url, init) {
    if (isSubmission(url, init) && sent.add(Buffer.from(init.body).toString("hex")).size === 4) repeated.resolve("it pays again and again");
    return toNode(url, init);
  }
  const { end } = open(t, { name: "kv", via: { fetch } });
  t.match(await Promise.race([end, repeated.promise]), { reason: "unreadable", message: /cannot open "kv".*deposit/is });
  t.equal(sent.size, 1);
});
