/** Sends invalid decryption shares (from other positions, with changed bytes, or different for each validator) and invalid proofs.
 *  Combining fails, a dispute identifies the bad share, and the others decrypt without it. It falsifies its shares and
 *  amounts of hidden sums too (HO4). */

import { toHex } from "../../types/bytes.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import type { PositionedShare, ProofBatch } from "../../types/sealing/decryption_message.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import { buildTransaction, signedTransactionCodec, type TransactionPayload } from "../../types/transactions/transaction.ts";
import { readRun } from "../modules/model_runs.ts";
import type { Stream } from "../trace/streams.ts";
import { createSample } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

const FALSE_BYTE = 14;

export function createCorruptedShares(): Strategy {
  const seen = createSample<Uint8Array>({ earlyMax: 8, lateMax: 32 });
  return {
    onSend(message, { to }, context) {
      const { view } = context.status;
      if (message.type === "transactions" && message.transactions.some((bytes) => freeOf(bytes, context)) && context.acts(view)) {
        context.note(view, `sends ${to} false shares of hidden sums`);
        return unchanged({ ...message, transactions: message.transactions.map((bytes) => falsified(bytes, context)) });
      }
      if (message.type !== "shares" && message.type !== "proofs") return unchanged(message);
      if (!context.acts(view)) return unchanged(message);
      const { stream } = context;
      const corrupt = (shares: readonly PositionedShare[]): readonly PositionedShare[] =>
        shares.map(({ position, share }) => ({
          position,
          share: stream.chance(0.6) ? corrupted(share, seen.pick(stream), stream) : share,
        }));
      if (message.type === "shares") {
        for (const { share } of message.shares) seen.add(share);
        context.note(view, `sends ${to} corrupted shares`);
        return unchanged({ ...message, shares: corrupt(message.shares) });
      }
      // Proofs are requested after a bad share. It responds with the truth, with bad shares again, or with an invalid proof.
      if (stream.chance(0.3)) return unchanged(message);
      context.note(view, `proves ${to} nothing`);
      return unchanged({ ...message, batches: message.batches.map((batch) => wrongBatch(batch, corrupt, stream)) });
    },
    onReceive(message) {
      if (message.type === "shares") for (const { share } of message.shares) seen.add(share);
      return [message];
    },
  };
}

/** MK41: the payload of one of its own free transactions. */
function freeOf(bytes: Uint8Array, { sealing }: ByzantineContext): TransactionPayload | undefined {
  const decoded = signedTransactionCodec.decode(bytes);
  const payload = decoded.ok && decoded.value.payload.nonce >= FREE_NONCE_MIN ? decoded.value.payload : undefined;
  return sealing !== undefined && payload?.sender === toHex(sealing.account) ? payload : undefined;
}

/** Changes a byte behind the numbers with which the operation begins, and signs again. */
function falsified(bytes: Uint8Array, context: ByzantineContext): Uint8Array {
  const payload = freeOf(bytes, context);
  const run = payload && readRun(payload.operations);
  if (payload === undefined || run === undefined || context.sealing === undefined) return bytes;
  const operations = encodeLongOperation({ ...run, payload: run.payload.with(FALSE_BYTE, (run.payload[FALSE_BYTE] as number) ^ 1) });
  return buildTransaction({ payload: { ...payload, operations }, sign: context.sealing.sign });
}

function corrupted(share: Uint8Array, other: Uint8Array | undefined, stream: Stream): Uint8Array {
  if (other !== undefined && stream.chance(0.6)) return other;
  const changed = share.slice();
  const at = stream.pick([0, 1, 2, 31]);
  changed[at] = (changed[at] as number) ^ (1 << stream.below(7));
  return changed;
}

function wrongBatch(
  { shares, proof }: ProofBatch,
  corrupt: (shares: readonly PositionedShare[]) => readonly PositionedShare[],
  stream: Stream,
): ProofBatch {
  if (stream.chance(0.5)) return { shares: corrupt(shares), proof };
  const changed = proof.slice();
  const at = stream.below(3);
  changed[at] = (changed[at] as number) ^ 1;
  return { shares, proof: changed };
}
