/** RS22: a holder that waits for the end of an epoch (RS10) exchanges the shares of that epoch's final blocks. Every node that has opened
 *  them may be dead. Its consensus core stays that of a full node, so it signs no vote. */

import { ValidatorIndex } from "../../../types/ids.ts";
import type { Grant } from "../../../types/signer/messages.ts";
import { drainFinalQueue } from "../blocks/final_flow.ts";
import { armTimer, type Context } from "../context.ts";
import { isOwnValidator } from "../epochs/epochs.ts";
import { reopenAs } from "../sealing/decryption_flow.ts";
import type { Lease } from "./lease.ts";

/** Call it at the end of each step in which the holder waits. */
export function shareWhileWaiting(context: Context, lease: Lease, grant: Grant): void {
  const { sealing, consensus, epochContext, outbox } = context;
  if (sealing === undefined || (!consensus.hasEnded && grant.epoch <= epochContext.domain.epoch)) return;
  const own = lease.own && { ...lease.own, store: grant.store };
  const self = epochContext.validators.set.validators.findIndex((validator) => isOwnValidator(own, validator));
  if (self < 0) return;
  if (lease.sharing === undefined) outbox.effects.push({ type: "roleChanged", isActive: true });
  lease.sharing ??= { grant, spreadAtMs: 0 };
  if (sealing.self === undefined) {
    reopenAs(context, ValidatorIndex.of(self));
    drainFinalQueue(context);
  }
  spreadFinality(context, lease.sharing);
}

/** SL3: validators whose signers have not seen the epoch end hold their shares back, and need our votes for a CC of their own. */
function spreadFinality(context: Context, sharing: NonNullable<Lease["sharing"]>): void {
  const { nowMs, config, outbox, blocks } = context;
  if (nowMs >= sharing.spreadAtMs) {
    sharing.spreadAtMs = nowMs + config.consensus.resendMs;
    const certificate = blocks.finalQueue.at(-1)?.certificate;
    const boundary = sharing.grant.proofs.find((proof) => proof.type === "boundary");
    if (boundary?.proof.closing.epoch === context.epochContext.domain.epoch)
      outbox.effects.push({ type: "broadcastBoundary", proof: boundary.proof });
    else if (certificate !== undefined) outbox.effects.push({ type: "broadcastCertificate", certificate });
  }
  armTimer(context, "lease", Math.ceil(sharing.spreadAtMs - nowMs));
}

/** The lease has ended before we could take it. */
export function endSharing(context: Context, lease: Lease): void {
  lease.sharing = undefined;
  reopenAs(context, undefined);
  context.outbox.effects.push({ type: "roleChanged", isActive: false });
}
