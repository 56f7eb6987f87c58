/** SP14: connects what needs checked CCs with the replica that makes them. */

import { setImmediate } from "node:timers/promises";
import type { Network } from "../../p2p/interface.ts";
import type { Cleanup } from "../shutdown.ts";
import type { InputQueue } from "./input_queue.ts";
import type { UnprovenBlocks } from "./unproven_blocks.ts";

/** Returns a cleanup to run before the driver stops. It gives the driver one more turn, in which the executed blocks are stored. */
export function passProofRequests(unproven: UnprovenBlocks, inputs: Pick<InputQueue, "submit">, network: Pick<Network, "peers">): Cleanup {
  const prove = (): void => inputs.submit({ type: "prove" });
  unproven.onWanted(prove);
  // Builders and full nodes get no commit votes.
  unproven.checkEachWhile(() => network.peers.some(({ validator }) => validator === undefined));
  return {
    name: "proofs",
    async run() {
      prove();
      await setImmediate();
    },
  };
}
