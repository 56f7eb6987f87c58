/** Full nodes and the requests that validators answer them: who asks a little too often is told to come again, who floods is banned, and an honest
 *  node never gets as far as either. */

import t, { type Test } from "tap";
import { NetworkError } from "../../p2p/errors.ts";
import { NETWORK_LIMITS, type NetworkLimits } from "../../p2p/limits.ts";
import { addressesOf, startCluster, startNode, type TestNode, until, validatorsOf } from "./support.ts";

/** Nothing else is asked meanwhile. */
const QUIET: NetworkLimits = { ...NETWORK_LIMITS, statusIntervalMs: 600_000 };
/** Of a node that paces itself for others than it has to do with. */
const HASTY: NetworkLimits = { ...QUIET, strangerRequestsPerSecond: 100_000 };

async function fullNodeOf(t: Test, limits: { readonly validator: NetworkLimits; readonly fullNode: NetworkLimits }) {
  const [validator] = (await startCluster(1, { limits: limits.validator })) as [TestNode];
  t.teardown(() => validator.network.stop());
  const peers = [addressesOf(validator, 0)];
  const fullNode = await startNode({ validators: validatorsOf(1), self: undefined, listen: [], peers, limits: limits.fullNode });
  t.teardown(() => fullNode.network.stop());
  await until("they are connected", () => fullNode.network.peers.length === 1 && validator.network.peers.length === 1);
  /** How often each thing came of asking so many times in a row. */
  const ask = async (count: number): Promise<ReadonlyMap<string, number>> => {
    const counts = new Map<string, number>();
    for (let index = 0; index < count; index++) {
      const bounds = { deadlineMs: 5_000, signal: new AbortController().signal };
      const outcome = await fullNode.network.request(validator.network.self, { type: "status" }, bounds).then(
        () => "answered",
        (error: unknown) => (error instanceof NetworkError ? error.code : String(error)),
      );
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
    }
    return counts;
  };
  return { validator, ask };
}

const isBanned = ({ events }: TestNode): boolean => events.some(({ code }) => code === "peerBanned");

t.test("requests: a full node asks a little too often, the excess is refused and costs nothing", async (t) => {
  const { validator, ask } = await fullNodeOf(t, { validator: QUIET, fullNode: HASTY });
  const counts = await ask(45);
  t.ok((counts.get("answered") ?? 0) >= 2 * QUIET.strangerRequestsPerSecond - 1, "what it may ask is answered");
  t.ok((counts.get("refused") ?? 0) > 0, "the rest is refused");
  t.equal(validator.network.peers[0]?.score, 0);
  t.notOk(isBanned(validator));
});

t.test("requests: a full node floods, it is banned", async (t) => {
  const limits = { ...QUIET, refusedRequestsPerSecond: 1 };
  const { validator, ask } = await fullNodeOf(t, { validator: limits, fullNode: HASTY });
  await ask(100);
  await until("the ban", () => isBanned(validator));
  t.equal(validator.network.peers.length, 0);
});

t.test("requests: an honest full node has much to ask, it waits by itself and is never refused", async (t) => {
  const { validator, ask } = await fullNodeOf(t, { validator: QUIET, fullNode: QUIET });
  const counts = await ask(200);
  t.ok((counts.get("answered") ?? 0) > 0);
  t.same([...counts.keys()].sort(), ["answered", "busy"]);
  t.equal(validator.network.peers[0]?.score, 0);
});
