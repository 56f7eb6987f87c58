/** CU6: a withdrawal burns its amount and leaves a record. CU7: witnesses post their signatures of it, which the chain does not check. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { custody, SignedRecord, WithdrawalRecord } from "../api.ts";
import { withdrawalIdOf } from "../crypto/hashes.ts";
import { bindsIdsToLog, hasDebts } from "../versions.ts";
import { presentFeeOf } from "../wire/books.ts";
import { addressBytesOf, isAddress, SIGNATURE_BYTES } from "../wire/terms.ts";
import { signatureSequenceOf } from "../wire/votes.ts";
import { booksOf, type CustodyContext, isInDeficit, needsRepair, positionOf, store } from "./context.ts";
import { credit, dueTo } from "./credits.ts";

type Withdraw = ValuesOf<typeof custody.operations.withdrawWithin>;
type WithdrawError = "badAddress" | "badAmount" | "underRepair" | "inDeficit" | "accountOwes" | "feeAboveMax";
export type Sign = ValuesOf<typeof custody.operations.sign>;
export type SignError = "notWitness" | "badSignature" | "withdrawalNotFound" | "staleRound";
type SignatureKey = ValuesOf<typeof custody.tables.signatures.key>;

export function withdraw(context: CustodyContext, { to, amount, feeMax }: Withdraw): "ok" | WithdrawError {
  const { tables, bank, parameters, sender, block, emit } = context;
  const { asset } = parameters;
  if (!isRecipient(context, to)) return "badAddress";
  if (amount === 0n || amount > parameters.withdrawalMax) return "badAmount";
  const controls = tables.controls.get({});
  if (controls !== undefined && needsRepair(context, controls)) return "underRepair";
  if (isInDeficit(context)) return "inDeficit";
  if (hasDebts(context.api.version) && dueTo(context, sender.id) < 0n) return "accountOwes";
  const fee = presentFeeOf(parameters, controls?.quotedFee ?? 0n);
  if (fee > feeMax) return "feeAboveMax";
  bank.take({ asset, amount: amount + fee });
  const books = booksOf(context);
  books.issued -= amount + fee;
  books.unpaid += amount;
  const number = ++books.lastWithdrawal;
  const id = withdrawalIdOf(context.chainId, number, bindsIdsToLog(context.api.version) ? books.logHash : undefined);
  const { count, logHash } = books;
  tables.withdrawals.put({ id }, { number, account: sender.id, to, amount, count, logHash, timeMs: block.timeMs });
  emit.withdrawn({ account: sender.id, id, to, amount, fee });
  // CU5: the venue's account may not be open yet.
  credit(context, books, context.issuing.successorOf(parameters.feeAccount), fee);
  store(context, books);
  return "ok";
}

/** CU18: only the account itself says where a wind-down pays its money. */
export function setExit(context: CustodyContext, address: Uint8Array): "ok" | "badAddress" {
  const account = context.sender.id;
  if (address.length === 0) context.tables.exits.delete({ account });
  else if (isRecipient(context, address)) context.tables.exits.put({ account }, { address });
  else return "badAddress";
  context.emit.exitSet({ account, address });
  return "ok";
}

/** AK10: a thief may have chosen the address, and can do so again until the very moment of the change. */
export function removeExit({ tables, emit }: CustodyContext, account: AccountId): void {
  if (!tables.exits.has({ account })) return;
  tables.exits.delete({ account });
  emit.exitSet({ account, address: new Uint8Array(0) });
}

const isRecipient = ({ parameters }: CustodyContext, to: Uint8Array): boolean =>
  isAddress(to) && !bytesEqual(to, parameters.contract) && !bytesEqual(to, parameters.token);

export function sign(context: CustodyContext, input: Sign): "ok" | SignError {
  const key = signatureKeyOf(context, input);
  if (typeof key === "string") return key;
  context.tables.signatures.put(key, { round: input.round, signature: input.signature });
  context.emit.signed({ id: input.id, witness: context.sender.id });
  return "ok";
}

/** CU5: a witness's first signature of a withdrawal in each round is free. */
export function freeSignature(context: CustodyContext, input: Sign): number | undefined {
  const key = signatureKeyOf(context, input);
  if (typeof key === "string" || signatureAt(context, key, input.round) !== undefined) return undefined;
  return signatureSequenceOf(key.number);
}

export function signatureAt({ tables }: CustodyContext, key: SignatureKey, round: number): Uint8Array | undefined {
  const row = tables.signatures.get(key);
  return row?.round === round ? row.signature : undefined;
}

export function withSignatures(context: CustodyContext, record: WithdrawalRecord & { readonly id: string }, round: number): SignedRecord {
  const signatures = context.witnesses.flatMap(({ account, address }, position) => {
    const signature = signatureAt(context, { number: record.number, position }, round);
    return signature === undefined ? [] : [{ witness: account, address: addressBytesOf(address), signature }];
  });
  return { ...record, signatures };
}

export function signatureKeyOf(context: CustodyContext, { id, round, signature }: Sign): SignatureKey | SignError {
  const position = positionOf(context, context.sender.id);
  if (position < 0) return "notWitness";
  if (signature.length !== SIGNATURE_BYTES) return "badSignature";
  const record = context.tables.withdrawals.get({ id });
  if (record === undefined) return "withdrawalNotFound";
  return round === booksOf(context).round ? { number: record.number, position } : "staleRound";
}
