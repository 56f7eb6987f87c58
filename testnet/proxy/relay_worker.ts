/** Runs the relay on its own thread, so that a busy testnet process does not delay the validators' connections. */

import { parentPort } from "node:worker_threads";
import type { Distance } from "./delay_line.ts";
import { createRelay, type Pair } from "./relay.ts";

export type RelayOrder =
  | { readonly type: "route"; readonly id: number; readonly pair: Pair; readonly port: number; readonly distance: Distance | undefined }
  | { readonly type: "reset" | "halfOpen"; readonly pair: Pair }
  | { readonly type: "stall"; readonly pairs: readonly Pair[] };

/** The response to `route`. */
export interface RelayResponse {
  readonly id: number;
  readonly port: number;
}

const relay = createRelay();

parentPort?.on("message", (order: RelayOrder) => {
  if (order.type === "stall") relay.stall(order.pairs);
  else if (order.type !== "route") relay[order.type](order.pair);
  else
    void relay
      .route(order.pair, order.port, order.distance)
      .then((port) => parentPort?.postMessage({ id: order.id, port } satisfies RelayResponse));
});
