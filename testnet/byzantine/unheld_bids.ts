/** A builder whose bids name an extra transaction that nobody has, so a proposer that accepts the bid cannot build its block. The rest of
 *  the builder is unchanged. */

import { randomBytes } from "node:crypto";
import { signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { bodyRootOf } from "../../crypto/hashes.ts";
import type { Machine, ReplaceableParts } from "../../node/machine/machine.ts";
import { createNetwork } from "../../p2p/network.ts";
import { assert } from "../../types/assert.ts";
import { bidSigningBytes, type OfferedBid } from "../../types/blocks/bid.ts";
import { toHex } from "../../types/bytes.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { createEffectCounter } from "../faults/effect_counts.ts";
import { withInstead } from "../faults/instead.ts";

/** The size of a transfer with one operation. */
const UNHELD_BYTES = 200;

/** `directory` is the builder's own. */
export function withUnheldBids(parts: Partial<ReplaceableParts>, directory: string): Partial<ReplaceableParts> {
  const effects = createEffectCounter(directory);
  const { wrapMachine, openNetwork = createNetwork } = parts;
  let machine: Machine | undefined;
  return {
    ...parts,
    wrapMachine(given) {
      machine = wrapMachine?.(given) ?? given;
      return machine;
    },
    async openNetwork(options) {
      const network = await openNetwork(options);
      return withInstead(network, {
        send(to, message) {
          const isBid = message.type === "bid" && machine !== undefined;
          network.send(to, isBid ? { type: "bid", ...withUnheld(message, machine as Machine) } : message);
          if (isBid) effects.count("unheldBids");
        },
      });
    },
  };
}

function withUnheld({ bid, tailHashes }: OfferedBid, { domain, identity }: Machine): OfferedBid {
  const hashes = [...tailHashes, toHex<TransactionHash>(new Uint8Array(randomBytes(32)))];
  const { signature: _, ...content } = bid;
  const { tailCount, tailBytes, gas } = content;
  const changed = {
    ...content,
    tailRoot: bodyRootOf(hashes),
    tailCount: tailCount + 1,
    tailBytes: tailBytes + UNHELD_BYTES,
    gas: gas + 1,
  };
  assert(identity.keys !== undefined, "a builder has its keys");
  const signature = signEd25519(identity.keys.ed25519Seed, bidSigningBytes(domain, changed));
  return { bid: { ...changed, signature }, tailHashes: hashes };
}
