/** What an opened bundle gives the application, by itself and when a block is applied: groups of well-signed open transactions in time, the others told
 *  as unfit in their places. */

import t from "tap";
import { hashTransaction } from "../../../../crypto/hashes.ts";
import { applyBlock } from "../../../../engine/replica/blocks/apply_block.ts";
import { readBundle } from "../../../../engine/replica/builders/bundle.ts";
import type { Application, ExecutableBlock, GroupResult, ParsedTransaction } from "../../../../types/application.ts";
import { createQuery } from "../../../../types/application.ts";
import { type Bid, encodeBundle } from "../../../../types/blocks/bid.ts";
import { type BlockHeader, PLAIN_BLOCK } from "../../../../types/blocks/block.ts";
import { Height, type StateRoot, TimestampMs, ValidatorIndex } from "../../../../types/ids.ts";
import { FIRST_RULES, LATEST_RULES, type ProtocolRules } from "../../../../types/protocol_rules.ts";
import type { OpenResult } from "../../../../types/sealing/sealing.ts";
import { createBuiltCluster, signTogether } from "../../../support/built_cluster.ts";
import { operationOf, userOf } from "../../../support/sealed_cluster.ts";

const HEIGHT = Height.of(50);
const cluster = createBuiltCluster({ count: 4, seed: 70 });
cluster.generateKey();
const [node] = cluster.nodes;
if (node === undefined) throw new Error("a cluster has nodes");
const { parse } = node.replica;
const { verify: verifyEd25519 } = cluster.fixture.ed25519;
const tools = { parse, verifyEd25519, height: HEIGHT, rules: LATEST_RULES };

interface Signed {
  readonly user?: number;
  readonly signer?: number;
  readonly nonce?: number;
  readonly expiry?: number;
}

function signed({ user = 1, signer = user, nonce = 0, expiry = 50 }: Signed = {}): Uint8Array {
  return cluster.sign(user, { signer, nonce, expiryHeight: Height.of(expiry), operations: [operationOf({})] });
}

const openedOf = (groups: readonly (readonly Uint8Array[])[]): OpenResult => ({ ok: true, message: encodeBundle({ groups }) });

t.test("readBundle: a group of open transactions, well signed and in time, is parsed as it stands", async (t) => {
  const group = [signed({ nonce: 1 }), signed({ user: 2, nonce: 1 })];
  const { hasFailed, groups } = readBundle(openedOf([group, [signed({ nonce: 2 })]]), tools);
  t.notOk(hasFailed);
  t.equal(groups.length, 2);
  t.same(groups[0]?.hashes, group.map(hashTransaction));
  t.same(
    groups[0]?.transactions?.map(({ hash }) => hash),
    group.map(hashTransaction),
  );
});

const UNFIT: Readonly<Record<string, () => Uint8Array>> = {
  "what does not parse": () => new Uint8Array(80).fill(9),
  "a transaction that another key signed": () => signed({ signer: 2 }),
  "a transaction that expired at the height below": () => signed({ expiry: 49 }),
  "a sealed transaction": () => cluster.seal(3),
};

for (const [name, bytesOf] of Object.entries(UNFIT)) {
  t.test(`readBundle: ${name} makes its group unfit, and no other; the bundle has not failed`, async (t) => {
    const bytes = bytesOf();
    const good = signed({ user: 4 });
    const { hasFailed, groups } = readBundle(openedOf([[good, bytes], [good]]), tools);
    t.notOk(hasFailed);
    t.equal(groups[0]?.transactions, undefined);
    t.same(groups[0]?.hashes, [hashTransaction(good), hashTransaction(bytes)], "its names are told all the same");
    t.equal(groups[1]?.transactions?.length, 1);
  });
}

t.test("B10: readBundle: a group whose transactions are signed for it runs, and parts of it nowhere else", async (t) => {
  const swap = [signed({ nonce: 1 }), signed({ user: 2, nonce: 1 })];
  const bound = signTogether(swap);
  const [first, second] = bound as [Uint8Array, Uint8Array];
  const plain = signed({ user: 3 });
  const mixed = [signTogether([swap[0] as Uint8Array, plain])[0] as Uint8Array, plain];
  const isFit = (group: readonly Uint8Array[], rules: ProtocolRules = LATEST_RULES): boolean =>
    readBundle(openedOf([group]), { ...tools, rules }).groups[0]?.transactions !== undefined;
  t.ok(isFit(bound));
  t.ok(isFit(mixed), "a public transaction may stand with one that is signed for the group");
  t.strictSame(
    [[first], [second], [second, first], [first, second, plain], [first, plain]].map((group) => isFit(group)),
    [false, false, false, false, false],
  );
  t.notOk(isFit(bound, FIRST_RULES), "blocks of the first rules do not know it");
  for (const bytes of bound) {
    const parsed = parse(bytes);
    if (!parsed.ok || parsed.signature === undefined) throw new Error("it parses like any other");
    const { publicKey, message, signature } = parsed.signature;
    t.notOk(verifyEd25519(publicKey, message, signature), "no pool takes it");
  }
});

