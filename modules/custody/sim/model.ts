/** Custody once more, written from SPEC.md without its `state/`, `wire/` and `crypto/`. Only its results, events and tables are
 *  compared, so its queries answer nothing. */

import { sha256 } from "../../../crypto/hashes.ts";
import { rowsOf } from "../../../ledger/modules/funds.ts";
import { decoded, implement, type ModuleContext, type ModuleState, type ValuesOf } from "../../../ledger/modules/interface.ts";
import type { IssuingAccess } from "../../../ledger/modules/issuing.ts";
import { idText } from "../../../ledger/tables/record_layout.ts";
import { asciiBytes, fromHex, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { type CustodyLog, custody } from "../api.ts";

type Context = ModuleContext<typeof custody> & { readonly issuing: IssuingAccess };
type Input<Name extends keyof typeof custody.operations> = ValuesOf<(typeof custody.operations)[Name]>;
type Sum = "deposited" | "paid" | "issued" | "waiting" | "owed" | "unpaid" | "unmatched";

const ZERO = "0".repeat(64) as AccountId;
const KEPT = 65_536;
const hash = (hex: string): string => toHex(sha256(fromHex(hex)));
const word = (value: number): string => value.toString(16).padStart(64, "0");
const chunksOf = (bytes: Uint8Array, size: number): string[] => toHex(bytes).match(new RegExp(`.{1,${2 * size}}`, "g")) ?? [];

export const model: ModuleState = {
  ...implement(custody, (context: Context) => {
    const rules = new Rules(context);
    const pinned = [context.parameters.feeAccount, ...rules.witnesses];
    return {
      work: { operation: 8_192 },
      activate: () => rules.activate(),
      operations: {
        report: decoded(context, "report", (input) => rules.report(input)),
        sign: decoded(context, "sign", (input) => rules.sign(input)),
        withdraw: decoded(context, "withdraw", (input) => rules.withdraw(input)),
        retry: decoded(context, "retry", ({ account }) => rules.retry(account)),
      },
      free: { report: (input) => rules.freeReport(input), sign: (input) => rules.freeSignature(input) },
      // Execution asks only which operations have this hook, for their fee.
      urgent: { report: () => undefined, sign: () => undefined },
      queries: { status: () => undefined, withdrawal: () => undefined, open: () => undefined },
      callbacks: { pins: { isOwnerPinned: (words: Uint32Array, at: number) => pinned.includes(idText(words, at)) } },
    };
  }),
  issuesAsset: true,
};

class Rules {
  readonly witnesses: readonly AccountId[];
  readonly #context: Context;
  readonly #tables: Context["tables"];

  constructor(context: Context) {
    this.#context = context;
    this.#tables = context.tables;
    this.witnesses = chunksOf(context.parameters.witnesses, 52).map((each) => each.slice(0, 64) as AccountId);
  }

  get #log(): CustodyLog {
    return this.#tables.log.get({}) as CustodyLog;
  }

  activate(): void {
    const { parameters, issuing } = this.#context;
    const { terms, log, votes } = this.#tables;
    const before = terms.get({});
    if (before === undefined) {
      issuing.issue(parameters);
      const sums = { deposited: 0n, paid: 0n, issued: 0n, waiting: 0n, owed: 0n, unpaid: 0n, unmatched: 0n };
      const logHash = hash(word(parameters.evmChainId) + toHex(parameters.contract));
      log.put({}, { count: 0, logHash, round: 1, repairs: 0, lastWithdrawal: 0, alarms: 0, ...sums });
    }
    const isRepair = parameters.repair === this.#log.repairs + 1;
    if (isRepair) this.#repair();
    if (isRepair || (before !== undefined && toHex(before.witnesses) !== toHex(parameters.witnesses))) {
      this.#set({ round: this.#log.round + 1 });
      for (const key of rowsOf(votes)) votes.delete(key);
    }
    terms.put({}, parameters);
  }

  report(input: Input<"report">) {
    const error = this.#reportError(input);
    if (error !== undefined) return error;
    const { votes } = this.#tables;
    const { id: witness } = this.#context.sender;
    const { count } = this.#log;
    const fresh = this.#hashed(input).filter(({ entry }) => entry > count);
    const highest = Math.max(votes.get({ witness })?.highest ?? 0, count + fresh.length);
    votes.put({ witness }, { count, highest, hashes: fromHex(fresh.map(({ logHash }) => logHash).join("")) });
    const all = rowsOf(votes).flatMap(({ hashes }) => chunksOf(hashes, 32));
    for (const { entry, hex, logHash } of fresh) {
      const hasQuorum = 3 * all.filter((each) => each === logHash).length > 2 * this.witnesses.length;
      if (hasQuorum && entry === this.#log.count + 1) this.#apply(hex, logHash);
    }
    return "ok";
  }

  freeReport(input: Input<"report">): number | undefined {
    const last = input.count + input.entries.length / 65;
    const highest = this.#tables.votes.get({ witness: this.#context.sender.id })?.highest ?? 0;
    return this.#reportError(input) === undefined && last > highest ? 2 * last : undefined;
  }

  sign(input: Input<"sign">) {
    const key = this.#signatureKey(input);
    if (typeof key === "string") return key;
    this.#tables.signatures.put(key, input);
    this.#context.emit.signed({ id: input.id, witness: this.#context.sender.id });
    return "ok";
  }

  freeSignature(input: Input<"sign">): number | undefined {
    const key = this.#signatureKey(input);
    return typeof key === "string" || this.#tables.signatures.get(key)?.round === input.round ? undefined : 2 * key.number + 1;
  }

  withdraw({ to, amount }: Input<"withdraw">) {
    const { parameters, bank, sender, emit, block, chainId } = this.#context;
    const { asset, withdrawalFee: fee } = parameters;
    if (to.length !== 20 || ["0".repeat(40), toHex(parameters.contract)].includes(toHex(to))) return "badAddress";
    if (amount < 1n || amount > parameters.withdrawalMax) return "badAmount";
    bank.take({ asset, amount: amount + fee });
    const number = this.#log.lastWithdrawal + 1;
    const id = hash(toHex(asciiBytes("sealstone custody withdrawal")) + chainId + word(number));
    this.#tables.withdrawals.put({ id }, { ...this.#log, number, account: sender.id, to, amount, timeMs: block.timeMs });
    this.#set({ lastWithdrawal: number });
    this.#add({ issued: -amount - fee, unpaid: amount });
    emit.withdrawn({ account: sender.id, id, to, amount, fee });
    this.#credit(parameters.feeAccount, fee);
    return "ok";
  }

  retry(account: AccountId) {
    if (this.#due(account) <= 0n) return "nothingWaiting";
    this.#credit(account, 0n);
    return this.#due(account) === 0n ? "ok" : "stillWaiting";
  }

  #signatureKey({ id, round, signature }: Input<"sign">) {
    const position = this.witnesses.indexOf(this.#context.sender.id);
    const number = this.#tables.withdrawals.get({ id })?.number;
    if (position < 0) return "notWitness";
    if (signature.length !== 65) return "badSignature";
    if (number === undefined) return "withdrawalNotFound";
    return round === this.#log.round ? { number, position } : "staleRound";
  }

  #hashed({ count, logHash: first, entries }: Input<"report">) {
    let logHash = first;
    return chunksOf(entries, 65).map((hex, index) => {
      logHash = hash(logHash + hex);
      return { entry: count + index + 1, hex, logHash };
    });
  }

  #reportError(input: Input<"report">) {
    const { id: witness } = this.#context.sender;
    if (!this.witnesses.includes(witness)) return "notWitness";
    const hashed = this.#hashed(input);
    const last = hashed.at(-1);
    if (last === undefined || hashed.some(({ hex }) => !/^0[12].{128}$/.test(hex))) return "badEntries";
    const { count, logHash } = this.#log;
    if (input.count > count) return "reportAhead";
    if (last.entry <= count) return "nothingNew";
    if ((hashed.find(({ entry }) => entry === count) ?? input).logHash !== logHash) return "logMismatch";
    const own = chunksOf(this.#tables.votes.get({ witness })?.hashes ?? new Uint8Array(0), 32);
    return own.includes(last.logHash) ? "nothingNew" : undefined;
  }

  #apply(hex: string, logHash: string): void {
    const { emit, bank } = this.#context;
    const { entries, withdrawals, signatures } = this.#tables;
    const [isDeposit, subject, given] = [hex.startsWith("01"), hex.slice(2, 66) as AccountId, BigInt(`0x${hex.slice(66)}`)];
    const amount = given >> 96n === 0n ? given : 0n;
    const entry = this.#log.count + 1;
    const record = isDeposit ? undefined : withdrawals.get({ id: subject });
    const ofDeposit = subject === ZERO || subject === bank.account ? "badAccount" : "deposit";
    const ofPayment = record?.amount === amount ? "payment" : "unmatchedPayment";
    const effect = amount !== given ? "amountOutOfRange" : isDeposit ? ofDeposit : ofPayment;
    this.#set({ count: entry, logHash });
    this.#add({ [isDeposit ? "deposited" : "paid"]: amount, unmatched: effect === "unmatchedPayment" ? amount : 0n });
    let kept = { number: 0, account: ZERO, to: new Uint8Array(0) as Uint8Array, timeMs: 0 };
    if (effect === "deposit") {
      const owed = this.#tables.credits.get({ account: subject })?.owed ?? 0n;
      emit.deposited({ account: subject, entry, amount, repaid: owed > amount ? amount : owed });
      this.#credit(subject, amount);
    } else if (effect === "payment") {
      kept = record as typeof kept;
      withdrawals.delete({ id: subject });
      for (let position = 0; position < 16; position++) signatures.delete({ number: kept.number, position });
      this.#add({ unpaid: -amount });
      emit.paid({ account: kept.account, id: subject, entry, amount });
    } else {
      this.#set({ alarms: this.#log.alarms + 1 });
      emit.alarm({ entry, reason: effect, subject, amount });
    }
    if (entry > KEPT) entries.delete({ entry: entry - KEPT });
    entries.put({ entry }, { ...kept, effect, subject, amount, logHash });
  }

  #repair(): void {
    const { parameters, emit } = this.#context;
    const { entries, withdrawals } = this.#tables;
    const head = { count: parameters.repairCount, logHash: parameters.repairHash };
    for (const record of rowsOf(withdrawals)) if (record.count > head.count) withdrawals.put(record, { ...record, ...head });
    const undone = rowsOf(entries).filter(({ entry }) => entry > head.count);
    for (const row of undone.sort((left, right) => right.entry - left.entry)) {
      const { effect, subject, amount } = row;
      entries.delete(row);
      if (effect === "deposit") this.#setDue(subject as AccountId, this.#due(subject as AccountId) - amount);
      else if (effect === "payment") withdrawals.put({ id: subject }, { ...row, ...head });
      else this.#set({ alarms: this.#log.alarms - 1 });
      if (effect === "payment") this.#add({ paid: -amount, unpaid: amount });
      else this.#add(effect === "unmatchedPayment" ? { paid: -amount, unmatched: -amount } : { deposited: -amount });
    }
    emit.repaired({ repair: parameters.repair, ...head, undone: this.#log.count - head.count });
    this.#set({ ...head, repairs: parameters.repair });
  }

  #credit(to: AccountId, more: bigint): void {
    const { bank, issuing, emit, parameters } = this.#context;
    const { asset } = parameters;
    const amount = this.#due(to) + more;
    let openingCost: bigint | undefined;
    if (amount > 0n && bank.tryPay({ to, asset, amount }) === "ok") openingCost = 0n;
    else if (amount > 0n && asset === bank.feeAsset) openingCost = issuing.openWith({ to, amount });
    this.#setDue(to, openingCost === undefined ? amount : 0n);
    if (openingCost === undefined) return;
    this.#add({ issued: amount });
    emit.credited({ account: to, amount, openingCost });
  }

  #due(account: AccountId): bigint {
    const { waiting = 0n, owed = 0n } = this.#tables.credits.get({ account }) ?? {};
    return waiting - owed;
  }

  #setDue(account: AccountId, due: bigint): void {
    const { credits } = this.#tables;
    const { waiting = 0n, owed = 0n } = credits.get({ account }) ?? {};
    const row = due < 0n ? { waiting: 0n, owed: -due } : { waiting: due, owed: 0n };
    this.#add({ waiting: row.waiting - waiting, owed: row.owed - owed });
    if (due === 0n) credits.delete({ account });
    else credits.put({ account }, row);
  }

  #set(change: Partial<CustodyLog>): void {
    this.#tables.log.put({}, { ...this.#log, ...change });
  }

  #add(change: Partial<Record<Sum, bigint>>): void {
    const log = this.#log;
    this.#set(Object.fromEntries(Object.entries(change).map(([name, amount]) => [name, log[name as Sum] + amount])));
  }
}
