/** ZK6: checks a batch against the state and the owners' signatures, has its proof verified, and applies it. */

import { fromHex } from "../../../../types/bytes.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import { type AccountRecord, proofIntervalOf } from "../api.ts";
import { linkOf } from "../crypto/accounts.ts";
import { encodeJob, inputsOf } from "../crypto/statement.ts";
import { settlesWhenRetired } from "../versions.ts";
import { decodeBatch, type Place, transferBatchSigningBytes } from "../wire/batch.ts";
import { type Context, type Input, rollupsOf, versionOf } from "./context.ts";

type CheckedPlace = Place & { readonly account: AccountRecord };

export function settle(context: Context, { rollup, number, batch: bytes }: Input<"settle">) {
  const { tables, block, chainId, parameters } = context;
  const record = tables.rollups.get({ rollup });
  if (record === undefined) return "rollupNotFound";
  if (record.operator !== context.sender.id) return "notOperator";
  const scope = { chainId, rollup, shape: record.shape, version: versionOf(context), isRetired: record.isRetired };
  // ZK17: from version 2 on, the circuit lets a retired rollup settle all but transfers.
  if (record.isRetired && !settlesWhenRetired(scope.version)) return "rollupRetired";
  if (number !== record.batches + 1) return "staleBatch";
  // ZK9: one proof in a block, whatever the parameter says.
  const everyMs = Math.max(parameters.proofEveryMs, context.changes.listedProofs ? 1 : 0);
  const intervalMs = proofIntervalOf(everyMs, record, () => rollupsOf(context));
  if (record.triedAtMs !== 0 && block.timeMs < record.triedAtMs + intervalMs) return "tooSoon";
  const batch = decodeBatch(scope, bytes);
  if (batch === undefined) return "badBatch";
  const places: CheckedPlace[] = [];
  for (const place of batch.places) {
    const checked = checkPlace(context, rollup, place);
    if (typeof checked === "string") return checked;
    places.push(checked);
  }
  // ZK10: whatever a proof says, a rollup never pays out another's money.
  if (places.reduce((sum, { sheet }) => sum + (sheet?.withdrawal ?? 0n), 0n) > record.escrow) return "escrowTooSmall";
  const charge = (): void => tables.rollups.put({ rollup }, { ...(tables.rollups.get({ rollup }) ?? record), triedAtMs: block.timeMs });
  const job = encodeJob({ ...scope, inputs: inputsOf(scope, places), proof: batch.proof });
  if (!context.isProven(job, charge)) return "badProof";
  const paid = places.reduce((sum, place) => sum + applyPlace(context, { rollup, asset: record.asset }, place), 0n);
  tables.rollups.put({ rollup }, { ...record, triedAtMs: block.timeMs, batches: number, escrow: record.escrow - paid });
  context.emit.settled({ rollup, number, accounts: places.length, sheets: places.filter(({ sheet }) => sheet !== undefined).length });
  return "ok";
}

function checkPlace(context: Context, rollup: number, place: Place) {
  const { id, absorbed, sheet } = place;
  const account = context.tables.accounts.get({ rollup, id });
  if (account === undefined) return "noAccount";
  if (account.isExiting && disputeTimeOf(context.tables.clock) >= account.exitAtMs) return "exiting";
  if (absorbed > account.waiting) return "staleBatch";
  if (sheet === undefined) return { ...place, account };
  if (context.block.timeMs >= sheet.expiresAtMs) return "sheetExpired";
  const message = transferBatchSigningBytes({ chainId: context.chainId, rollup, id }, { ...sheet, previous: account.lastSheet });
  const key = fromHex(context.keyOf(account.owner));
  return context.verifyEd25519(key, message, sheet.signature) ? { ...place, account } : "badSignature";
}

/** Returns what has left the escrow. */
function applyPlace(context: Context, { rollup, asset }: { readonly rollup: number; readonly asset: number }, place: CheckedPlace): bigint {
  const { id, account, value, salt, commitment, absorbed, sheet } = place;
  const [{ owner, lastSheet: previous }, amount] = [account, sheet?.withdrawal ?? 0n];
  // An owner who closes the receiving account must not spoil everybody's proof.
  const isPaid = context.bank.tryPay({ to: owner, amount, asset }) === "ok";
  const waiting = account.waiting - absorbed + (isPaid ? 0n : amount);
  const lastSheet = sheet === undefined ? previous : linkOf({ chainId: context.chainId, rollup, id }, { ...sheet, previous });
  context.tables.accounts.put({ rollup, id }, { ...account, value, salt, waiting, lastSheet });
  if (commitment !== undefined) context.tables.commitments.put({ rollup, id }, { commitment });
  if (amount > 0n) context.emit.withdrawn({ rollup, id, owner, amount, isPaid });
  return isPaid ? amount : 0n;
}
