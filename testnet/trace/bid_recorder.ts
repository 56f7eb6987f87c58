/** Records a real builder's bids as it sends them, with the content of their bundles, which nobody else knows until they are decrypted.
 *  It does not change the builder's behaviour. */

import { dirname } from "node:path";
import type { BundleInside } from "../../chaos/trace/events.ts";
import type { Machine, ReplaceableParts } from "../../node/machine/machine.ts";
import { createNetwork } from "../../p2p/network.ts";
import { decodeBundle } from "../../types/blocks/bid.ts";
import { toHex } from "../../types/bytes.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { createEffectCounter } from "../faults/effect_counts.ts";
import { withInstead } from "../faults/instead.ts";
import { nowUs } from "./now.ts";
import { createTraceWriter, TRACE_FILES_LIMITS } from "./trace_files.ts";
import { eventToText } from "./trace_text.ts";

export interface BidRecorderOptions {
  /** The directory for this builder's trace events, inside its own. */
  readonly directory: string;
  /** The builder's node index, which follows those of the validators. */
  readonly node: number;
}

/** A standing bid may be sent again for a while. */
const SEALED_MAX = 1_024;

export function withBidTrace(parts: Partial<ReplaceableParts>, { directory, node }: BidRecorderOptions): Partial<ReplaceableParts> {
  const { wrapMachine, openNetwork = createNetwork } = parts;
  const writer = createTraceWriter(directory, TRACE_FILES_LIMITS);
  const effects = createEffectCounter(dirname(directory));
  /** Plaintexts by their ciphertext. */
  const sealed = createBoundedMap<string, Uint8Array>(SEALED_MAX);

  function insideOf(bundle: Uint8Array): BundleInside {
    if (bundle.length === 0) return { type: "none" };
    const message = sealed.get(toHex(bundle));
    const decoded = message === undefined ? undefined : decodeBundle(message);
    return decoded === undefined ? { type: "unreadable" } : { type: "groups", groups: decoded.groups };
  }

  return {
    ...parts,
    wrapMachine: (given) => observeSeals(wrapMachine?.(given) ?? given, (bundle, message) => sealed.set(toHex(bundle), message)),
    async openNetwork(options) {
      const network = await openNetwork(options);
      return withInstead(network, {
        send(to, message) {
          if (message.type === "bid") {
            const { type: _, ...offered } = message;
            const inside = insideOf(offered.bid.bundle);
            writer.write(eventToText({ type: "bidMade", atUs: nowUs(), validator: node, leader: to, offered, inside }));
            effects.count("bids");
          }
          network.send(to, message);
        },
      });
    },
  };
}

function observeSeals(machine: Machine, observe: (ciphertext: Uint8Array, message: Uint8Array) => void): Machine {
  const { identity } = machine;
  const { sealing } = identity;
  if (sealing === undefined) return machine;
  const suite = withInstead(sealing.suite, {
    seal(request) {
      const ciphertext = sealing.suite.seal(request);
      observe(ciphertext, request.message);
      return ciphertext;
    },
  });
  return { ...machine, identity: { ...identity, sealing: { ...sealing, suite } } };
}
