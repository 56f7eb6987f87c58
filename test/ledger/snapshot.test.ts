/** L12: a snapshot restores exactly its state, and nothing that differs from it in a byte is taken. */

import * as fc from "fast-check";
import t from "tap";
import { createLedger, type Ledger } from "../../ledger/ledger.ts";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import type { StateSnapshot } from "../../types/application.ts";
import { Height, type StateRoot } from "../../types/ids.ts";
import { FIRST_RULES } from "../../types/protocol_rules.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { STATES } from "../support/modules.ts";
import { holds } from "../support/property.ts";
import { ALICE, account, BOB, FEE_ASSET, LedgerFixture, operation, testGenesis, transfer } from "./ledger_fixture.ts";

function busyFixture(holders: number): LedgerFixture {
  const genesis = testGenesis();
  const extra = Array.from({ length: holders }, (_, index) => ({ account: account(`holder ${index}`), asset: FEE_ASSET, amount: 50n }));
  const fixture = new LedgerFixture({
    revision: 0,
    genesis: { ...genesis, balances: [...genesis.balances, ...extra] },
    limits: LEDGER_LIMITS,
  });
  const pend = operation("pend", { asset: FEE_ASSET, account: BOB, amount: 7n, reference: 100 });
  fixture.run([fixture.payload(ALICE, [transfer(BOB, 5n), pend, pend, operation("registerAsset", { asset: 1 })])]);
  fixture.run([fixture.payload(BOB, [operation("post", { account: ALICE, index: 1, amount: 3n })])]);
  return fixture;
}

const fresh = (fixture: LedgerFixture): Ledger => createLedger({ genesis: fixture.genesis, modules: STATES, chainId: fixture.chainId });

t.test("L12: snapshot, two pages of accounts: restores root, height, records, proofs and pending expiries", async (t) => {
  const fixture = busyFixture(700);
  const snapshot = fixture.ledger.snapshot();
  const twin = fresh(fixture);
  t.equal(twin.restore(snapshot), true);
  t.equal(twin.root, fixture.ledger.root);
  t.equal(twin.height, fixture.ledger.height);
  const query = { account: account("holder 699"), asset: FEE_ASSET };
  t.strictSame(twin.query("accountProof", query), fixture.ledger.query("accountProof", query));
  const { stateRoot } = fixture.run([], 1_000);
  const timeMs = fixture.genesis.timeMs;
  t.equal(
    twin.execute({ height: Height.of(3), rules: FIRST_RULES, timeMs: (timeMs + 1_020) as typeof timeMs, transactions: [], opened: [] })
      .stateRoot,
    stateRoot,
    "the rest expires alike",
  );
});

t.test("L12: restore: a changed byte, length, order, root or height is refused and leaves the ledger as it was", async (t) => {
  const fixture = busyFixture(600);
  const snapshot = fixture.ledger.snapshot();
  const target = fresh(fixture);
  const before = target.root;
  const part = fc.constantFrom("manifest", "chunk", "cutManifest", "cutChunk", "swap", "drop", "add", "root", "height");
  const property = fc.property(part, fc.nat(), fc.integer({ min: 1, max: 255 }), (what, at, change) => {
    const damaged = damage(snapshot, what, at, change);
    return target.restore(damaged) === false && target.root === before && target.height === 0;
  });
  await holds(t, property, 150);
  t.equal(target.restore(snapshot), true, "the undamaged one is taken");
});

function damage(snapshot: StateSnapshot, what: string, at: number, change: number): StateSnapshot {
  const flip = (bytes: Uint8Array): Uint8Array => bytes.map((byte, index) => (index === at % bytes.length ? byte ^ change : byte));
  const chunks = snapshot.chunks.map(bytesOfChunk);
  const pick = at % chunks.length;
  const chunk = chunks[pick] as Uint8Array;
  if (what === "manifest") return { ...snapshot, manifest: flip(snapshot.manifest) };
  if (what === "cutManifest") return { ...snapshot, manifest: snapshot.manifest.slice(0, at % snapshot.manifest.length) };
  if (what === "root") return { ...snapshot, root: `${"0".repeat(63)}${change % 10}` as StateRoot };
  if (what === "height") return { ...snapshot, height: Height.of(snapshot.height + change) };
  if (what === "chunk") chunks[pick] = flip(chunk);
  else if (what === "cutChunk") chunks[pick] = chunk.slice(0, at % chunk.length);
  else if (what === "swap") chunks.reverse();
  else if (what === "drop") chunks.splice(pick, 1);
  else chunks.push(chunk);
  return { ...snapshot, chunks };
}

t.test("L12: restore: a snapshot of another chain is refused", async (t) => {
  const fixture = busyFixture(3);
  const other = new LedgerFixture({ genesis: { ...testGenesis(), name: "another chain" }, limits: LEDGER_LIMITS });
  t.equal(other.ledger.restore(fixture.ledger.snapshot()), false);
});

t.test("L12: planOf: each chunk is proved by the manifest alone, at its place only", async (t) => {
  const { ledger } = busyFixture(700);
  const { manifest, chunks, names, root } = ledger.snapshot();
  const plan = ledger.planOf(manifest, root);
  t.same(plan?.names, names);
  for (const [index, chunk] of chunks.map(bytesOfChunk).entries()) {
    t.ok(plan?.isChunk(index, chunk));
    t.notOk(
      plan?.isChunk(
        index,
        chunk.map((byte, at) => (at === 40 ? byte ^ 1 : byte)),
      ),
    );
    t.notOk(plan?.isChunk(index + 1, chunk));
    t.notOk(plan?.isChunk(index, chunk.slice(1)));
  }
  t.equal(ledger.planOf(new Uint8Array(3), root), undefined);
  t.equal(ledger.planOf(manifest, names[0] as string as StateRoot), undefined);
});

t.test("L12: snapshot: later blocks leave its bytes alone, and a later snapshot shares the pages that did not change", async (t) => {
  const fixture = busyFixture(1_200);
  const first = fixture.ledger.snapshot();
  const copies = first.chunks.map((chunk) => bytesOfChunk(chunk).slice());
  fixture.run([fixture.payload(ALICE, [transfer(BOB, 5n)])]);
  t.ok(first.chunks.every((chunk, index) => Buffer.compare(bytesOfChunk(chunk), copies[index] as Uint8Array) === 0));
  const second = fixture.ledger.snapshot();
  const shared = second.names.filter((name, index) => name === first.names[index]);
  t.ok(shared.length >= 2 && shared.length < second.names.length, "pages of accounts that were not touched keep their names");
});
