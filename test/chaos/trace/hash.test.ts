/** The trace hash: every field of every trace event counts. The table is made by walking one sample of each trace event (and of each
 *  message inside) and changing one leaf at a time; a field that is left out on purpose is named in NOT_HASHED. */

import t from "tap";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import { createTraceHash } from "../../../chaos/trace/hash.ts";
import { ALL_SAMPLES, SAMPLE_EVENTS } from "../report/sample_events.ts";

/** The text of an error differs between runtimes. */
const NOT_HASHED = /^error$/;

function digestOf(events: Iterable<TraceEvent>): string {
  const hash = createTraceHash();
  for (const event of events) hash.observe(event);
  return hash.digest;
}

/** Copies of `value` that differ from it in one leaf each, with the path of the leaf. */
function* variantsOf(value: unknown, path: string): Generator<readonly [string, unknown]> {
  if (typeof value === "number") yield [path, value + 1];
  else if (typeof value === "bigint") yield [path, value + 1n];
  else if (typeof value === "boolean") yield [path, !value];
  else if (typeof value === "string") yield [path, `${value.startsWith("a") ? "b" : "a"}${value.slice(1)}`];
  else if (value instanceof Uint8Array) {
    if (value.length > 0) yield [path, value.with(value.length - 1, (value.at(-1) ?? 0) ^ 1)];
  } else if (Array.isArray(value)) {
    if (value.length > 0) yield [`${path} shorter`, value.slice(0, -1)];
    for (const [index, item] of value.entries()) {
      for (const [inner, variant] of variantsOf(item, `${path}.${index}`)) yield [inner, value.with(index, variant)];
    }
  } else if (typeof value === "object" && value !== null) {
    for (const [key, item] of Object.entries(value)) {
      const inner = path === "" ? key : `${path}.${key}`;
      for (const [where, variant] of variantsOf(item, inner)) yield [where, { ...value, [key]: variant }];
      if (item !== undefined && isOptional(key)) yield [`${inner} absent`, { ...value, [key]: undefined }];
    }
  }
}

const isOptional = (key: string): boolean =>
  ["hash", "refusal", "block", "commitCertificate", "parentCertificate", "admittedBy", "forMs", "restoredHeight", "lostWrites"].includes(
    key,
  );

t.test("createTraceHash: one field of one trace event changed, another digest", async (t) => {
  for (const [type, samples] of Object.entries(SAMPLE_EVENTS)) {
    let changed = 0;
    for (const sample of samples) {
      const before = digestOf([sample]);
      const seen = new Set([before]);
      for (const [path, variant] of variantsOf(sample, "")) {
        if (NOT_HASHED.test(path)) continue;
        const after = digestOf([variant as TraceEvent]);
        if (seen.has(after)) t.fail(`${type}: ${path} does not count, or equals another change`);
        seen.add(after);
        changed++;
      }
    }
    t.ok(changed > 0, `${type}: ${changed} fields`);
  }
});

t.test("createTraceHash: two trace events in another order, another digest", async (t) => {
  const [first, second] = [ALL_SAMPLES[0] as TraceEvent, ALL_SAMPLES[1] as TraceEvent];
  t.not(digestOf([first, second]), digestOf([second, first]));
  t.not(digestOf([first]), digestOf([first, first]));
  t.not(digestOf([]), digestOf([first]));
});

t.test("createTraceHash: times above 2^32 µs, all 53 bits count", async (t) => {
  const at = (atUs: number): string => digestOf([{ ...(SAMPLE_EVENTS.snapshot[0] as TraceEvent), atUs }]);
  const times = [0, 1, 2 ** 31, 2 ** 32, 2 ** 32 + 1, 2 ** 40, 2 ** 40 + 1, Number.MAX_SAFE_INTEGER];
  t.equal(new Set(times.map(at)).size, times.length);
});

t.test("createTraceHash: the samples, one digest on every runtime", async (t) => {
  const hash = createTraceHash();
  for (const event of ALL_SAMPLES) hash.observe(event);
  t.equal(hash.count, ALL_SAMPLES.length);
  t.match(hash.digest, /^[0-9a-f]{32}$/);
  t.equal(hash.digest, hash.digest, "reading it changes nothing");
  t.equal(hash.digest, "79dc5b99d44d087634dc6c46442b2df8");
});

t.test("SC8: createTraceHash: key order of a fault, no difference", async (t) => {
  const event = SAMPLE_EVENTS.fault[0] as TraceEvent & { readonly type: "fault" };
  const turned = { ...event, fault: { forMs: event.fault.forMs ?? 0, action: event.fault.action, when: event.fault.when } };
  t.equal(digestOf([turned]), digestOf([event]));
});
