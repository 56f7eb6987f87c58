/** The traders of a testnet under faults, against a validator of the test's own making. */

import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import t from "tap";
import { fakeCore } from "../../../../test/node/rpc/fake_core.ts";
import { deriveAccounts } from "../../../../testnet/network/network_files.ts";
import { signedTransactionCodec } from "../../../../types/transactions/transaction.ts";
import { createMarketWorkload, type MarketWorkloadOptions } from "../sim/testnet/workload.ts";

t.test("L3: a maker waits while no validator serves, and asks for its nonce when that has run too far", async (t) => {
  const makers = deriveAccounts(new Uint8Array(32), 1).map((maker) => ({ ...maker, firstNonce: 5_000 }));
  const taken = Promise.withResolvers<number>();
  const server = createServer(async (request, response) => {
    const answer = (status: number, json: object) => response.writeHead(status).end(JSON.stringify(json));
    if (request.method === "GET") return answer(200, { ...makers[0], asset: 1, available: "1", nonces: { base: 3, used: [7] } });
    const sent = signedTransactionCodec.decode(await buffer(request));
    if (sent.ok && sent.value.payload.nonce < 512) taken.resolve(sent.value.payload.nonce);
    return answer(422, { error: { code: "nonceTooFar" } });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close().closeAllConnections());
  const validator = { validator: 0, rpc: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  let looks = 0;
  const workload = createMarketWorkload({
    ...({ files: { genesis: fakeCore().genesis } } as MarketWorkloadOptions),
    markets: 1,
    quotes: 0,
    makers,
    takers: [],
    finalHeight: () => 1,
    targets: () => (++looks <= 2 ? [] : [validator]),
  });
  workload.start();
  t.equal(await taken.promise, 8);
  await workload.stop();
});