t.test("B10: readBundle: transactions that are signed alike take one check each, and both forms may alternate", async (t) => {
  const pair = (nonce: number) => [signed({ nonce }), signed({ user: 2, nonce })];
  const read = (groups: readonly (readonly Uint8Array[])[]) => {
    const counted = t.captureFn(verifyEd25519);
    const found = readBundle(openedOf(groups), { ...tools, verifyEd25519: counted }).groups;
    return { fit: found.map(({ transactions }) => transactions !== undefined), checks: counted.calls.length };
  };
  t.strictSame(read([pair(1), pair(2)]), { fit: [true, true], checks: 5 });
  t.strictSame(read([signTogether(pair(1)), signTogether(pair(2))]), { fit: [true, true], checks: 4 });
  t.strictSame(read([pair(1), signTogether(pair(2)), [signed({ signer: 2 })], pair(3)]).fit, [true, true, false, true]);
});

t.test("B8, readBundle: what did not open, or is no encoding of groups, has failed", async (t) => {
  const failed = { hasFailed: true, groups: [] };
  t.same(readBundle({ ok: false, reason: "badSeed" } as unknown as OpenResult, tools), failed);
  t.same(readBundle({ ok: true, message: new Uint8Array(256).fill(7) }, tools), failed);
  t.same(readBundle({ ok: true, message: encodeBundle({ groups: [] }) }, tools).groups, []);
});

t.test("B8, SL6, readBundle: one that operators gave back unopened runs nothing, and is no failure of its builder", async (t) => {
  t.same(readBundle({ ok: false, reason: "returned" }, tools), { hasFailed: false, groups: [] });
});

/** Answers each group that runs with a result by which it is known again. */
function createRecorder(): { readonly application: Application; readonly ran: ParsedTransaction[][] } {
  const ran: ParsedTransaction[][] = [];
  const execute = ({ bundle = [] }: ExecutableBlock) => {
    for (const group of bundle) ran.push([...group]);
    const results = bundle.map((group): GroupResult => {
      return { isIncluded: true, receipts: group.map(({ hash }) => ({ hash, code: 0, operationCodes: [] })) };
    });
    return { stateRoot: "00".repeat(32) as StateRoot, receipts: [], bundle: results };
  };
  return { application: { execute, query: createQuery(() => ({})) } as unknown as Application, ran };
}

t.test("applyBlock: only fit groups run, and each gets its own result, unfit ones among them", async (t) => {
  const { application, ran } = createRecorder();
  const [first, second] = [[signed({ nonce: 5 })], [signed({ user: 2, nonce: 5 }), signed({ user: 3, nonce: 5 })]];
  const unfit = [signed({ signer: 2 })];
  const header = { ...PLAIN_BLOCK, height: HEIGHT, timeMs: TimestampMs.of(1), proposer: ValidatorIndex.of(0), bundleCount: 1 };
  const validators = cluster.fixture.validators.set;
  const bid = { builder: userOf(0), value: 3n, bundle: new Uint8Array(1) } as Bid;
  const applied = applyBlock(
    { application, keygen: undefined, parse, verifyEd25519, validators },
    {
      header: header as unknown as BlockHeader,
      transactions: [],
      bid,
      lists: [],
      opened: [openedOf([unfit, first, unfit, second])],
      openings: [],
    },
  );
  const hashesOf = (group: readonly Uint8Array[]) => group.map(hashTransaction);
  t.same(
    ran.map((group) => group.map(({ hash }) => hash)),
    [hashesOf(first), hashesOf(second)],
  );
  t.same(
    applied.bundle?.map(({ result }) => (result === "unfit" || !result.isIncluded ? result : result.receipts.map(({ hash }) => hash))),
    ["unfit", hashesOf(first), "unfit", hashesOf(second)],
  );
  t.same(
    applied.bundleTransactions.map(({ hash }) => hash),
    hashesOf([...first, ...second]),
  );
  t.equal(applied.built?.failed, false);
});
