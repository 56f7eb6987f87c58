/** The validators' holders in a simulated cluster. Each runs the node's code on its own validator's ledger, so it lags, crashes and
 *  replays with it. A write takes a while, and is lost if the validator stops before. */

import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import type { SimulatedNodes } from "../../../../chaos/workload/module_workload.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ChainId } from "../../../../types/ids.ts";
import type { ValidatorSet } from "../../../../types/votes/validator_set.ts";
import { blobReaderOf } from "../node/chain.ts";
import { type ChunkDisk, createHolder, type Holder } from "../node/holder.ts";
import { receiptSignerOf } from "../node/receipts.ts";

export interface SimulatedHolder {
  /** The Ed25519 public key. */
  readonly key: string;
  /** The runs that would survive a power cut, by blob. */
  readonly synced: Map<number, Uint8Array>;
  /** Undefined while the validator is down. */
  running: { readonly holder: Holder; readonly ledger: Ledger; timeMs: number } | undefined;
}

export interface HoldersOptions {
  readonly nodes: SimulatedNodes;
  readonly chainId: ChainId;
  readonly setOf: (epoch: number) => ValidatorSet | undefined;
  readonly afterWrite: (act: () => void) => void;
}

export function createHolders({ nodes, chainId, setOf, afterWrite }: HoldersOptions) {
  const holders = nodes.keys.map(({ ed25519PublicKey: key }): SimulatedHolder => ({ key, synced: new Map(), running: undefined }));

  function start(own: SimulatedHolder, node: number): SimulatedHolder["running"] {
    const [ledger, keys] = [nodes.applicationOf(node) as Ledger | undefined, nodes.keys[node]];
    if (ledger === undefined || keys === undefined) return undefined;
    const disk: ChunkDisk = {
      numbers: () => [...own.synced.keys()].sort((left, right) => left - right),
      write: (number, bytes, done) =>
        afterWrite(() => {
          if (own.running !== running) return;
          own.synced.set(number, bytes);
          done();
        }),
      remove: (number) => void own.synced.delete(number),
    };
    const chain = { ...blobReaderOf(ledger), chainId, setOf, timeMs: (): number => running.timeMs };
    const signBls = (message: Uint8Array): Uint8Array => nodes.bls.sign(keys.blsSecretKey, message);
    const running = { holder: createHolder({ chain, disk, own: receiptSignerOf({ ...keys, signBls }, chainId) }), ledger, timeMs: 0 };
    return running;
  }

  return {
    holders,
    observe(event: TraceEvent): void {
      const own = "validator" in event && event.validator !== undefined ? holders[event.validator] : undefined;
      if (own === undefined) return;
      if (event.type === "stopped") own.running = undefined;
      if (event.type !== "finalized") return;
      // State sync gives a validator a new ledger.
      if (own.running?.ledger !== nodes.applicationOf(event.validator)) own.running = start(own, event.validator);
      if (own.running === undefined) return;
      own.running.timeMs = event.blocks.at(-1)?.header.timeMs ?? own.running.timeMs;
      while (own.running.holder.sweep());
    },
  };
}
