/** The load of `testnet --application`. */

import { fileURLToPath } from "node:url";
import t from "tap";
import { scenario } from "../../../chaos/scenario/build.ts";
import { readTransaction } from "../../../chaos/workload/transaction_bytes.ts";
import { ed25519PublicKeyOf } from "../../../crypto/ed25519_sodium.ts";
import { loadApplication } from "../../../node/modules/application_file.ts";
import { createApplicationSource, loadApplicationLoad } from "../../../testnet/modules/application_load.ts";
import { toHex } from "../../../types/bytes.ts";
import { operationRunsOf } from "../../../types/modules/long_operation.ts";
import { transactionBatchCodec } from "../../../types/transactions/transaction_list.ts";
import { createFixture } from "../../support/simulator.ts";

const applicationFile = fileURLToPath(new URL("../../../examples/names.ts", import.meta.url));
const accounts = [1, 2, 3, 4].map((byte) => {
  const seed = new Uint8Array(32).fill(byte);
  return { account: toHex(ed25519PublicKeyOf(seed)), seed, firstNonce: 5 };
});

t.test("DM1: a lane's batch holds well-formed operations of the application, from the lane's senders with their next nonces", async (t) => {
  const { api } = await loadApplication(applicationFile);
  const { genesis } = createFixture(scenario("load").build(), "fast");
  const load = await loadApplicationLoad({ applicationFile, operationsPerTransaction: 2 }, accounts);
  const source = createApplicationSource(load, { genesis, accounts, lanes: 2 });
  const batch = transactionBatchCodec.decode(source.batch(1, 40)).value;
  const payloads = batch.map((bytes) => readTransaction(bytes).payload);
  t.same(
    payloads.map(({ sender, nonce }) => [sender, nonce]),
    payloads.map((_, at) => [accounts[1 + 2 * (at % 2)].account, 5 + Math.floor(at / 2)]),
  );
  const runs = payloads.flatMap(({ operations }) => operationRunsOf(operations).map(({ long }) => long));
  const layouts = Object.values(api.operations);
  t.equal(runs.length, 80);
  t.ok(runs.every(({ module, operation, payload }) => module === api.id && layouts[operation].decode(payload, 0) !== undefined));
  t.equal(new Set(runs.map(({ operation }) => operation)).size, layouts.length);
  t.ok(batch.every(({ length }) => length <= source.transactionBytes));
  t.equal(source.meanBytes(), batch.reduce((sum, { length }) => sum + length, 0) / 40);
});

t.test("loadApplicationLoad: without an application there is none", async (t) => {
  t.equal(await loadApplicationLoad({ operationsPerTransaction: 1 }, accounts), undefined);
});

t.test("TV7: more operations than fit a transaction are refused", async (t) => {
  const loading = loadApplicationLoad({ applicationFile, operationsPerTransaction: 1_024 }, accounts);
  await t.rejects(loading, { code: "usage", message: /^--operations-per-transaction must be at most \d+/ });
});
