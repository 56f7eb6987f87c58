/** Runs the relay on its own thread, so that a busy testnet process does not delay the validators' connections. */

import { parentPort } from "node:worker_threads";
import type { FaultNameIn } from "../../chaos/faults/index.ts";
import type { Distance } from "./delay_line.ts";
import { createRelay, type Pair } from "./relay.ts";

/** The orders that get a number as their response: a port, or a count of connections. */
export type RelayRequest =
  | { readonly type: "route"; readonly pair: Pair; readonly port: number; readonly distance: Distance | undefined }
  | { readonly type: Exclude<FaultNameIn<"connections">, "freeze"> | "countHeld"; readonly pairs: readonly Pair[] };

export type RelayOrder = (RelayRequest & { readonly id: number }) | { readonly type: "stall"; readonly pairs: readonly Pair[] };

export interface RelayResponse {
  readonly id: number;
  readonly value: number;
}

const relay = createRelay();

async function respond(request: RelayRequest): Promise<number> {
  if (request.type === "route") return relay.route(request.pair, request.port, request.distance);
  const { type, pairs } = request;
  return type === "countHeld" ? relay.countHeld(pairs) : pairs.reduce((sum, pair) => sum + relay[type](pair), 0);
}

parentPort?.on("message", (order: RelayOrder) => {
  if (order.type === "stall") relay.stall(order.pairs);
  else void respond(order).then((value) => parentPort?.postMessage({ id: order.id, value } satisfies RelayResponse));
});
