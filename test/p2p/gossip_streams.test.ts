/** Gossip between two nodes that have had two connections at once, as happens when both dial. A bare host with the second node's peer id makes the first
 *  connection, so that gossipsub's stream is certain to be on the one that then closes. */

import { multiaddr } from "@multiformats/multiaddr";
import t from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { addressesOf, hostOptions, nodeSeed, startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

const validators = validatorsOf(2);
const limits = { ...NETWORK_LIMITS, handshakeDeadlineMs: 60_000 };

/** Each call publishes other bytes: gossip hands equal ones over only after a pause. */
function hasGossipArrived(from: TestNode, to: TestNode): () => boolean {
  let count = 0;
  to.messages.length = 0;
  return () => {
    from.network.publishTransactions([new TextEncoder().encode(`${from.network.self} ${count++}`)]);
    return to.messages.some(({ from: sender, message }) => sender.type === "relay" && message.type === "transactions");
  };
}

for (const ending of ["close", "abort"] as const) {
  t.test(
    `Z8: the connection that had the gossip stream ends by ${ending}, gossip goes on over the other and nobody is dropped`,
    async (t) => {
      const validator = await startNode({ validators, self: ValidatorIndex.of(0), limits });
      const twin = await createHost({ ...hostOptions(1), limits }, () => false);
      await twin.start();
      t.teardown(() => Promise.all([twin.stop(), stopAll([validator])]));
      const first = await twin.dial(multiaddr(validator.network.addresses[0]));
      await until("gossip in both directions", () => first.streams.filter(({ protocol }) => protocol.startsWith("/meshsub/")).length === 2);
      const full = await startNode({ validators, self: undefined, nodeSeed: nodeSeed(1), peers: [addressesOf(validator, 0)], limits });
      t.teardown(() => stopAll([full]));
      await until("the second connection carries gossip", hasGossipArrived(full, validator));
      if (ending === "close") await first.close();
      else first.abort(new Error("a duplicate"));
      await until("gossip reaches the full node", hasGossipArrived(validator, full));
      const downs = [...validator.events, ...full.events].filter(({ code }) => code === "peerDown");
      t.strictSame(downs, []);
    },
  );
}
