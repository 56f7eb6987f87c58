/** The rules of namespaces on the real ledger, and the kernel's trailing fields, which they are the first to use. */

import { createHash } from "node:crypto";
import * as fc from "fast-check";
import t from "tap";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { openModuleChain } from "../../../ledger/modules/test_chain.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { declarationFromJson, declarationToJson } from "../../../types/modules/declaration_json.ts";
import { encodePayload } from "../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { t as schema } from "../../../types/schema/index.ts";
import { ANYBODY, namespaces } from "../api.ts";
import { model, modelParts } from "../sim/model.ts";
import { state } from "../state/index.ts";
import { DATA_BYTES_MAX, decodeParts, encodeParts } from "../wire/parts.ts";

const part = (name, data = "") => ({
  name,
  data: typeof data === "number" ? new Uint8Array(data).fill(7) : new TextEncoder().encode(data),
});
const sha256 = (...pieces) => createHash("sha256").update(Buffer.concat(pieces)).digest();

function openChain(implementation = state) {
  const chain = openModuleChain([{ state: implementation, parameters: { deposit: 400_000n } }]);
  chain.as("ada").open({ name: "a", writer: ANYBODY });
  chain.as("bob").open({ name: "b", writer: chain.account("bob") });
  const send = (who, ...parts) => chain.as(who).sequence({ parts: encodeParts(parts) });
  return { chain, send, logs: () => ["a", "b"].map((name) => chain.tables.logs.get({ name })) };
}

t.test("SQ1: a name is opened once, for its deposit, and only its writer appends", async (t) => {
  const { chain, send, logs } = openChain();
  const open = (name) => chain.as("ada").open({ name, writer: ANYBODY });
  t.same([send("ada", part("a")), send("bob", part("a")), send("bob", part("b")), send("ada", part("b"))], ["ok", "ok", "ok", "notWriter"]);
  t.same(["a", "", "A", "-a", "a b", "a\n", "é"].map(open), ["nameTaken", ...new Array(6).fill("badName")]);
  t.same([open("z".repeat(32)), open("c"), chain.balanceOf("ada")], ["ok", "insufficientFunds", 200_000n]);
  t.match(logs(), [{ count: 2 }, { count: 1 }]);
});

t.test("SQ2: the head is the hash that the rule describes", async (t) => {
  const { chain, send, logs } = openChain();
  const parts = [part("a", "one"), part("b", "two"), part("a", "")];
  t.equal(send("bob", ...parts), "ok");
  const bundleHash = sha256(...parts.flatMap(({ name, data }) => [Buffer.from(name.padEnd(32, "\0")), sha256(data)]));
  const when = new Uint8Array(BigUint64Array.of(BigInt(chain.height), BigInt(chain.timeMs)).buffer);
  const next = (head, { data }) => sha256(head, when, Buffer.from(chain.account("bob"), "hex"), sha256(data), bundleHash);
  const heads = [[parts[0], parts[2]], [parts[1]]].map((own) => own.reduce(next, Buffer.alloc(32)).toString("hex"));
  t.same(
    logs().map(({ head }) => head),
    heads,
  );
});

t.test("SQ4: a bundle with a failing part changes no head and leaves no event", async (t) => {
  const { chain, send, logs } = openChain();
  const before = logs();
  t.same([send("ada", part("a"), part("b")), chain.events], ["notWriter", []]);
  t.same([send("bob", part("a"), part("b"), part("c")), chain.events], ["namespaceNotFound", []]);
  t.same(logs(), before);
});

