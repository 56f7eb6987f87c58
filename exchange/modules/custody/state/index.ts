/** The handlers of custody. CU5: rent evicts neither a witness nor the account that gets the fees. */

import type { KeyChanges } from "../../../../ledger/modules/account_keys.ts";
import { decoded, decodedPriority, type Handlers, implement, type ModuleState } from "../../../../ledger/modules/interface.ts";
import type { Pins } from "../../../../ledger/modules/kernel_access.ts";
import { idText, idWords } from "../../../../ledger/tables/record_layout.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { custody } from "../api.ts";
import { admissionOf } from "../earlier/admission.ts";
import { recover } from "../earlier/clawback.ts";
import { approve, confirm, freeApproval } from "../earlier/lists.ts";
import { hasRepairs } from "../versions.ts";
import { findParametersError } from "../wire/parameters.ts";
import { decodeWitnesses } from "../wire/terms.ts";
import { activate, migrate } from "./activation.ts";
import { freeQuote, quoteFee } from "./ballots.ts";
import { booksOf, type CustodyContext, isBounded, type KernelContext, store } from "./context.ts";
import { credit, dueTo } from "./credits.ts";
import { queriesOf } from "./queries.ts";
import { cover, reclaim, reopen, repay } from "./recovery.ts";
import { freeReport, report } from "./reports.ts";
import { freeResume, freeStop, mayStop, resume, stop } from "./stops.ts";
import { cancel, freeVoid, signVoid } from "./voids.ts";
import { freeSignature, removeExit, setExit, sign, withdraw } from "./withdrawals.ts";
import { reimburse } from "./withholding.ts";

export const state: ModuleState = { ...implement(custody, create), issuesAsset: true };

function create(kernel: KernelContext): Handlers<typeof custody> {
  const { parameters, bank } = kernel;
  const error = findParametersError(parameters);
  if (error !== undefined) throw new TypeError(error);
  if (parameters.feeAccount === bank.account) throw new TypeError('"feeAccount" must not be the account of the module itself');
  const context: CustodyContext = { ...kernel, witnesses: decodeWitnesses(parameters.witnesses) ?? [] };
  // CU104: nothing is taken back.
  const takesNoLists = isBounded(context);
  return {
    // At revision 0 this bounds a report, as its gas does from revision 1 on.
    work: { operation: 8_192, admit: 64 },
    activate: () => activate(context),
    migrate: () => migrate(context),
    // CU24: the hook costs every operation of the chain some time, so only a plan that names a repair installs it.
    ...(parameters.repair > 0 && hasRepairs(context.api.version) && { admit: admissionOf(context) }),
    operations: {
      report: decoded(context, "report", (input) => report(context, input)),
      sign: decoded(context, "sign", (input) => sign(context, input)),
      withdraw: decoded(context, "withdraw", (input) => withdraw(context, { ...input, feeMax: parameters.withdrawalFee })),
      retry: decoded(context, "retry", ({ account }) => retry(context, account)),
      withdrawWithin: decoded(context, "withdrawWithin", (input) => withdraw(context, input)),
      cancel: decoded(context, "cancel", ({ id }) => cancel(context, id)),
      signVoid: decoded(context, "signVoid", (input) => signVoid(context, input)),
      setExit: decoded(context, "setExit", ({ address }) => setExit(context, address)),
      quoteFee: decoded(context, "quoteFee", ({ fee }) => quoteFee(context, fee)),
      stop: decoded(context, "stop", () => stop(context)),
      resume: decoded(context, "resume", () => resume(context)),
      cover: decoded(context, "cover", ({ amount }) => cover(context, amount)),
      reclaim: decoded(context, "reclaim", () => reclaim(context)),
      approve: decoded(context, "approve", (input) => (takesNoLists ? "noLists" : approve(context, input))),
      recover: decoded(context, "recover", (input) => (takesNoLists ? "noLists" : recover(context, input))),
      reopen: decoded(context, "reopen", () => reopen(context)),
      repay: decoded(context, "repay", () => repay(context)),
      confirm: decoded(context, "confirm", (input) => (takesNoLists ? "noLists" : confirm(context, input))),
      reimburse: decoded(context, "reimburse", ({ entry }) => reimburse(context, entry)),
    },
    free: {
      report: (input) => freeReport(context, input),
      sign: (input) => freeSignature(context, input),
      signVoid: (input) => freeVoid(context, input),
      quoteFee: () => freeQuote(context),
      stop: () => freeStop(context),
      resume: () => freeResume(context),
      approve: (input) => (takesNoLists ? undefined : freeApproval(context, input)),
    },
    urgent: priorityOf(context),
    queries: queriesOf(context),
    callbacks: {
      keyChanges: { onKeyChange: (account) => removeExit(context, account) } satisfies KeyChanges,
      pins: pinsOf([parameters.feeAccount, ...context.witnesses.map(({ account }) => account)]),
    },
    funds: { liabilities: () => [{ asset: parameters.asset, amount: -booksOf(context).issued }] },
  };
}

/** CU15: a stop has priority, and so has a report or signature that would be free. A witness's longer report displaces its shorter one. */
const priorityOf = (context: CustodyContext): NonNullable<Handlers<typeof custody>["urgent"]> => ({
  report: decodedPriority(context, "report", (input) => {
    const rank = freeReport(context, input);
    return rank === undefined ? undefined : { key: `report/${context.sender.id}`, rank };
  }),
  sign: decodedPriority(context, "sign", (input) =>
    freeSignature(context, input) === undefined ? undefined : { key: `sign/${context.sender.id}/${input.id}` },
  ),
  stop: () => (mayStop(context) ? { key: `stop/${context.sender.id}` } : undefined),
});

function retry(context: CustodyContext, account: AccountId): "ok" | "nothingWaiting" | "stillWaiting" {
  if (dueTo(context, account) <= 0n) return "nothingWaiting";
  const books = booksOf(context);
  if (!credit(context, books, account, 0n)) return "stillWaiting";
  store(context, books);
  return "ok";
}

function pinsOf(accounts: readonly AccountId[]): Pins {
  // Few ids begin like a pinned one, and only those become text.
  const firstWords = new Set(accounts.map((account) => idWords(account)[0]));
  return { isOwnerPinned: (words, at) => firstWords.has(words[at]) && accounts.includes(idText<AccountId>(words, at)) };
}
