/** Warm comparisons with scripted sides, the ratios of `floor` and `orders`, and the bare loop in one process. */

import { hash } from "node:crypto";
import t from "tap";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { floorFiguresOf } from "../../exchange/scripts/bench/floor/figures.ts";
import { CLIENT, createFrameReader, encodeFrame, FRAME, type Frame, seedOf } from "../../exchange/scripts/bench/floor/frames.ts";
import { BareReplica } from "../../exchange/scripts/bench/floor/replica.ts";
import { encryptionRatiosOf } from "../../exchange/scripts/bench/orders/index.ts";
import { STEPS, type StepResults } from "../../exchange/scripts/bench/orders/steps.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import type { Figure } from "../../scripts/bench/report.ts";
import { compareWarm, type WarmSide } from "../../scripts/bench/warm_pairs.ts";
import { warmUpFiguresOf } from "../../scripts/bench/warm_ups.ts";

const valuesOf = (figures: readonly Figure[]) => Object.fromEntries(figures.map(({ name, value }) => [name, value]));
const ROW = { name: "warm", about: "a load", args: [], figures: [{ name: "rate", read: (rate: number) => rate }] };

t.test("SP25: compareWarm: one side is steady sooner, both get equal warm-ups and equal seeds in a pair", async (t) => {
  const calls: string[] = [];
  const lines: string[] = [];
  const sideOf = (name: string, ms: number, rates: number[]): WarmSide<number> => ({
    name,
    warmUp: async () => ({ ms, isSteady: ms < 60_000 }),
    async measure({ seconds, seed }) {
      calls.push(`${name} ${seconds} s #${seed}`);
      return rates.shift() as number;
    },
  });
  const sides = { ours: sideOf("new", 20_000, [1, 150, 240, 90]), theirs: sideOf("old", 60_000, [100, 200, 50]) };
  const row = await compareWarm(ROW, sides, { seconds: 8, pairs: 3, say: (line) => void lines.push(line) });
  t.strictSame(calls, ["new 40 s #0", "old 8 s #1", "new 8 s #1", "new 8 s #2", "old 8 s #2", "old 8 s #3", "new 8 s #3"]);
  t.strictSame(row.figures[0]?.ratio, { median: 1.5, min: 1.2, max: 1.8 });
  t.match(lines.at(-1), /old: NOT STEADY after 60 s of warm-up; new: steady after 20 s.*\n.*1\.5 \(1\.2 to 1\.8\)/);
});

t.test("SP25: compareWarm: a warm-up fails, the row fails and nothing is measured", async (t) => {
  const side = { name: "old", warmUp: () => Promise.reject(new Error("validator 2 ended")), measure: async () => 1 };
  const row = await compareWarm(ROW, { ours: side, theirs: side }, { seconds: 8, pairs: 3, say: () => undefined });
  t.has(row, { pairs: 0, failure: "the warm-up failed: validator 2 ended" });
});

t.test("SP23: warmUpFiguresOf: the report counts the warm-ups that never became steady", async (t) => {
  const steady = { ms: 18_000, isSteady: true };
  t.strictSame(valuesOf(warmUpFiguresOf([steady])), { "longest warm-up": 18 });
  t.strictSame(valuesOf(warmUpFiguresOf([{ ms: 60_000, isSteady: false }, steady])), {
    "longest warm-up": 60,
    "NOT STEADY at the end of the warm-up": 1,
  });
});

t.test("CL33: an encrypted step has the load of its unencrypted one, and the report gives their ratio", async (t) => {
  for (const [name, { unencrypted, arrivals }] of Object.entries(STEPS))
    if (unencrypted !== undefined) t.strictSame(STEPS[unencrypted]?.arrivals, arrivals, name);
  const results = {
    "encrypted links": { perSecond: 100, medianMs: 640 },
    "links, 64 under way": { perSecond: 400, medianMs: 160 },
    "encrypted link at 20/s": { perSecond: 20, medianMs: 150 },
    "link at 20/s": { perSecond: 20, medianMs: 100 },
    "buy()": { perSecond: 50, medianMs: 900 },
  } as unknown as StepResults;
  t.strictSame(valuesOf(encryptionRatiosOf(results)), {
    "encrypted links: over unencrypted": 0.25,
    "encrypted link at 20/s: over unencrypted": 1.5,
  });
});

t.test("SP24: floorFiguresOf: the machine slows down, each ratio is to the samples around it", async (t) => {
  const floor = [10, 14, 18].map((viewMs) => ({ viewMs, medianMs: 2 * viewMs }));
  const ours = [
    { viewMs: 36, medianMs: 120 },
    { viewMs: null, medianMs: 96 },
  ];
  t.strictSame(valuesOf(floorFiguresOf({ floor, ours })), {
    "a view, floor": 14,
    "a view, standard finality": 36,
    "a view, fast finality": null,
    "a view, standard finality over floor": 3,
    "a view, fast finality over floor": null,
    "median, floor": 28,
    "median, standard finality": 120,
    "median, fast finality": 96,
    "median, standard finality over floor": 5,
    "median, fast finality over floor": 3,
  });
});

t.test("SP24: BareReplica: four lone orders become final, with the signatures, checks and syncs of four views", async (t) => {
  const { suite } = await loadBlsBackend();
  const counts = { signatures: 0, checks: 0, syncs: 0 };
  const counted = <Result>(name: keyof typeof counts, result: Result): Result => {
    counts[name]++;
    return result;
  };
  const bls: typeof suite = {
    ...suite,
    sign: (...args) => counted("signatures", suite.sign(...args)),
    certify: (...args) => counted("checks", suite.certify(...args)),
  };
  const sent: { readonly from: number; readonly bytes: Uint8Array }[] = [];
  const replicas = [0, 1, 2, 3].map((self) => {
    const broadcast = (bytes: Uint8Array): void => void sent.push({ from: self, bytes });
    return new BareReplica({ self, bls, broadcast, write: () => undefined, sync: () => counted("syncs", undefined) });
  });
  const results: Frame[] = [];
  const reply = createFrameReader((frame) => results.push(frame));
  const sign = createEd25519Signer(seedOf(CLIENT));
  const orders = replicas.map((_, index) => Buffer.concat([sign(Uint8Array.of(index)), Uint8Array.of(index)]));
  for (const [index, first] of replicas.entries()) {
    createFrameReader((frame) => first.receive(frame, reply))(encodeFrame(FRAME.order, 0, orders.slice(index, index + 1)));
    first.advance();
    for (let next = sent.shift(); next !== undefined; next = sent.shift())
      for (const replica of replicas.toSpliced(next.from, 1)) {
        const read = createFrameReader((frame) => replica.receive(frame));
        for (const chunk of [next.bytes.subarray(0, 5), next.bytes.subarray(5)]) read(chunk);
        replica.advance();
      }
  }
  t.strictSame(
    results.map(({ view, body }) => [view, body.toString("hex")]),
    orders.map((order, index) => [index + 1, hash("sha256", order, "hex")]),
  );
  t.strictSame(counts, { signatures: 16 * 2, checks: 16 * 1.25, syncs: 16 * 2.25 });
});
