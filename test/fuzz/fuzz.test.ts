/** One seeded round of the fuzzer over every decoder, the safety journal (R9) among them, and proof that each of its properties can fail. */

import { fileURLToPath } from "node:url";
import t from "tap";
import { fuzz, replayCommand } from "./supervisor.ts";
import { binaryTarget, inputOf, roundTrip, runCase } from "./target.ts";

// A few seconds of CPU, on a machine that may be busy with other tests.
t.setTimeout(300_000);

const PLAN = { seed: 1, seconds: 0, target: "", index: undefined };

t.test("fuzz: one round over all targets, no decoder throws, hangs, allocates without bound or changes a value", async (t) => {
  const { targets, failures } = await fuzz(PLAN);
  t.strictSame(
    failures.map((failure) => `${replayCommand(failure)}\n${failure.reason}`),
    [],
  );
  const names = targets.map(({ name }) => name);
  t.equal(new Set(names).size, names.length, "a name stands for one target");
  for (const group of ["wire", "transaction", "snapshot", "store", "text", "client"]) {
    const own = targets.filter(({ name }) => name.startsWith(`${group}/`));
    t.ok(
      own.some(({ cases, accepted }) => accepted > 0 && accepted < cases),
      `${group}: some inputs are accepted and some refused`,
    );
  }
});

t.test("runCase: a decoder that throws, loses a value or allocates a length that the input claims, fails", async (t) => {
  const bytes = Uint8Array.of(0, 0, 0, 16);
  const lengthOf = (input: Uint8Array): number => new DataView(input.buffer).getUint32(0, true);
  await t.rejects(runCase({ bytes: bytes.slice(1), check: roundTrip(lengthOf) }), RangeError);
  await t.rejects(runCase({ bytes, check: roundTrip(lengthOf, () => new Uint8Array(4)) }), /is equal after it was encoded again/);
  await t.rejects(runCase({ bytes, check: roundTrip((input) => new Uint8Array(lengthOf(input))) }), /were allocated for an input of 4/);
});

t.test("inputOf: seed, target and index decide a case, and the sample stays as it is", async (t) => {
  const sample = Uint8Array.from({ length: 200 }, (_, index) => index);
  const target = binaryTarget("sample", [sample.slice()], () => true);
  const inputs = (seed: number) =>
    Array.from({ length: 50 }, (_, index) => inputOf(target, { seed, target: "sample", index }).bytes.join());
  const first = inputs(1);
  t.strictSame(inputs(1), first);
  t.ok(new Set([...first, ...inputs(2)]).size > 90);
  t.strictSame(target.samples[0]?.bytes, sample);
});

t.test("fuzz: a case that never ends is stopped and named", async (t) => {
  const worker = fileURLToPath(new URL("hanging_worker.ts", import.meta.url));
  const { failures } = await fuzz(PLAN, { worker, caseDeadlineMs: 100 });
  t.strictSame(failures, [{ seed: 1, target: "endless", index: 7, reason: "The case was not done after 100 ms." }]);
  t.match(failures.map(replayCommand).join(), /fuzz.* --seed 1 --target endless --case 7$/);
});
