/** RS9: what a node says about its remote signer. The RPC may be public, so nothing here names the signer's address. */

import type { signerStatus } from "../../../types/rpc/status.ts";
import type { Infer } from "../../../types/schema/index.ts";
import type { NodeCore } from "../core.ts";
import { stopMessage } from "./stop_message.ts";

type SignerView = Pick<NodeCore, "replica" | "remoteSigner">;

/** Undefined with local keys. */
export function signerStatusOf(view: SignerView): Infer<typeof signerStatus> | undefined {
  const connection = view.remoteSigner?.connection;
  if (connection === undefined) return undefined;
  const why = signerMessage(view) ?? null;
  if (connection.type === "unreachable") return { role: "unreachable", node: null, holder: null, why };
  const role = connection.type === "standby" ? "standby" : view.replica.lease === "active" ? "active" : "waiting";
  const { you, holder } = connection.status;
  // The signer's last status can be older than the grant or the loss.
  return { role, node: you, holder: connection.type === "holder" ? you : holder === you ? null : (holder ?? null), why };
}

/** Why this node can neither sign nor take over. Undefined for the active node, for a standby that can, and with local keys. */
export function signerMessage({ replica, remoteSigner }: SignerView): string | undefined {
  const connection = remoteSigner?.connection;
  if (connection === undefined) return undefined;
  if (connection.type === "unreachable") {
    const seconds = Math.max(0, Math.floor((Date.now() - connection.sinceMs) / 1_000));
    return `this node has not reached its signer for ${seconds} s, so it follows as a full node and signs nothing; it keeps dialing, and its log has the reason`;
  }
  const { stop } = connection.status;
  if (stop !== undefined) return stopMessage({ stop, resumesAbove: undefined, isResuming: false, lease: "none" });
  if (connection.type === "standby" && remoteSigner?.hasQuorum === false)
    return "this standby reaches no quorum of the validators, so it could not take over; check its peers and their firewalls";
  return replica.lease === "waiting"
    ? "this node holds its signer's lease, and signs once it has caught up with the signer's record"
    : undefined;
}

/** RS9: a node without the lease is no validator. */
export const lacksLease = (replica: Pick<NodeCore["replica"], "lease"> | undefined): boolean => (replica?.lease ?? "active") !== "active";
