/** `createClient(…).use(custody)`: this chain's side of deposits from an EVM chain and withdrawals to it. The methods throw ClientError. */

import "../../../../client/codecs.ts";

import type { ClientExtension } from "../../../../client/modules/client.ts";
import type { OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import type { Decimal } from "../../../../types/assets/units.ts";
import { custody as api, type CustodyLog } from "../api.ts";
import type { RepairList } from "../wire/repair_list.ts";
import type { EvmAddress } from "../wire/terms.ts";
import { cancel, cover, exit, setExit } from "./account.ts";
import type { CustodyTerms } from "./context.ts";
import { retry, type WithdrawalReceipt, type WithdrawalRequest, withdraw } from "./customer.ts";
import { applyRepair, approveRepair } from "./earlier/repair.ts";
import { type DepositPage, deposits, type HistoryOptions, type WithdrawalPage, withdrawals } from "./history.ts";
import * as reads from "./reads.ts";
import { type RepairOutcome, reimburse, reopen, type WithheldDeposit, withheld } from "./recovery.ts";
import { quoteFee, resume, signVoid, stop } from "./safeguards.ts";
import type { WalletChecks } from "./wallet.ts";
import { type LogReport, type PostedSignature, report, sign, type WitnessOptions, type WitnessOutcome } from "./witness.ts";

export interface CustodyClient {
  /** The contract, its chain, the fee and the witnesses. Proven, so that no node can send a deposit to another contract. A
   *  `custodyWallet` that gets this very object checks the account and the deficit before each deposit. */
  terms(options?: ReadOptions): Promise<CustodyTerms & WalletChecks>;
  /** The terms, the log and the books at one height, as one node reports them. */
  status(options?: ReadOptions): Promise<reads.CustodyStatus>;
  /** Burns the amount, pays the fee beside it, and leaves a record for the witnesses to sign. */
  withdraw(request: WithdrawalRequest, options?: OperationOptions): Promise<WithdrawalReceipt>;
  /** Credits what waits for an account, by default the client's. Anybody may send it. */
  retry(options?: OperationOptions & { readonly account?: string | undefined }): Promise<Receipt>;
  /** An account's deposits with their stages, as one node reports them. */
  deposits(options?: HistoryOptions): Promise<DepositPage>;
  /** An account's withdrawals with their stages, as one node reports them. */
  withdrawals(options?: HistoryOptions): Promise<WithdrawalPage>;
  /** An unpaid withdrawal with its signatures, as one node reports it. */
  withdrawal(id: string, options?: ReadOptions): Promise<reads.WithdrawalSignatures | undefined>;
  /** Yields all unpaid withdrawals in the order of their ids, or only those that a witness has not signed. They are one node's word. */
  open(options?: ReadOptions & { readonly unsignedBy?: string | undefined }): AsyncGenerator<reads.WithdrawalSignatures, void, undefined>;
  /** The record of an unpaid withdrawal, or undefined if it is proven absent. Check `timeMs`: a node that is behind proves an old state. */
  proveWithdrawal(id: string, options?: ReadOptions): Promise<reads.ProvenAt<reads.OpenWithdrawal | undefined>>;
  /** The log's count and hash, and the books in smallest units. */
  proveLog(options?: ReadOptions): Promise<reads.ProvenAt<CustodyLog>>;
  /** The money on this chain that no entry of the log backs, in smallest units. Below 0 it is the venue's reserve. */
  proveDeficit(options?: ReadOptions): Promise<reads.ProvenAt<bigint>>;
  /** The module's hash after this entry, as one node reports it. Undefined for 0, and for entries that it has not applied or not kept. */
  logHashAt(count: number, options?: ReadOptions): Promise<string | undefined>;
  /** For a witness: votes on up to 32 entries. Its first vote on an entry is free, and needs no account. */
  report(report: LogReport, options?: WitnessOptions): Promise<WitnessOutcome>;
  /** For a witness: posts its EIP-712 signature of a withdrawal. The first one is free. */
  sign(signature: PostedSignature, options?: WitnessOptions): Promise<WitnessOutcome>;
  /** Asks the witnesses to void the account's withdrawal. It is then refunded without its fee, unless it is paid first. */
  cancel(id: string, options?: OperationOptions): Promise<Receipt>;
  /** Sets the EVM address at which a wind-down pays the account. Undefined removes it. */
  setExit(address: string | undefined, options?: OperationOptions): Promise<Receipt>;
  /** The proven exit address of an account, by default the client's. */
  exit(options?: ReadOptions & { readonly account?: string | undefined }): Promise<EvmAddress | undefined>;
  /** Yields the unpaid withdrawals that are cancelled, or whose void a witness has signed. They are one node's word. */
  voids(options?: ReadOptions): AsyncGenerator<reads.VoidSignatures, void, undefined>;
  /** For a witness: posts its EIP-712 signature of a withdrawal's void. The first one is free. */
  signVoid(signature: PostedSignature, options?: WitnessOptions): Promise<WitnessOutcome>;
  /** For a witness: says what a withdrawal's gas costs, in smallest units. It sends at most one quote in ten minutes, for free. */
  quoteFee(fee: bigint, options?: WitnessOptions): Promise<WitnessOutcome>;
  /** For a witness or the guardian: stops all credits at once. */
  stop(options?: WitnessOptions): Promise<WitnessOutcome>;
  /** A witness lifts its own stop for free, and the guardian all. */
  resume(options?: WitnessOptions): Promise<WitnessOutcome>;
  /** Burns the account's own money against the deficit. */
  cover(amount: Decimal | bigint, options?: OperationOptions): Promise<Receipt>;
  /** For the fee account: gets what has been covered or collected beyond the deficit. */
  reclaim(options?: OperationOptions): Promise<Receipt>;
  /** Repays from the account's balance what it owes since a repair. */
  repay(options?: OperationOptions): Promise<Receipt>;
  /** Yields the deposits that have replaced forged payments and are not reimbursed, oldest first. They are one node's word. */
  withheld(options?: ReadOptions): AsyncGenerator<WithheldDeposit, void, undefined>;
  /** For the venue: pays what was withheld of a deposit to its account, from the sender's own balance. */
  reimburse(entry: number, options?: OperationOptions): Promise<Receipt & Pick<WithheldDeposit, "entry" | "account" | "amount">>;
  /** Ends a repair and releases all held withdrawals, unless a deficit is left. Anybody may send it. It needs version 3. */
  reopen(options?: OperationOptions): Promise<RepairOutcome>;
  /** For a witness: votes for the list that `sealstone custody repair draft` has written. The first vote is free. Version 3 has no
   *  votes, so it sends nothing there. */
  approveRepair(list: RepairList, options?: WitnessOptions): Promise<WitnessOutcome>;
  /** For the fee account: confirms an approved list, sends its remaining steps, and reopens withdrawals if the deficit allows.
   *  In version 3 a list has no steps, and this is `reopen`. */
  applyRepair(list: RepairList, options?: OperationOptions): Promise<RepairOutcome>;
}

/** The extension for deposits from an EVM chain and withdrawals to it: `createClient(options).use(custody)`. */
export const custody: ClientExtension<"custody", CustodyClient> = {
  name: "custody",
  extend(client, session) {
    const context = { client, session, raw: client.use(api).custody };
    return {
      terms: (options) => reads.walletTerms(context, options),
      status: (options) => reads.status(context, options),
      withdraw: (request, options) => withdraw(context, request, options),
      retry: (options) => retry(context, options),
      deposits: (options) => deposits(context, options),
      withdrawals: (options) => withdrawals(context, options),
      withdrawal: (id, options) => reads.withdrawal(context, id, options),
      open: (options) => reads.open(context, options),
      proveWithdrawal: (id, options) => reads.proveWithdrawal(context, id, options),
      proveLog: (options) => reads.proveLog(context, options),
      proveDeficit: (options) => reads.proveDeficit(context, options),
      logHashAt: (count, options) => reads.logHashAt(context, count, options),
      report: (given, options) => report(context, given, options),
      sign: (given, options) => sign(context, given, options),
      cancel: (id, options) => cancel(context, id, options),
      setExit: (address, options) => setExit(context, address, options),
      exit: (options) => exit(context, options),
      voids: (options) => reads.voids(context, options),
      signVoid: (given, options) => signVoid(context, given, options),
      quoteFee: (fee, options) => quoteFee(context, fee, options),
      stop: (options) => stop(context, options),
      resume: (options) => resume(context, options),
      cover: (amount, options) => cover(context, amount, options),
      reclaim: (options) => client.send([context.raw.operations.reclaim({})], options),
      repay: (options) => client.send([context.raw.operations.repay({})], options),
      withheld: (options) => withheld(context, options),
      reimburse: (entry, options) => reimburse(context, entry, options),
      reopen: (options) => reopen(context, options),
      approveRepair: (list, options) => approveRepair(context, list, options),
      applyRepair: (list, options) => applyRepair(context, list, options),
    };
  },
};
