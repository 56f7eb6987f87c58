/** The client runs where only Web APIs are: browsers and functions at the edge. A worker stands for them, which has lost what Node adds to those. */

import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { Worker } from "node:worker_threads";
import t from "tap";
import { validatorsOf } from "../../client/genesis.ts";
import { accountFromSeed } from "../../client/keys.ts";
import { signOpen } from "../../client/open.ts";
import { transfer } from "../../client/operations.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { createLedger } from "../../ledger/ledger.ts";
import { blockHeaderCodec } from "../../types/blocks/block.ts";
import { Height } from "../../types/ids.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { STATES } from "../support/modules.ts";
import type { BareResult, BareTask } from "./bare_client.ts";
import { certify, FEE_ASSET, genesisWith, header, keyProof } from "./fake_node.ts";

t.test("client: without the globals of Node it verifies, signs, seals and bundles", async (t) => {
  const seed = new Uint8Array(32).fill(1);
  const account = accountFromSeed(seed);
  if (account === undefined) throw new Error("the seed has 32 bytes");
  const genesis = genesisWith([account.id]);
  const chainId = chainIdOf(genesis);
  const ledger = createLedger({ genesis, modules: STATES, chainId });
  const named = header({ executedRoot: ledger.root });
  const query = { account: account.id, asset: FEE_ASSET };
  const certified = {
    proof: ledger.query("accountProof", query).proof,
    header: blockHeaderCodec.encode(named),
    certificate: certificateCodec.encode(certify(genesis, named, { signers: [0, 1, 2] })),
  };
  const operation = transfer({ to: account.id, asset: FEE_ASSET, amount: 5n });
  const task: BareTask = {
    trust: { chainId, validators: validatorsOf(genesis) },
    keyProof: keyProof(genesis),
    shown: { ...query, certified },
    seed,
    operation,
  };
  const worker = new Worker(new URL("./bare_client.ts", import.meta.url), { workerData: task });
  t.teardown(() => worker.terminate());
  const [{ result, error }] = (await once(worker, "message")) as [{ readonly result?: BareResult; readonly error?: string }];
  t.equal(error, undefined);
  const expected = signOpen({ account, chainId, nonce: 0, expiryHeight: Height.of(12), feeMax: 9n, operations: [operation] });
  t.same(result?.open, expected.ok && expected.transaction.bytes, "the same bytes as elsewhere");
  t.match(result, { isSealed: true, isBundled: true, available: 10_000n });
});

/** What lends the Buffer, and what only codecs.ts loads. */
const INNER = new Set(["codecs.ts", "lent_buffer.ts", "account_proof_codec.ts"]);

t.test("client: any of its modules may be the first that a page loads", async (t) => {
  const folder = new URL("../../client/", import.meta.url);
  const without: string[] = [];
  const others: string[] = [];
  for (const name of readdirSync(folder).filter((each) => each.endsWith(".ts") && !INNER.has(each))) {
    const url = new URL(name, folder);
    const [first] = readFileSync(url, "utf8").match(/^import .*/m) ?? [];
    (first === 'import "./codecs.ts";' ? others : without).push(url.href);
  }
  // None of the first ones reaches a codec, and the others none that codecs.ts has not loaded, or they would ask for a Buffer.
  const worker = new Worker(new URL("./bare_import.ts", import.meta.url), { workerData: [...without, ...others] });
  t.teardown(() => worker.terminate());
  t.same(await once(worker, "message"), ["loaded"]);
});
