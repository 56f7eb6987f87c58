/** A model of the EVM side: the contract with its token in either version, on a chain that finalizes late and can reorganise.
 *  Signatures are hashes of the signer and the message. CU130: a test compares it with the real contract. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { assert } from "../../../../types/assert.ts";
import { asciiBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { ContractVersion, LogEntry } from "../wire/log.ts";
import type { EvmAddress } from "../wire/terms.ts";
import type { Deployment, SignedWithdrawal } from "../wire/typed_data.ts";
import { Bucket } from "./bucket.ts";

export interface ContractTerms {
  readonly dailyLimit: bigint;
  readonly payDelayMs: number;
}

interface ContractOptions {
  readonly version?: ContractVersion;
  readonly predecessor?: ContractModel;
  /** Left out: no limit and no delay. */
  readonly terms?: ContractTerms | undefined;
}

/** `since` is the length of the log at the request. */
export type ModelRequest = SignedWithdrawal & { readonly since: number; readonly payableAtMs: number };

export type Refusal =
  | "noQuorum"
  | "known"
  | "logMismatch"
  | "notPending"
  | "blacklisted"
  | "tokenFailed"
  | "badAmount"
  | "held"
  | "paused"
  | "tooEarly"
  | "aboveLimit"
  | "closed"
  | "aboveSurplus"
  | "unsupported";

const NO_TERMS: ContractTerms = { dailyLimit: 2n ** 256n, payDelayMs: 0 };
const NO_ADDRESS: EvmAddress = `0x${"00".repeat(20)}`;
const SOME_WALLET: EvmAddress = `0x${"5e".repeat(20)}`;
const KIND_BYTES = { deposit: "03", payment: "04", void: "05", cover: "06", return: "07", move: "08" } as const;

const word = (value: bigint | number): string => value.toString(16).padStart(64, "0");

/** The hash of each prefix of the log, from the empty one on. */
export function hashesOf({ evmChainId, contract }: Deployment, log: readonly LogEntry[]): readonly string[] {
  const hashes = [toHex<string>(sha256(fromHex(word(evmChainId) + contract.slice(2))))];
  for (const entry of log) hashes.push(hashAfter(hashes.at(-1) as string, entry));
  return hashes;
}

export function hashAfter(hash: string, { kind, subject, amount, address }: LogEntry): string {
  if (address === undefined) return toHex(sha256(fromHex(`${hash}${kind === "deposit" ? "01" : "02"}${subject}${word(amount)}`)));
  return toHex(sha256(fromHex(`${hash}${KIND_BYTES[kind]}${subject}${address.slice(2)}${word(amount).slice(40)}`)));
}

export const sumOf = (log: readonly LogEntry[], kind: LogEntry["kind"]): bigint =>
  log.reduce((sum, entry) => (entry.kind === kind ? sum + entry.amount : sum), 0n);

export function signatureOf(signer: EvmAddress, { id, to, amount, count, logHash }: SignedWithdrawal): Uint8Array {
  const hash = sha256(asciiBytes([signer, id, to, amount, count, logHash].join(" ")));
  return Uint8Array.of(...hash, ...hash, 27);
}

export const voidSignatureOf = (signer: EvmAddress, id: string): Uint8Array =>
  signatureOf(signer, { id, to: NO_ADDRESS, amount: 0n, count: 0, logHash: "void" });

export class ContractModel {
  readonly deployment: Deployment;
  readonly version: ContractVersion;
  /** The entries of its predecessors come first. */
  readonly log: LogEntry[];
  readonly hashes: string[];
  /** How many entries are its predecessors'. */
  readonly firstCount: number;
  /** How many entries are in finalized blocks. */
  finalized = 0;
  /** What the token keeps of each deposit. */
  tokenFee = 0n;
  readonly blacklist = new Set<EvmAddress>();
  /** By id. */
  readonly pending = new Map<string, ModelRequest>();
  readonly payDelayMs: number;
  /** Since the deployment. Its user advances it. */
  timeMs = 0;
  isPaused = false;
  #bucket: Bucket;
  /** The bucket before each of its own entries. */
  readonly #earlierBuckets: Bucket[] = [];
  #witnesses: readonly EvmAddress[];
  /** What has arrived without an entry of its own. */
  #unlogged = 0n;
  #firstBooked = 0n;
  #isHeld = false;
  #hasMoved = false;