t.test("SQ5: 1 to 16 parts with 48 KiB in all have one encoding, and each pays for about a slot", async (t) => {
  const { chain, send } = openChain();
  const many = (count, bytes) => new Array(count).fill(part("a", bytes));
  t.same([send("ada", ...many(16, DATA_BYTES_MAX / 16)), send("ada", part("a", DATA_BYTES_MAX), ...many(15, 0))], ["ok", "ok"]);
  for (const parts of [[], many(17, 0), [part("a", DATA_BYTES_MAX), part("a", 1)], [part("A")]]) t.equal(send("ada", ...parts), "badParts");
  const one = encodeParts([part("a", "x")]);
  for (const parts of [one.with(47, 1), one.subarray(0, 47), Uint8Array.of(...one, 0)])
    t.equal(chain.as("ada").sequence({ parts }), "badParts");
  const slotsFor = (parts) => slotsOf(namespaces, "sequence", { parts: encodeParts(parts) }).length;
  t.same([many(1, 44), many(1, 45), many(16, 0)].map(slotsFor), [1, 2, 15]);
});

t.test("SQ2, SQ4, SQ5: drawn and damaged bundles have the results and the root of the model", async (t) => {
  const drawn = fc.record({ name: fc.constantFrom("a", "a", "b", "c"), data: fc.uint8Array({ maxLength: 60, size: "max" }) });
  const damage = fc.option(fc.tuple(fc.nat(), fc.nat(255)), { freq: 2 });
  const [real, other] = [openChain(), openChain(model)];
  const results = new Set();
  const draws = await fc.sample(fc.tuple(fc.array(drawn, { minLength: 1, maxLength: 4 }), damage, fc.constantFrom("ada", "bob")), {
    seed: 14,
    numRuns: 300,
  });
  const outcomesOf = ({ chain }, decode) =>
    draws.map(([given, change, who]) => {
      const whole = encodeParts(given);
      const parts = change === null ? whole : whole.with(change[0] % whole.length, change[1]);
      const result = chain.as(who).sequence({ parts });
      results.add(result);
      return JSON.stringify([result, decode(parts), chain.events]);
    });
  t.same(outcomesOf(real, decodeParts), outcomesOf(other, modelParts));
  t.same([real.logs(), real.chain.ledger.stateRoot], [other.logs(), other.chain.ledger.stateRoot]);
  t.same([...results].sort(), ["badParts", "namespaceNotFound", "notWriter", "ok"]);
});

t.test("MK26: a payload ends with its trailing field, which only an operation may have, as its last", async (t) => {
  const { chain } = openChain();
  const { sequence } = namespaces.operations;
  const payload = encodePayload(sequence, { parts: encodeParts([part("a", "x")]) });
  const tooLong = new Uint8Array(sequence.bytes + 1);
  new DataView(tooLong.buffer).setUint16(0, sequence.bytes - 1, true);
  const resultOf = (bytes) => chain.send("ada", encodeLongOperation({ module: namespaces.id, operation: sequence.number, payload: bytes }));
  const wrong = [payload.subarray(0, -1), Uint8Array.of(...payload, 0), new Uint8Array(0), new Uint8Array(1), tooLong];
  t.same([payload, ...wrong].map(resultOf), ["ok", ...wrong.map(() => "malformedArguments")]);

  const declare = (sections) => defineModule({ id: 200, name: "notes", version: 1, ...sections });
  const data = schema.trailingBytes(300);
  for (const sections of [{ operations: { note: { data, kind: schema.u8 } } }, { events: { noted: { data } } }, { parameters: { data } }])
    t.throws(() => declare(sections), /can only be the last field of an operation/);
  t.notSame(declare({ operations: { note: { data } } }).bytes, declare({ operations: { note: { data: schema.bytes(300) } } }).bytes);
  t.same(declarationFromJson(JSON.parse(JSON.stringify(declarationToJson(namespaces)))).api.bytes, namespaces.bytes);
});

t.test("SQ9: a sequence counts its bytes, and the largest ones fit their gas", async (t) => {
  for (const implementation of [state, model]) {
    const chain = openModuleChain([{ state: implementation, parameters: { deposit: 1n } }]);
    chain.as("ada").open({ name: "a", writer: ANYBODY });
    for (const size of [0, 400, DATA_BYTES_MAX / 16]) {
      const parts = encodeParts(new Array(16).fill(part("a", size)));
      t.equal(chain.as("ada").sequence({ parts }), "ok");
      t.ok(chain.ledger.query("work").transactions[0] > parts.length / 32);
    }
  }
});
