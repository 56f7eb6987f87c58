/** Who the nodes of a simulated cluster are to each other: peers, validators at the end of a direct link, or relays. */

import { nodeCountOf } from "../../chaos/scenario/check.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { validatorOfNode } from "../../chaos/scenario/signer_plan.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { Pairs } from "../signers/pairs.ts";
import type { Host } from "./host.ts";

export function createPeers(
  scenario: Scenario,
  parts: {
    readonly isSigning: (node: number) => boolean;
    readonly isUp: (from: number, to: number) => boolean;
    readonly pairs: () => Pairs | undefined;
  },
): Pick<Host, "peerOf" | "validatorOf" | "senderOf" | "linked" | "linkOf" | "connectSigner"> {
  const count = scenario.weights.length;
  const peers = Array.from({ length: nodeCountOf(scenario) }, (_, index) => (index < count ? `v${index}` : `b${index}`) as PeerKey);
  const indexOfPeer = new Map(peers.map((peer, index) => [peer, index]));
  const isBuilder = (node: number): boolean => validatorOfNode(scenario, node) === undefined;
  const hasLinks = (node: number): boolean => parts.isSigning(node) && linkOf(node) !== undefined;

  function linkOf(node: number): number | undefined {
    const pairs = parts.pairs();
    return pairs === undefined ? validatorOfNode(scenario, node) : pairs.linkOf(node);
  }

  return {
    peerOf: (validator) => peers[validator] as PeerKey,
    validatorOf: (peer) => indexOfPeer.get(peer),
    senderOf(from, receiver) {
      const peer = peers[from] as PeerKey;
      const link = linkOf(from);
      const isDirect = hasLinks(from) && (isBuilder(receiver) || (hasLinks(receiver) && linkOf(receiver) !== link));
      return isDirect ? { type: "validator", validator: ValidatorIndex.of(link as number), peer } : { type: "relay", peer };
    },
    linked: (node) => peers.flatMap((_, other) => (!isBuilder(other) && parts.isUp(node, other) ? [ValidatorIndex.of(other)] : [])),
    linkOf,
    connectSigner: (remote) => parts.pairs()?.connect(remote),
  };
}
