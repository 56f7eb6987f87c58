/** Waiting ends at its time, at the word of a signal, or early. */

import t from "tap";
import { sleepUntil } from "../../../testnet/scenarios/waiting.ts";

const LONG_MS = 60_000;

t.test("sleepUntil: at its time; early, with nothing said; aborted, with the reason", async (t) => {
  const never = new AbortController().signal;
  await sleepUntil(performance.now() + 5, never);
  const early = new AbortController();
  const cut = sleepUntil(performance.now() + LONG_MS, never, early.signal);
  early.abort();
  await cut;
  await sleepUntil(performance.now() + LONG_MS, never, early.signal);
  const reason = new Error("enough");
  await t.rejects(sleepUntil(performance.now() + LONG_MS, AbortSignal.abort(reason)), reason);
  const ending = new AbortController();
  const ended = sleepUntil(performance.now() + LONG_MS, ending.signal, new AbortController().signal);
  ending.abort(reason);
  await t.rejects(ended, reason);
});
