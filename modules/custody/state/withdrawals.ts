/** CU6: a withdrawal burns its amount and leaves a record. CU7: witnesses post their signatures of it, which the chain does not check. */

import type { ValuesOf } from "../../../ledger/modules/interface.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import type { custody, SignedRecord, WithdrawalRecord } from "../api.ts";
import { withdrawalIdOf } from "../crypto/hashes.ts";
import { addressBytesOf, isAddress, SIGNATURE_BYTES } from "../wire/terms.ts";
import { signatureSequenceOf } from "../wire/votes.ts";
import { booksOf, type CustodyContext, positionOf } from "./context.ts";
import { credit } from "./credits.ts";

type Withdraw = ValuesOf<typeof custody.operations.withdraw>;
type Sign = ValuesOf<typeof custody.operations.sign>;
type SignError = "notWitness" | "badSignature" | "withdrawalNotFound" | "staleRound";
type SignatureKey = ValuesOf<typeof custody.tables.signatures.key>;

export function withdraw(context: CustodyContext, { to, amount }: Withdraw): "ok" | "badAddress" | "badAmount" {
  const { tables, bank, parameters, sender, block, emit } = context;
  const { asset, withdrawalFee: fee } = parameters;
  if (!isAddress(to) || bytesEqual(to, parameters.contract)) return "badAddress";
  if (amount === 0n || amount > parameters.withdrawalMax) return "badAmount";
  bank.take({ asset, amount: amount + fee });
  const books = booksOf(context);
  books.issued -= amount + fee;
  books.unpaid += amount;
  const number = ++books.lastWithdrawal;
  const id = withdrawalIdOf(context.chainId, number);
  const { count, logHash } = books;
  tables.withdrawals.put({ id }, { number, account: sender.id, to, amount, count, logHash, timeMs: block.timeMs });
  emit.withdrawn({ account: sender.id, id, to, amount, fee });
  // CU5: the venue's account may not be open yet.
  credit(context, books, parameters.feeAccount, fee);
  tables.log.put({}, books);
  return "ok";
}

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

function signatureKeyOf(context: CustodyContext, { id, round, signature }: Sign): SignatureKey | SignError {
  const position = positionOf(context, context.sender.id);
  if (position < 0) return "notWitness";
  if (signature.length !== SIGNATURE_BYTES) return "badSignature";
  const record = context.tables.withdrawals.get({ id });
  if (record === undefined) return "withdrawalNotFound";
  return round === booksOf(context).round ? { number: record.number, position } : "staleRound";
}
