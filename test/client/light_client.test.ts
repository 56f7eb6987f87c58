/** A light client believes no node: each lie has its test. Real BLS and real proofs. */

import t from "tap";
import { createLightClient, type LightClientOptions, type LightFlaw } from "../../client/light_client.ts";
import { bodyRootOf, chainIdOf, hashHeader } from "../../crypto/hashes.ts";
import { createLedger } from "../../ledger/ledger.ts";
import { type BlockHeader, blockHeaderCodec } from "../../types/blocks/block.ts";
import { type AccountId, type ChainId, Height, TimestampMs, type TransactionHash } from "../../types/ids.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { STATES } from "../support/modules.ts";
import { certify, FEE_ASSET, genesisWith, header } from "./fake_node.ts";

const HOLDER = "5a".repeat(32) as AccountId;
const genesis = genesisWith([HOLDER]);
const chainId = chainIdOf(genesis);
const ledger = createLedger({ genesis, modules: STATES, chainId });
const transactions = ["01", "02", "03"].map((byte) => byte.repeat(32) as TransactionHash);
const NOW_MS = 1_000_000;
const SIGNERS = [0, 1, 2];

const blockAt = (height: number, change: Partial<BlockHeader> = {}): BlockHeader =>
  header({
    height: Height.of(height),
    timeMs: TimestampMs.of(NOW_MS - 1_000),
    executedHeight: Height.of(height - 1),
    executedRoot: ledger.root,
    bodyRoot: bodyRootOf(transactions),
    transactionCount: transactions.length,
    ...change,
  });

interface Lies {
  readonly chainId?: ChainId;
  readonly block?: Partial<BlockHeader>;
  readonly signers?: readonly number[];
  /** The certificate is over another header than the one shown. */
  readonly certified?: Partial<BlockHeader>;
  readonly flips?: "certificate" | "proof";
  readonly transactions?: readonly TransactionHash[];
  readonly height?: number;
}

const flipped = (bytes: Uint8Array): Uint8Array => {
  const changed = bytes.slice();
  changed[changed.length - 1] = (changed[changed.length - 1] as number) ^ 1;
  return changed;
};

/** A node at `height` that is honest but for `lies`, which a test may change meanwhile. */
function client(lies: { now: Lies }, nowMs = () => NOW_MS) {
  const ok = async <T>(value: T) => ({ ok: true, value }) as const;
  const shown = (height: number) => {
    const named = blockAt(height, lies.now.block);
    const over = lies.now.certified === undefined ? named : blockAt(height, lies.now.certified);
    const certificate = certificateCodec.encode(certify(genesis, over, { signers: lies.now.signers ?? SIGNERS }));
    return { header: blockHeaderCodec.encode(named), certificate: lies.now.flips === "certificate" ? flipped(certificate) : certificate };
  };
  const heightNow = (): number => lies.now.height ?? 12;
  const rpc = {
    genesis: () => ok({ chainId: lies.now.chainId ?? chainId, genesis }),
    status: () => ok({ finalHeight: Height.of(heightNow()) }),
    certificate: (height: Height) => ok(shown(height)),
    blockTransactions: () => ok(lies.now.transactions ?? transactions),
    account: (query: { readonly account: AccountId; readonly asset: number }) => {
      const { proof } = ledger.query("accountProof", query);
      return ok({ ...query, certified: { ...shown(heightNow()), proof: lies.now.flips === "proof" ? flipped(proof) : proof } });
    },
    transaction: () => ok({ type: "executed", height: Height.of(12), index: 1 }),
  } as unknown as LightClientOptions["rpc"];
  return createLightClient({ rpc, chainId, nowMs });
}

const HONEST: Lies = {};

t.test("createLightClient: what an honest node shows is proven", async (t) => {
  const light = client({ now: HONEST });
  t.match(await light.head(), { ok: true, value: 12 });
  t.match(await light.balance({ account: HOLDER, asset: FEE_ASSET }), { ok: true, value: 10_000n, header: { executedHeight: 11 } });
  t.match(await light.balance({ account: "00".repeat(32) as AccountId, asset: FEE_ASSET }), { ok: true, value: undefined });
  t.match(await light.place(transactions[1] as TransactionHash), { ok: true, value: { height: 12, index: 1 } });
});

t.test("createLightClient: a lying node is caught, whatever it lies about", async (t) => {
  const rows: readonly (readonly [lie: string, LightFlaw, Lies])[] = [
    ["another chain", "otherChain", { chainId: "77".repeat(32) as ChainId }],
    ["a forged certificate", "badSignature", { flips: "certificate" }],
    ["too few signers", "noQuorum", { signers: [0, 1] }],
    ["the certificate of another block", "otherBlock", { certified: { transactionCount: 1 } }],
    ["another validator set", "wrongEpoch", { block: { epoch: 1 } as unknown as Partial<BlockHeader> }],
    ["old data", "stale", { block: { timeMs: TimestampMs.of(NOW_MS - 31_000) } }],
  ];
  for (const [lie, reason, lies] of rows) t.match(await client({ now: lies }).head(), { ok: false, reason }, lie);
  const balance = await client({ now: { flips: "proof" } }).balance({ account: HOLDER, asset: FEE_ASSET });
  t.match(balance, { ok: false, reason: /wrongRoot|malformedProof/ }, "a wrong proof");
  const added = "04".repeat(32) as TransactionHash;
  const place = await client({ now: { transactions: [...transactions, added] } }).place(added);
  t.match(place, { ok: false, reason: "otherBody" }, "a transaction that the block does not have");
});

t.test("createLightClient: a node that goes back behind what was proven before is stale, however new its clock", async (t) => {
  const lies: { now: Lies } = { now: { height: 2_000 } };
  const light = client(lies);
  t.match(await light.head(), { ok: true, value: 2_000 });
  lies.now = { height: 1_999 };
  t.match(await light.head(), { ok: false, reason: "stale" });
  t.match(await light.balance({ account: HOLDER, asset: FEE_ASSET }), { ok: true }, "accounts are proven a little below");
  lies.now = { height: 999 };
  t.match(await light.balance({ account: HOLDER, asset: FEE_ASSET }), { ok: false, reason: "stale" });
});

t.test("createLightClient: a block that became final under a later one's certificate is proven by the headers between them", async (t) => {
  const first = blockAt(12);
  const second = blockAt(13, { parentHash: hashHeader(first) });
  const third = blockAt(14, { parentHash: hashHeader(second) });
  const blockBy = (headers: readonly BlockHeader[], { over = third, signers = SIGNERS } = {}) => {
    const certificate = certificateCodec.encode(certify(genesis, over, { signers }));
    const ok = async <T>(value: T) => ({ ok: true, value }) as const;
    const rpc = {
      genesis: () => ok({ chainId, genesis }),
      certificate: (height: Height) => ok({ header: blockHeaderCodec.encode(headers[height - 12] as BlockHeader), certificate }),
      blockTransactions: () => ok(transactions),
    } as unknown as LightClientOptions["rpc"];
    return createLightClient({ rpc, chainId }).block(first.height);
  };
  t.match(await blockBy([first, second, third]), { ok: true, header: { height: 12 } });
  t.match(await blockBy([{ ...first, bodyBytes: 1 }, second, third]), { reason: "otherBlock" });
  t.match(await blockBy([first, second, third], { signers: [0, 1] }), { reason: "noQuorum" });
  t.match(await blockBy([first], { over: blockAt(9_000) }), { reason: "notCertified" });
});
