/** E11: a validator that has slept through changes of the set gets no links, and has to learn in another way that it is behind. */

import t from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createStatusExchange } from "../../p2p/peers/status_exchange.ts";

const link = (isUp: boolean) => ({ isUp, queueStatus: () => undefined, queuePing: () => undefined });
const PEERS = {
  linked: { identity: { validator: 1, key: "1" }, link: link(true) },
  refusing: { identity: { validator: 2, key: "2" }, link: link(false) },
  later: { identity: { key: "3" } },
  stranger: { identity: {} },
};

/** Whose status validator 0 is told of, with these peers connected. */
async function heardOf(names: readonly (keyof typeof PEERS)[], canSetChange = true): Promise<readonly string[]> {
  const observed: string[] = [];
  const all = names.map((key) => ({ ...PEERS[key], key, requestsOut: 0, connection: { direction: "inbound" } }));
  const exchange = createStatusExchange({
    limits: NETWORK_LIMITS,
    self: 0,
    validatorCount: () => 4,
    canSetChange,
    peers: { all },
    nowMs: () => 0,
    gossip: { update: () => undefined },
    handlers: { wantsGossip: () => true, currentStatus: () => ({}), onPeerStatus: (peer: string) => void observed.push(peer) },
    request: async () => ({ type: "status", status: {} }),
  } as unknown as Parameters<typeof createStatusExchange>[0]);
  exchange.tick(NETWORK_LIMITS.statusIntervalMs);
  await new Promise((resolve) => setTimeout(resolve, 0));
  return observed;
}

t.test("E11: createStatusExchange: a validator asks those that give it no link, and strangers never", async (t) => {
  t.same(await heardOf(["refusing", "later", "stranger"]), ["refusing", "later"]);
  t.same(await heardOf(["linked", "refusing", "later", "stranger"]), ["refusing"]);
  t.same(await heardOf(["refusing", "later"], false), [], "nor anybody where the set stays");
});
