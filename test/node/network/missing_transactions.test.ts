/** FF13: requests for a block's missing transactions reach the one honest validator that has them, whatever the others answer. */

import { setImmediate } from "node:timers/promises";
import t from "tap";
import { hashTransaction } from "../../../crypto/hashes.ts";
import type { ReplicaInput } from "../../../engine/replica/interface.ts";
import { createSyncClient } from "../../../node/network/sync_client.ts";
import type { PeerInfo } from "../../../p2p/interface.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";

const WANTED = Uint8Array.of(1);
const REQUEST: SyncRequest = { type: "transactions", hashes: [hashTransaction(WANTED)] };

/** Peer N answers with `answers[N]`. Returns a function that sends a request and resolves to the peer whose response counted. */
function clientOf(answers: readonly (readonly Uint8Array[])[]) {
  const inputs: ReplicaInput[] = [];
  const client = createSyncClient({
    network: {
      peers: answers.map((_, validator) => ({ peer: `${validator}`, validator }) as unknown as PeerInfo),
      request: async (peer) => ({ type: "transactions", transactions: answers[Number(peer)] ?? [] }),
    },
    submit: (input) => inputs.push(input),
    onFailure: () => undefined,
    nowMs: () => 0,
  });
  return async (request: SyncRequest) => {
    client.perform({ type: "request", requestId: 1, candidates: [], request, deadlineMs: 60_000 });
    while (inputs.length === 0) await setImmediate();
    const input = inputs.pop();
    return input?.type === "response" ? input.from : undefined;
  };
}

t.test("FF13: a peer answers with other transactions, the next one is asked", async (t) => {
  const ask = clientOf([[Uint8Array.of(2)], [], [WANTED]]);
  const sources = new Set<string | undefined>();
  for (let round = 0; round < 50; round++) sources.add(await ask(REQUEST));
  t.same([...sources], ["2"]);
});

t.test("FF13: as many requests are repeated as there are peers, each still reaches every peer", async (t) => {
  const ask = clientOf([[], [], [], [], [], [WANTED]]);
  const sources = new Set<string | undefined>();
  // A round misses the holder with a chance of three quarters.
  for (let round = 0; round < 160 && !sources.has("5"); round++) {
    sources.add(await ask(REQUEST));
    for (let other = 0; other < 5; other++) await ask({ type: "transactions", hashes: [hashTransaction(Uint8Array.of(9, other))] });
  }
  t.ok(sources.has("5"));
});
