/** A model of the EVM side: the contract with its token (CU1, CU2, CU8, CU9, CU12), on a chain that finalizes late and can reorganise.
 *  Signatures are hashes of the signer and the message. It has no delays, bucket or pause, which only make the real contract stricter. */

import { sha256 } from "../../../crypto/hashes.ts";
import { asciiBytes, fromHex, toHex } from "../../../types/bytes.ts";
import type { LogEntry } from "../wire/log.ts";
import type { EvmAddress } from "../wire/terms.ts";
import type { Deployment, SignedWithdrawal } from "../wire/typed_data.ts";

export type Refusal = "noQuorum" | "known" | "logMismatch" | "notPending" | "blacklisted" | "tokenFailed";

const word = (value: bigint | number): string => value.toString(16).padStart(64, "0");

/** The hash of each prefix of the log, from the empty one on. */
export function hashesOf({ evmChainId, contract }: Deployment, log: readonly LogEntry[]): readonly string[] {
  const hashes = [toHex<string>(sha256(fromHex(word(evmChainId) + contract.slice(2))))];
  for (const entry of log) hashes.push(hashAfter(hashes.at(-1) as string, entry));
  return hashes;
}

export const hashAfter = (hash: string, { kind, subject, amount }: LogEntry): string =>
  toHex(sha256(fromHex(`${hash}${kind === "deposit" ? "01" : "02"}${subject}${word(amount)}`)));

export const sumOf = (log: readonly LogEntry[], kind: LogEntry["kind"]): bigint =>
  log.reduce((sum, entry) => (entry.kind === kind ? sum + entry.amount : sum), 0n);

export function signatureOf(signer: EvmAddress, { id, to, amount, count, logHash }: SignedWithdrawal): Uint8Array {
  const hash = sha256(asciiBytes([signer, id, to, amount, count, logHash].join(" ")));
  return Uint8Array.of(...hash, ...hash, 27);
}

export class ContractModel {
  readonly deployment: Deployment;
  readonly log: LogEntry[] = [];
  readonly hashes: string[];
  /** How many entries are in finalized blocks. */
  finalized = 0;
  /** What the token keeps of each deposit. */
  tokenFee = 0n;
  readonly blacklist = new Set<EvmAddress>();
  /** By id. `since` is the length of the log at the request. */
  readonly pending = new Map<string, SignedWithdrawal & { readonly since: number }>();
  #witnesses: readonly EvmAddress[];
  #gifts = 0n;

  constructor(deployment: Deployment, witnesses: readonly EvmAddress[]) {
    this.deployment = deployment;
    this.hashes = [...hashesOf(deployment, [])];
    this.#witnesses = witnesses;
  }

  get balance(): bigint {
    return this.#gifts + sumOf(this.log, "deposit") - sumOf(this.log, "payment");
  }

  deposit(account: string, amount: bigint): void {
    this.#append({ kind: "deposit", subject: account, amount: amount - this.tokenFee });
  }

  /** A plain transfer, by which the venue covers a deficit. */
  cover(amount: bigint): void {
    this.#gifts += amount;
  }

  finalize(): void {
    this.finalized = this.log.length;
  }

  /** Reverts the blocks after this count, finalized or not. Returns their entries. */
  reorganise(count: number): readonly LogEntry[] {
    this.finalized = Math.min(this.finalized, count);
    this.hashes.length = count + 1;
    for (const [id, { since }] of this.pending) if (since > count) this.pending.delete(id);
    return this.log.splice(count);
  }

  setWitnesses(witnesses: readonly EvmAddress[]): void {
    this.#witnesses = witnesses;
    this.pending.clear();
  }

  isPaid(id: string): boolean {
    return this.log.some(({ kind, subject }) => kind === "payment" && subject === id);
  }

  request(record: SignedWithdrawal, signatures: readonly Uint8Array[]): "ok" | Refusal {
    const given = new Set(signatures.map((each) => toHex(each)));
    const signers = this.#witnesses.filter((address) => given.has(toHex(signatureOf(address, record))));
    if (3 * signers.length <= 2 * this.#witnesses.length) return "noQuorum";
    if (this.pending.has(record.id) || this.isPaid(record.id)) return "known";
    if (this.hashes[record.count] !== record.logHash) return "logMismatch";
    this.pending.set(record.id, { ...record, since: this.log.length });
    return "ok";
  }

  pay(id: string): "ok" | Refusal {
    const request = this.pending.get(id);
    if (request === undefined) return "notPending";
    if (this.blacklist.has(request.to)) return "blacklisted";
    if (request.amount > this.balance) return "tokenFailed";
    this.pending.delete(id);
    this.#append({ kind: "payment", subject: id, amount: request.amount });
    return "ok";
  }

  #append(entry: LogEntry): void {
    this.log.push(entry);
    this.hashes.push(hashAfter(this.hashes.at(-1) as string, entry));
  }
}
