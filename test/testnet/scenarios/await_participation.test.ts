/** The wait for every validator's vote and block at the end of a run on real processes, with a mock audit and mock clients. */

import t from "tap";
import { WRITTEN_US } from "../../../testnet/scenarios/audit.ts";
import { awaitParticipation } from "../../../testnet/scenarios/await_participation.ts";

const PLAN = { settleMsMax: 60_000, chaos: {}, scenario: {} };
const VALIDATORS = ["up", "down", "up"].map((state, validator) => ({ validator, state }));

/** `isAwaiting` gets the number of the audit's earlier responses, and the time since the call. */
async function wait(plan, isAwaiting, signal = new AbortController().signal) {
  const seen = { exempt: [], busy: [], asked: 0 };
  const startMs = performance.now();
  const audit = {
    exempt: (validators) => seen.exempt.push(validators),
    isAwaitingParticipation: () => isAwaiting(seen.asked++, performance.now() - startMs),
  };
  const clients = { keepBusy: (isBusy) => seen.busy.push(isBusy) };
  await awaitParticipation(
    { ...PLAN, ...plan },
    { audit, clients, look: async () => ({ finalHeight: 7, validators: VALIDATORS }), signal },
  );
  return seen;
}

t.test("VD5: clients keep the chain busy until nobody is awaited, and validators that are taken or down are exempt", async (t) => {
  t.same(await wait({ chaos: { exempt: [2] } }, (asked) => asked < 2), {
    exempt: [{ taken: [2], down: [1] }],
    busy: [true, true, false],
    asked: 3,
  });
});

for (const [who, scenario] of [
  ["the newcomers of a set that changed", { members: {} }],
  ["validators that restarted", {}],
]) {
  t.test(`VD5: ${who} just now are awaited, although the audit reads that later`, async (t) => {
    // A timer may fire slightly early.
    const readMs = WRITTEN_US / 1_000 - 20;
    const { busy } = await wait({ scenario }, (asked, afterMs) => afterMs >= readMs && asked < 1);
    t.same(busy, [true, false]);
  });
}

t.test("VD5: the wait ends at the deadline if the chain makes no progress, and the clients stop", async (t) => {
  const { busy } = await wait({ settleMsMax: 50 }, () => true);
  t.same([busy[0], busy.at(-1)], [true, false]);
});

t.test("VD5: an aborted wait rejects with the reason", async (t) => {
  const reason = new Error("enough");
  await t.rejects(
    wait({}, () => true, AbortSignal.abort(reason)),
    reason,
  );
});
