/** A node whose chain grows when a test says so; each block has one payment. */

import { accountFromSeed, signOpen, transfer } from "../../../client/index.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import type { NodeCore, StoredBlock } from "../../../node/rpc/core.ts";
import { type AccountId, type BlockHash, type ChainId, Height } from "../../../types/ids.ts";
import { hostedWith } from "../../support/modules.ts";
import { fakeCore, hex } from "./fake_core.ts";

export const sender = accountFromSeed(new Uint8Array(32).fill(7));
export const PAYEE = hex("0a") as AccountId;

function payment(): Uint8Array {
  if (sender === undefined) throw new Error("a seed has 32 bytes");
  const operations = [transfer({ to: PAYEE, asset: 1, amount: 3n }), transfer({ to: hex("0b") as AccountId, asset: 1, amount: 4n })];
  const made = signOpen({ account: sender, chainId: hex("01") as ChainId, nonce: 0, expiryHeight: Height.of(9), feeMax: 9n, operations });
  if (!made.ok) throw new Error(made.reason);
  return made.transaction.bytes;
}

export function rethrow(error: unknown): never {
  throw error;
}

export function growing(oldest = 1) {
  const core = fakeCore();
  const { replica } = core;
  const first = core.blockAt(Height.of(1)) as StoredBlock;
  let height = Height.of(oldest);
  const blockAt = (at: Height): StoredBlock | undefined => {
    if (at < oldest || at > height) return undefined;
    const { block } = first;
    const blockHash = hex(at.toString(16).padStart(2, "0")) as BlockHash;
    return { ...first, blockHash, block: { ...block, header: { ...block.header, height: at }, transactions: [payment()] } };
  };
  const change: Partial<NodeCore> = {
    blockAt,
    oldestHeight: Height.of(oldest),
    get replica() {
      return { ...replica, executedHeight: height, provenHeight: height };
    },
  };
  const app = createRpcApp({
    modules: hostedWith(),
    core: Object.defineProperties(core, Object.getOwnPropertyDescriptors(change)),
    requestsMax: 4,
    onError: rethrow,
  });
  return {
    app,
    grow(to: number): void {
      height = Height.of(to);
    },
  };
}