  constructor(
    deployment: Deployment,
    witnesses: readonly EvmAddress[],
    { version = 1, predecessor, terms = NO_TERMS }: ContractOptions = {},
  ) {
    this.deployment = deployment;
    this.version = version;
    this.log = [...(predecessor?.log ?? [])];
    this.hashes = [...(predecessor?.hashes ?? hashesOf(deployment, []))];
    this.firstCount = this.log.length;
    this.#witnesses = witnesses;
    this.payDelayMs = terms.payDelayMs;
    this.#bucket = new Bucket({ limit: terms.dailyLimit, atMs: 0 });
  }

  get dailyLimit(): bigint {
    return this.#bucket.limit;
  }

  /** What the daily limit allows now. */
  get available(): bigint {
    return this.#bucket.availableAt(this.timeMs);
  }

  get balance(): bigint {
    if (this.#hasMoved) return 0n;
    const own = this.log.slice(this.firstCount);
    return this.#unlogged + sumOf(own, "deposit") + sumOf(own, "cover") - sumOf(own, "payment") - sumOf(own, "return");
  }

  /** What may be returned. The first contract returns nothing. */
  get surplus(): bigint {
    if (this.version === 1 || this.#hasMoved) return 0n;
    let booked = this.#firstBooked;
    for (const { kind, amount } of this.log.slice(this.firstCount)) {
      if (kind === "deposit" || kind === "cover") booked += amount;
      if (kind === "payment") booked = booked > amount ? booked - amount : 0n;
    }
    return this.balance - booked;
  }

  deposit(account: string, amount: bigint, from = SOME_WALLET): "ok" | Refusal {
    if (this.isPaused) return "paused";
    if (this.#hasMoved) return "closed";
    const arrived = amount - this.tokenFee;
    this.#append({ kind: "deposit", subject: account, amount: arrived }, from);
    this.#bucket = this.#bucket.plus(arrived, this.timeMs);
    return "ok";
  }

  /** Covers a deficit. With the first contract, that is a plain transfer. */
  cover(amount: bigint, owner = SOME_WALLET): void {
    if (this.version === 1) this.transfer(amount);
    else if (amount > 0n && !this.#hasMoved) this.#append({ kind: "cover", subject: word(0), amount }, owner);
  }

  transfer(amount: bigint): void {
    this.#unlogged += amount;
  }

  finalize(): void {
    this.finalized = this.log.length;
  }

  /** Reverts the blocks after this count, finalized or not. Returns their entries. */
  reorganise(count: number): readonly LogEntry[] {
    assert(count >= this.firstCount, "the model reverts no move");
    this.finalized = Math.min(this.finalized, count);
    this.hashes.length = count + 1;
    this.#bucket = this.#earlierBuckets.splice(count - this.firstCount)[0] ?? this.#bucket;
    for (const [id, { since }] of this.pending) if (since > count) this.pending.delete(id);
    return this.log.splice(count);
  }

  setWitnesses(witnesses: readonly EvmAddress[]): void {
    this.#witnesses = witnesses;
    this.pending.clear();
  }

  /** The owner enacts another limit. */
  setLimit(dailyLimit: bigint): void {
    this.#bucket = this.#bucket.withLimit(dailyLimit, this.timeMs);
    this.pending.clear();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    if (this.isPaused) this.pending.clear();
    this.isPaused = false;
  }

  /** An emergency rotation: nothing is paid until `passDelay`. */
  replaceWitnesses(witnesses: readonly EvmAddress[]): void {
    this.setWitnesses(witnesses);
    this.#isHeld = true;
  }

  passDelay(): void {
    this.#isHeld = false;
  }

  /** Moves the funds to a second contract, which takes over. */
  moveTo(deployment: Deployment, witnesses: readonly EvmAddress[]): ContractModel {
    const { balance, surplus } = this;
    const subject = word(BigInt(deployment.contract));
    this.#append({ kind: this.version === 1 ? "payment" : "move", subject, amount: balance - surplus }, deployment.contract);
    this.#hasMoved = true;
    this.pending.clear();
    const successor = new ContractModel(deployment, witnesses, { version: 2, predecessor: this, terms: this });
    successor.timeMs = this.timeMs;
    successor.#unlogged = balance;
    successor.#firstBooked = balance - surplus;
    successor.finalized = this.finalized;
    successor.tokenFee = this.tokenFee;
    for (const address of this.blacklist) successor.blacklist.add(address);
    return successor;
  }

  isPaid(id: string): boolean {
    return this.log.some(({ kind, subject }) => (kind === "payment" || kind === "return") && subject === id);
  }

  isVoided(id: string): boolean {
    return this.log.some(({ kind, subject }) => kind === "void" && subject === id);
  }

  request(record: SignedWithdrawal, signatures: readonly Uint8Array[]): "ok" | Refusal {
    if (this.isPaused) return "paused";
    if (this.#hasMoved) return "closed";
    if (this.version === 2 && (record.amount === 0n || record.amount >= 2n ** 96n)) return "badAmount";
    if (!this.#isQuorum(signatures, (address) => signatureOf(address, record))) return "noQuorum";
    if (this.pending.has(record.id) || this.#isUsed(record.id)) return "known";
    if (record.count < this.firstCount || this.hashes[record.count] !== record.logHash) return "logMismatch";
    if (this.#isReturn(record.id) && record.amount > this.surplus) return "aboveSurplus";
    this.pending.set(record.id, { ...record, since: this.log.length, payableAtMs: this.timeMs + this.payDelayMs });
    return "ok";
  }

  pay(id: string): "ok" | Refusal {
    if (this.isPaused) return "paused";
    const request = this.pending.get(id);
    if (request === undefined) return "notPending";
    if (this.#isHeld) return "held";
    if (this.timeMs < request.payableAtMs) return "tooEarly";
    if (request.amount > this.available) return "aboveLimit";
    if (this.#isReturn(id) && request.amount > this.surplus) return "aboveSurplus";
    if (this.blacklist.has(request.to)) return "blacklisted";
    if (request.amount > this.balance) return "tokenFailed";
    this.pending.delete(id);
    this.#append({ kind: this.#isReturn(id) ? "return" : "payment", subject: id, amount: request.amount }, request.to);
    this.#bucket = this.#bucket.plus(-request.amount, this.timeMs);
    return "ok";
  }

  void(id: string, signatures: readonly Uint8Array[]): "ok" | Refusal {
    if (this.version === 1) return "unsupported";
    if (this.#hasMoved) return "closed";
    if (this.#isUsed(id)) return "known";
    if (!this.#isQuorum(signatures, (address) => voidSignatureOf(address, id))) return "noQuorum";
    this.pending.delete(id);
    this.#append({ kind: "void", subject: id, amount: 0n }, NO_ADDRESS);
    return "ok";
  }

  /** A contract does not know the ids that its predecessor has used. */
  #isUsed(id: string): boolean {
    return this.log.some(({ kind, subject }, at) => at >= this.firstCount && kind !== "deposit" && kind !== "cover" && subject === id);
  }

  #isReturn(id: string): boolean {
    return this.version === 2 && /^f{24}/.test(id);
  }

  #isQuorum(signatures: readonly Uint8Array[], expectedOf: (signer: EvmAddress) => Uint8Array): boolean {
    const given = new Set(signatures.map((each) => toHex(each)));
    return 3 * this.#witnesses.filter((address) => given.has(toHex(expectedOf(address)))).length > 2 * this.#witnesses.length;
  }

  #append(bare: LogEntry, address: EvmAddress): void {
    const entry = this.version === 1 ? bare : { ...bare, address };
    this.log.push(entry);
    this.#earlierBuckets.push(this.#bucket);
    this.hashes.push(hashAfter(this.hashes.at(-1) as string, entry));
  }
}
