/** A closed node's peers. CN1 it admits only validators, registered builders and its own nodes. CN2 it dials its own nodes for ever, and
 *  knows each by the peer id that answered at its address. */

import { multiaddr } from "@multiformats/multiaddr";
import type { PeerKey } from "../../types/sender.ts";
import { describeError } from "../errors.ts";
import type { ClosedStatus } from "../interface.ts";
import type { NetworkOptions } from "../options.ts";
import type { DialResult } from "./dialer.ts";
import type { Candidate, Peer, PeerTable } from "./peer_table.ts";
import type { Sessions } from "./sessions.ts";

export interface Closed extends ClosedStatus {
  isOwn(peer: PeerKey): boolean;
  /** Counts a refusal. The identity may be merely claimed. */
  refuses(candidate: Pick<Candidate, "key" | "identity">): boolean;
  /** Dials missing own nodes, and drops the peers that are no longer admitted. */
  tick(nowMs: number): void;
}

interface Parts {
  readonly peers: Pick<PeerTable, "all" | "get">;
  readonly dial: Sessions["dial"];
  readonly drop: (peer: Peer, detail: string) => void;
}

interface OwnNode {
  readonly address: string;
  key: PeerKey | undefined;
  /** Infinite while a dial is under way. */
  dialAtMs: number;
  /** Why the last dial failed, and when to log that. */
  failure: { readonly reason: string; readonly reportAtMs: number } | undefined;
}

/** Undefined for a node that admits everybody. */
export function createClosed(network: NetworkOptions, { peers, dial, drop }: Parts): Closed | undefined {
  const { closed, handlers, limits, nowMs } = network;
  if (closed === undefined) return undefined;
  const { isValidatorKey = () => true } = closed;
  const nodes = [...new Set(closed.ownNodes)].map((address): OwnNode => ({ address, key: undefined, dialAtMs: 0, failure: undefined }));
  let refusedCount = 0;

  const isOwn = (peer: PeerKey): boolean => nodes.some(({ key }) => key === peer);
  const isConnected = ({ key }: OwnNode): boolean => key !== undefined && peers.get(key) !== undefined;

  function isAdmitted({ key, identity }: Pick<Candidate, "key" | "identity">): boolean {
    if (isOwn(key)) return true;
    if (identity.validator !== undefined && (identity.key === undefined || isValidatorKey(identity.key))) return true;
    if (identity.validator === undefined && identity.builder !== undefined && handlers.isBuilder(identity.builder)) return true;
    return closed?.isMember?.({ id: key, key: identity.key }) === true;
  }

  async function tryDial(node: OwnNode): Promise<DialResult> {
    try {
      return await dial(multiaddr(node.address), undefined, (key) => {
        node.key = key;
      });
    } catch (error) {
      return { ok: false, detail: describeError(error), isHopeless: true };
    }
  }

  /** Never rejects. */
  async function connect(node: OwnNode): Promise<void> {
    node.dialAtMs = Number.POSITIVE_INFINITY;
    const result = await tryDial(node);
    node.dialAtMs = nowMs() + limits.ownNodeRetryMs;
    const reportAtMs = node.failure?.reportAtMs ?? nowMs() + limits.unreachableMs;
    node.failure = result.ok ? undefined : { reason: result.detail, reportAtMs };
  }

  function report(node: OwnNode, atMs: number): void {
    if (node.failure === undefined || atMs < node.failure.reportAtMs) return;
    node.failure = { ...node.failure, reportAtMs: atMs + limits.unreachableRepeatMs };
    const detail = `no connection with own node ${node.address}: ${node.failure.reason}`;
    handlers.onEvent({ code: "peerUnreachable", detail, peer: undefined });
  }

  return {
    isOwn,
    refuses(candidate) {
      if (isAdmitted(candidate)) return false;
      refusedCount++;
      return true;
    },
    tick(atMs) {
      for (const peer of [...peers.all]) if (!isAdmitted(peer)) drop(peer, "a closed node no longer admits it");
      for (const node of nodes) {
        if (isConnected(node)) node.failure = undefined;
        else if (atMs >= node.dialAtMs) void connect(node);
        report(node, atMs);
      }
    },
    get ownNodes() {
      return nodes.map((node) => ({ address: node.address, isConnected: isConnected(node), reason: node.failure?.reason }));
    },
    get refusedCount() {
      return refusedCount;
    },
  };
}
