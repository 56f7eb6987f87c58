/** The signer's messages as bytes, and what its process imports. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { answerRequest } from "../../../engine/signer/requests.ts";
import { parseHostPort } from "../../../node/signer/channel.ts";
import { fromSignerFormat, toSignerFormat } from "../../../node/signer/wire.ts";
import { A, boundaryOf, certified, freshState, GENESIS, holding, optionsOf, REPORT, setOf, vote } from "../../engine/signer/fixture.ts";
import { REQUESTS } from "../../engine/signer/samples.ts";
import { alwaysLoadedFrom } from "../../support/loaded_files.ts";
import { createPrng } from "../../support/prng.ts";

const TO_SIGNER = [
  ...Object.values(REQUESTS).map((request) => ({ type: "sign", id: 5, lease: 2, request })),
  { type: "report", id: 1, report: { ...REPORT, canWork: false } },
  { type: "show", proof: certified("timeout", 4) },
  { type: "show", proof: boundaryOf(GENESIS, setOf(1), 20) },
  { type: "stop", lease: 2, stop: { kind: "keep", view: 9 } },
  { type: "release", lease: 2 },
  { type: "handover" },
  { type: "hello" },
  { type: "fetch", lease: 2, blockHash: A },
];

t.test("RS7: every message decodes to what was encoded", async (t) => {
  const signer = holding();
  signer.show(boundaryOf(GENESIS, setOf(1), 20));
  signer.show(certified("commit", 22, setOf(1)));
  for (const view of [23, 24, 999]) signer.ask({ ...vote("fastVote", view, { epoch: 1 }), block: Uint8Array.of(1) });
  signer.send({ type: "fetch", lease: 2, blockHash: A });
  signer.send({ type: "stop", lease: 1, stop: { kind: "proposal", view: 9 } });
  signer.report(1);
  signer.send({ type: "handover" }, 0, 7);
  signer.nowMs = 1_500;
  signer.report(1);
  const sent = signer.effects.map(({ message }) => message);
  t.equal(new Set(sent.map(({ type }) => type)).size, 7);
  for (const message of sent) t.same(fromSignerFormat.decode(fromSignerFormat.encode(message)), message, message.type);
  for (const message of TO_SIGNER) t.same(toSignerFormat.decode(toSignerFormat.encode(message)), message, message.type);
});

t.test("RS1, RS7: a request that does not parse keeps its id, and no altered message makes the signer throw", async (t) => {
  const { handshake, addresses } = REQUESTS;
  const misshapen = [
    { ...handshake, challenge: new Uint8Array(33) },
    { ...addresses, addresses: ["a b"] },
    { ...addresses, addresses: Array(5).fill("a") },
  ];
  for (const request of misshapen)
    t.same(toSignerFormat.decode(toSignerFormat.encode({ type: "sign", id: 5, lease: 2, request })), { type: "malformed", id: 5 });
  const random = createPrng(1);
  const state = freshState();
  let answered = 0;
  for (const bytes of TO_SIGNER.map(toSignerFormat.encode)) {
    for (let round = 0; round < 40; round++) {
      const altered = bytes.with(random.below(bytes.length), [0, 255, random.below(256)][round % 3]);
      const message = toSignerFormat.decode(round % 8 === 0 ? altered.slice(0, random.below(bytes.length)) : altered);
      if (message?.type === "sign" && answerRequest(message.request, state, optionsOf(state))) answered += 1;
      if (message?.type === "show") holding().show(message.proof);
    }
  }
  t.ok(answered > 50);
});

t.test("parseHostPort: names and addresses of both families", async (t) => {
  t.same(["a.example:1", "[::1]:65535"].map(parseHostPort), [
    { host: "a.example", port: 1 },
    { host: "::1", port: 65_535 },
  ]);
  for (const text of ["", "a", ":1", "a:65536", "::1:5", "[a]:1", "tcp://a:1"]) t.equal(parseHostPort(text), undefined, text);
});

t.test("a running signer imports no libp2p, RPC, ledger or replica, and few packages", async (t) => {
  const entry = readFileSync(join(PROJECT_ROOT, "scripts/signer.ts"), "utf8");
  const lazy = Array.from(entry.matchAll(/import\("\.\.\/([^"]+)"\)/g), ([, file]) => file);
  const files = [...alwaysLoadedFrom(["scripts/signer.ts", ...lazy, "crypto/bls_blst.ts", "crypto/bls_noble.ts"])];
  t.ok(files.includes("node/signer/server.ts"));
  t.same(
    files.filter((file) => /^(p2p|ledger|client|chaos|simulator|testnet|node\/(rpc|network)|engine\/(?!signer))/.test(file)),
    [],
  );
  const sources = files.map((file) => readFileSync(join(PROJECT_ROOT, file), "utf8")).join("\n");
  const packages = Array.from(sources.matchAll(/^import (?!type )[^;]*?"((?:@[^/]+\/)?[^./][^/"]*)[^"]*";/gm), ([, name]) => name);
  t.same([...new Set(packages)].filter((name) => !name.startsWith("node:") || name.includes("http")).sort(), [
    "@chainsafe/as-sha256",
    "@chainsafe/blst",
    "@chainsafe/ssz",
    "@exodus/bytes",
    "@noble/ciphers",
    "@noble/curves",
    "@noble/hashes",
    "commander",
    "jsonc-parser",
    "lru-cache",
    "sodium-native",
    "zod",
  ]);
});
