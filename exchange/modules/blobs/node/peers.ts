/** The nodes that one request of a client may ask, this node among them. */

import { randomInt } from "node:crypto";
import type { ServiceContext } from "../../../../node/modules/service.ts";
import type { NodeCore } from "../../../../node/rpc/core.ts";
import { NetworkError } from "../../../../p2p/errors.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import type { Blob } from "./chain.ts";
import { decodeResponse, encodeRequest, PROTOCOL, type Request, type Response } from "./messages.ts";

/** Never rejects. */
export type Ask = (request: Request) => Promise<Response | "silent">;

interface OwnNode extends Pick<ServiceContext, "own"> {
  readonly respond: (request: Request) => Promise<Response>;
}

export interface Peers {
  /** By Ed25519 public key. */
  validator(key: string): Ask;
  /** Whoever may hold chunks of the blob. This node is first. The order of the others is random, so that they share the load. */
  holders(blob: Blob): readonly Ask[];
}

export function peersOf(core: Pick<NodeCore, "peers" | "exchanges" | "replica">, service: OwnNode): Peers {
  const askOf =
    (peer: PeerKey | undefined): Ask =>
    async (request) => {
      if (peer === undefined) return "silent";
      try {
        return decodeResponse(await core.exchanges.ask(peer, PROTOCOL, encodeRequest(request))) ?? "silent";
      } catch (error) {
        return error instanceof NetworkError && (error.code === "busy" || error.code === "refused") ? "busy" : "silent";
      }
    };
  return {
    validator: (key) =>
      key === service.own?.ed25519PublicKey && service.own.remoteSigner?.isActive !== false
        ? service.respond
        : askOf(core.exchanges.peerOf(key)),
    holders({ epoch }) {
      const { peers } = core;
      const validators = shuffled(peers.filter(({ validator }) => validator !== undefined));
      // A validator that has left is a full node now, and proves no key.
      const others = epoch === core.replica.epoch ? [] : shuffled(peers.filter(({ validator }) => validator === undefined));
      return [service.respond, ...[...validators, ...others].map(({ peer }) => askOf(peer))];
    },
  };
}

function shuffled<T>(items: readonly T[]): readonly T[] {
  const result: T[] = [];
  for (const item of items) result.splice(randomInt(result.length + 1), 0, item);
  return result;
}
