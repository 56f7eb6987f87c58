/** OR9: an outbox entry under the final root is paid once, from its rollup's own escrow (OR1). */

import { provenExit } from "../crypto/keys.ts";
import { EXITS_PER_PAGE } from "../wire/terms.ts";
import { type Context, type Input, takeFee } from "./context.ts";

/** OR17: decoding and hashing a witness. */
const WITNESS_BYTES_PER_WORK = 10;

const positionOf = (entry: number) => ({
  page: Math.floor(entry / EXITS_PER_PAGE),
  byte: (entry % EXITS_PER_PAGE) >> 3,
  mask: 1 << (entry % 8),
});

export function isPaid({ tables }: Context, rollup: number, entry: number): boolean {
  const { page, byte, mask } = positionOf(entry);
  return ((tables.paid.get({ rollup, page })?.bits[byte] ?? 0) & mask) !== 0;
}

export function exit(context: Context, { rollup, entry, proof }: Input<"exit">) {
  const { tables, bank, emit } = context;
  const record = tables.rollups.get({ rollup });
  if (record === undefined) return "rollupNotFound";
  if (isPaid(context, rollup, entry)) return "alreadyPaid";
  context.work.charge(proof.length / WITNESS_BYTES_PER_WORK);
  const proven = provenExit(proof, entry, record.finalRoot);
  if (proven === undefined) return "badProof";
  const { asset, amount } = proven;
  const escrow = tables.escrows.get({ rollup, asset });
  if (escrow === undefined || escrow.held < amount) return "escrowShort";
  tables.escrows.put({ rollup, asset }, { ...escrow, held: escrow.held - amount, exited: BigInt.asUintN(128, escrow.exited + amount) });
  bank.pay(proven);
  const { page, byte, mask } = positionOf(entry);
  const known = tables.paid.get({ rollup, page })?.bits;
  if (known === undefined) takeFee(context, context.parameters.recordFee);
  const bits = known ?? new Uint8Array(EXITS_PER_PAGE / 8);
  tables.paid.put({ rollup, page }, { bits: bits.with(byte, (bits[byte] as number) | mask) });
  tables.rollups.put({ rollup }, { ...record, exits: record.exits + 1 });
  emit.exited({ ...proven, rollup, entry });
  return "ok";
}
