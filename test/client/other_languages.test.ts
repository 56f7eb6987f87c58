/** The manual's pages for other languages: their vectors against the codecs, and their Python examples against a testnet. */

import { Buffer } from "node:buffer";
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { cancelOrder, createClient, markets, placeOrder, testnetAccount, transfer } from "../../client/index.ts";
import { testnetSeed } from "../../client/testnet.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { hashTransaction } from "../../crypto/hashes.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { toHex } from "../../types/bytes.ts";
import { encodeMarketOperation } from "../../types/markets/market_operation.ts";
import { buildTransaction, signingMessageOf } from "../../types/transactions/transaction.ts";
import { PEERS_FOLDER } from "../support/peers.ts";

t.setTimeout(180_000);

const vectors = blocksOf("docs/reference/transactions.md")
  .filter(({ markers }) => markers["tested-by"] === "test/client/other_languages.test.ts")
  .map(({ text }) => text);
const PYTHON_FOLDER = join(PEERS_FOLDER, "python");
const skip = existsSync(join(PYTHON_FOLDER, "nacl")) ? false : `PyNaCl is not installed in ${PYTHON_FOLDER}`;

t.test("the page's vectors are what the codecs give", async (t) => {
  const operations = [
    transfer({ to: "22".repeat(32), asset: 1, amount: 1_500_000n }),
    placeOrder({ subaccount: 3, market: 1, side: "sell", mode: "postOnly", price: 9_000, size: 2_000, tillMs: 1.8e12, id: 42 }),
  ];
  const sign = createEd25519Signer(testnetSeed(5));
  const expected = operations.map((operation) => {
    const envelope = { chainId: "11".repeat(32), sender: testnetAccount(5).id, nonce: 7, expiryHeight: 1_000, feeMax: 100n };
    const payload = { ...envelope, operations: [operation] };
    const message = signingMessageOf(payload);
    return `message${toHex(message)}signature${toHex(sign(message))}hash${hashTransaction(buildTransaction({ payload, sign }))}`;
  });
  t.same(
    vectors.map((text) => text.replaceAll(/\s/g, "")),
    expected,
  );
  const cancel = { kind: 39, flags: 0, index: 3, asset: 1, account: "00".repeat(32), amount: 0n, reference: 42 };
  t.same(cancelOrder({ subaccount: 3, market: 1, id: 42 }), cancel);
});

t.test("the page's table for market makers gives the codec's bytes", async (t) => {
  const page = readFileSync(join(import.meta.dirname, "../../docs/reference/transactions.md"), "utf8");
  const operations = {
    cancel: { type: "cancel", market: 9, keptSize: 5, openSize: 7, id: 2 ** 50 },
    "cancel all": { type: "cancelAll", market: 9, sides: "both", number: 2 ** 50 },
    quote: { type: "quote", market: 9, layer: 15, bid: 11, bidSize: 12, ask: 13, askSize: 14, tillMs: 1.8e12, number: 2 ** 50 },
    "dead man's switch": { type: "cancelAfterTime", timeMs: 1.8e12 },
  };
  for (const [title, operation] of Object.entries(operations)) {
    const [, kind, fields] = page
      .split("\n")
      .find((line) => line.startsWith(`| ${title} |`))
      .split(" | ");
    const values = { market: 0, ...operation, kind, subaccount: 3, sides: 3, option: 2 };
    const bytes = Buffer.alloc(64);
    for (const [, name, offset, length] of `kind 0 (1), subaccount 2 (2), market 4 (4), ${fields}`.matchAll(/(\w+)`? (\d+) \((\d)\)/g))
      bytes.set(new Uint8Array(BigUint64Array.of(BigInt(values[name])).buffer, 0, Number(length)), Number(offset));
    const envelope = { chainId: "11".repeat(32), sender: testnetAccount(5).id, nonce: 7, expiryHeight: 1_000, feeMax: 100n };
    const message = signingMessageOf({ ...envelope, operations: [encodeMarketOperation({ ...operation, subaccount: 3 })] });
    t.equal(toHex(bytes), toHex(message.slice(-64)), title);
  }
});

t.test("the cluster's Python example claims a name once", { skip }, async (t) => {
  const [example, output] = blocksOf("docs/build/other-languages.md").map(({ text }) => text);
  await using net = await startTestnet({ validators: 1, application: join(import.meta.dirname, "../../examples/names.ts") });
  t.equal(await runPython(example, net.url), output);
});

t.test("the exchange's Python example pays and places an order", { skip }, async (t) => {
  const [example, output] = blocksOf("exchange/docs/build/other-languages.md").map(({ text }) => text);
  await using net = await startTestnet({ validators: 1, markets: 1, makers: 1, takers: 0 });
  const client = createClient({ url: net.url, account: testnetAccount(5) }).use(markets);
  const payeeHas = async () => (await client.read((rpc) => rpc.account({ account: testnetAccount(6).id, asset: 1 }))).available;
  const before = await payeeHas();
  t.equal(await runPython(example, net.url), output);
  t.equal((await payeeHas()) - before, 1_500_000n);
  t.match(await client.markets.orders(), [{ id: 1, symbol: "ETH/USD", side: "buy", price: /^9(\.0*)?$/, size: /^2(\.0*)?$/ }]);
  t.ok(example.trimEnd().split("\n").length <= 20);
});

async function runPython(program, url) {
  const env = { ...process.env, PYTHONPATH: PYTHON_FOLDER, SEALSTONE_NODE: url, no_proxy: "*" };
  return (await promisify(execFile)("python3", ["-c", program], { env })).stdout;
}
