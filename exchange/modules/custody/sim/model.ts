/** Custody once more, written from SPEC.md without its `state/`, `wire/` and `crypto/`. Only its results, events and tables are
 *  compared, so its queries answer nothing. This file has the handlers and the withdrawals. */

import { decoded, type Handlers, implement, type ModuleState, type PendingOperation } from "../../../../ledger/modules/interface.ts";
import { idText } from "../../../../ledger/tables/record_layout.ts";
import { asciiBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { custody } from "../api.ts";
import { type Context, chunksOf, hash, type Input, ModelBooks, word, ZERO } from "./model_books.ts";
import { activate, freeReport, report } from "./model_log.ts";
import * as repairs from "./model_repair.ts";

type Result = "ok" | keyof typeof custody.errors;

const nothing = (): undefined => undefined;
const noLists = (): Result => "noLists";

export const model: ModuleState = {
  ...implement(custody, (context: Context) => {
    const books = new ModelBooks(context);
    const pinned = [context.parameters.feeAccount, ...books.witnesses];
    return {
      work: { operation: 8_192, admit: 64 },
      activate: () => activate(books),
      migrate: () => books.set({ chainId: context.chainId, isRestricted: false }),
      ...(context.parameters.repair > 0 && !books.isBounded && { admit: (operation: PendingOperation) => repairs.admit(books, operation) }),
      operations: operationsOf(books),
      free: freeOf(books),
      // Execution asks only which operations have this hook, for their fee.
      urgent: { report: nothing, sign: nothing, stop: nothing },
      queries: { status: nothing, withdrawal: nothing, open: nothing, overview: nothing, voiding: nothing, withholdings: nothing },
      callbacks: {
        keyChanges: {
          onKeyChange(account: AccountId) {
            if (!books.isFirstVersion && books.tables.exits.delete({ account }))
              context.emit.exitSet({ account, address: new Uint8Array(0) });
          },
        },
        pins: { isOwnerPinned: (words: Uint32Array, at: number) => pinned.includes(idText(words, at)) },
      },
    };
  }),
  issuesAsset: true,
};

function operationsOf(books: ModelBooks): Handlers<typeof custody>["operations"] {
  const { context } = books;
  const by = <Name extends keyof typeof custody.operations>(name: Name, rule: (books: ModelBooks, input: Input<Name>) => Result) =>
    decoded(context, name, (input) => {
      const result = rule(books, input);
      books.liftRestriction();
      return result;
    });
  return {
    report: by("report", report),
    sign: by("sign", sign),
    withdraw: by("withdraw", (_, input) => withdraw(books, { ...input, feeMax: context.parameters.withdrawalFee })),
    retry: by("retry", retry),
    withdrawWithin: by("withdrawWithin", withdraw),
    cancel: by("cancel", cancel),
    signVoid: by("signVoid", signVoid),
    setExit: by("setExit", setExit),
    quoteFee: by("quoteFee", repairs.quoteFee),
    stop: by("stop", repairs.stop),
    resume: by("resume", repairs.resume),
    cover: by("cover", repairs.cover),
    reclaim: by("reclaim", repairs.reclaim),
    approve: by("approve", books.hasLists ? repairs.approve : noLists),
    confirm: by("confirm", books.hasLists ? repairs.confirm : noLists),
    recover: by("recover", books.hasLists ? repairs.recover : noLists),
    reopen: by("reopen", repairs.reopen),
    repay: by("repay", () => repairs.collect(books, context.sender.id)),
    reimburse: by("reimburse", reimburse),
  };
}

function freeOf(books: ModelBooks): NonNullable<Handlers<typeof custody>["free"]> {
  const first = 2 ** 50;
  return {
    report: (input) => freeReport(books, input),
    sign(input) {
      const key = signatureKey(books, input);
      return typeof key === "string" || books.tables.signatures.get(key)?.round === input.round ? undefined : 2 * key.number + 1;
    },
    signVoid(input) {
      const key = signatureKey(books, input);
      return typeof key === "string" || (voidOf(books, input.id).signers >> key.position) % 2 === 1 ? undefined : first + 4 * key.number;
    },
    quoteFee() {
      const { quotedAtMs } = repairs.ballotOf(books);
      return books.position < 0 || books.context.block.timeMs - quotedAtMs < 600_000 ? undefined : first + 4 * quotedAtMs + 1;
    },
    stop: () => (repairs.hasStopLeft(books) && repairs.stopError(books) === undefined ? first + 8 * books.log.round + 2 : undefined),
    resume: () => ((books.controls.stoppingWitnesses & repairs.bitOf(books)) > 0 ? first + 8 * books.log.round + 6 : undefined),
    approve(input) {
      const isFirst =
        books.hasLists && repairs.approvalError(books, input) === undefined && repairs.ballotOf(books).progress < input.progress;
      return isFirst ? first + 4 * input.progress + 3 : undefined;
    },
  };
}

const isBadAddress = ({ context: { parameters } }: ModelBooks, to: Uint8Array): boolean =>
  to.length !== 20 || ["0".repeat(40), toHex(parameters.contract), toHex(parameters.token)].includes(toHex(to));

function withdraw(books: ModelBooks, { to, amount, feeMax }: Input<"withdrawWithin">): Result {
  const { parameters, bank, sender, emit, block, chainId } = books.context;
  const { fee, log, isFirstVersion } = books;
  if (isBadAddress(books, to)) return "badAddress";
  if (amount < 1n || amount > parameters.withdrawalMax) return "badAmount";
  if (books.isClosed) return "underRepair";
  if (books.isBounded && books.uncovered > 0n) return "inDeficit";
  if (!isFirstVersion && books.due(sender.id) < 0n) return "accountOwes";
  if (feeMax < fee) return "feeAboveMax";
  bank.take({ asset: parameters.asset, amount: amount + fee });
  const number = log.lastWithdrawal + 1;
  const id = hash(toHex(asciiBytes("sealstone custody withdrawal")) + chainId + word(number) + (isFirstVersion ? "" : log.logHash));
  books.tables.withdrawals.put({ id }, { ...log, number, account: sender.id, to, amount, timeMs: block.timeMs });
  if (!isFirstVersion) books.madeAt.set(id, block.height);
  books.set({ lastWithdrawal: number });
  books.add({ issued: -amount - fee, unpaid: amount });
  emit.withdrawn({ account: sender.id, id, to, amount, fee });
  books.credit(books.context.issuing.successorOf(parameters.feeAccount), fee);
  return "ok";
}

function retry(books: ModelBooks, { account }: Input<"retry">): Result {
  if (books.due(account) <= 0n) return "nothingWaiting";
  books.credit(account, 0n);
  return books.due(account) === 0n ? "ok" : "stillWaiting";
}

function reimburse(books: ModelBooks, { entry }: Input<"reimburse">): Result {
  const { bank, parameters, sender, emit } = books.context;
  const account = books.tables.withheld.get({ entry })?.account ?? ZERO;
  if (account === ZERO || account === bank.account) return "nothingWithheld";
  const amount = books.setWithheld(entry);
  bank.take({ asset: parameters.asset, amount });
  books.add({ issued: -amount });
  emit.reimbursed({ account, entry, amount, by: sender.id });
  books.credit(account, amount);
  return "ok";
}

function signatureKey({ position, tables, log }: ModelBooks, { id, round, signature }: Input<"sign">) {
  const number = tables.withdrawals.get({ id })?.number;
  if (position < 0) return "notWitness";
  if (signature.length !== 65) return "badSignature";
  if (number === undefined) return "withdrawalNotFound";
  return round === log.round ? { number, position } : "staleRound";
}

function sign(books: ModelBooks, input: Input<"sign">): Result {
  const key = signatureKey(books, input);
  if (typeof key === "string") return key;
  books.tables.signatures.put(key, input);
  books.context.emit.signed({ id: input.id, witness: books.context.sender.id });
  return "ok";
}

function voidOf({ tables, log, witnesses }: ModelBooks, id: string) {
  const blank = { round: log.round, signers: 0, signatures: new Uint8Array(65 * witnesses.length) };
  const row = tables.voids.get({ id }) ?? { ...blank, isCancelled: false };
  return row.round < log.round ? { ...row, ...blank } : row;
}

function cancel(books: ModelBooks, { id }: Input<"cancel">): Result {
  const { withdrawals, held, voids } = books.tables;
  const account = withdrawals.get({ id })?.account;
  if (held.has({ id })) return "underRepair";
  if (account === undefined) return "withdrawalNotFound";
  if (account !== books.context.sender.id) return "notOwner";
  if (!books.controls.canVoid) return "cannotVoid";
  if (voidOf(books, id).isCancelled) return "nothingNew";
  voids.put({ id }, { ...voidOf(books, id), isCancelled: true });
  books.context.emit.cancelled({ account, id });
  return "ok";
}

function signVoid(books: ModelBooks, input: Input<"signVoid">): Result {
  const key = signatureKey(books, input);
  if (typeof key === "string") return key;
  const row = voidOf(books, input.id);
  const signatures = fromHex(chunksOf(row.signatures, 65).with(key.position, toHex(input.signature)).join(""));
  books.tables.voids.put(input, { ...row, signers: row.signers | (2 ** key.position), signatures });
  return "ok";
}

function setExit(books: ModelBooks, { address }: Input<"setExit">): Result {
  const account = books.context.sender.id;
  if (address.length > 0 && isBadAddress(books, address)) return "badAddress";
  if (address.length > 0) books.tables.exits.put({ account }, { address });
  else books.tables.exits.delete({ account });
  books.context.emit.exitSet({ account, address });
  return "ok";
}
