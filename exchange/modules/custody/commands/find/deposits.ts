/** CU89: finds deposits, and says where each stands. */

import { orThrow } from "../../../../../client/modules/errors.ts";
import { amountOf, UNREAD } from "../../client/context.ts";
import { ask, PAGE_MAX, wordsOf } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import type { DepositView } from "../../client/history.ts";
import type { EvmReceipt, LoggedDeposit } from "../../client/wallet.ts";
import { keccakOf } from "../../crypto/abi.ts";
import { collect } from "../evm/service.ts";
import { type FoundTransfer, pagesOf, reportingOf, type Search, type Standing, standing } from "./context.ts";

export type EvmLog = NonNullable<EvmReceipt["logs"]>[number];
type Deposit = LoggedDeposit & { readonly address?: string | undefined };

const DEPOSITED = `0x${keccakOf("Deposited(uint256,bytes32,address,uint256)")}`;
const APPLIED: Readonly<Record<DepositView["stage"], Standing>> = {
  credited: standing("credited", "nobody", "The account has got it."),
  waiting: standing("waiting", "customer", "The account could not be opened from it. Deposit more, or open the account and send `retry`."),
  reverted: standing("reverted", "nobody", "A repair has undone it, since the contract did not have this entry."),
  withheld: standing("withheld", "venue", "Only the venue can repay that, by `sealstone custody reimburse`. Give it the entry."),
  reimbursed: standing("reimbursed", "nobody", "The venue has repaid that to the account."),
};

export function depositsIn(logs: readonly EvmLog[]): readonly Deposit[] {
  return logs
    .filter(({ topics }) => topics?.[0] === DEPOSITED)
    .map(({ topics = [], data }) => ({
      entry: wordsOf(topics[1]).number(0),
      account: wordsOf(topics[2]).hex(0),
      address: wordsOf(data).address(0),
      amount: wordsOf(data).big(1),
    }));
}

export async function depositsOfAccount(search: Search, account: string): Promise<readonly FoundTransfer[]> {
  const applied = await historyOf(search, account);
  const isApplied = (deposit: Deposit): boolean => applied.some((view) => isViewOf(view, deposit));
  // While the logs differ, a true deposit may lie below the module's count.
  const after = (await isSameLog(search)) ? search.status.count : 0;
  const later = (await scanLog(search, after)).filter((each) => each.account === account && !isApplied(each));
  const earlier = applied.map(
    (view): FoundTransfer => ({ type: "deposit", id: `${view.entry}`, account, amount: view.amount, ...appliedOf(view) }),
  );
  return [...(await describeDeposits(search, later)), ...earlier];
}

export async function depositsFrom(search: Search, address: string): Promise<readonly FoundTransfer[]> {
  const logged = await scanLog(search, 0);
  const senders = logged.some((each) => each.address === undefined) ? await sendersOf(search) : new Map<number, string | undefined>();
  const named = logged.map((each) => ({ ...each, address: each.address ?? senders.get(each.entry) }));
  const unnamed = named.filter((each) => each.address === undefined).length;
  if (unnamed > 0)
    search.gaps.add(
      `The EVM node does not show the senders of ${unnamed} deposits into the first contract. Search by transaction or account.`,
    );
  return describeDeposits(
    search,
    named.filter((each) => each.address === address),
  );
}

export async function describeDeposits(search: Search, deposits: readonly Deposit[]): Promise<readonly FoundTransfer[]> {
  const histories = new Map<string, readonly DepositView[]>();
  const found: FoundTransfer[] = [];
  for (const deposit of deposits) {
    const { entry, account, address, amount } = deposit;
    if (!histories.has(account)) histories.set(account, await historyOf(search, account));
    const view = histories.get(account)?.find((each) => isViewOf(each, deposit));
    const where = view === undefined ? await withoutEvent(search, entry) : appliedOf(view);
    found.push({ type: "deposit", id: `${entry}`, account, address, amount: amountOf(search.status, amount), ...where });
  }
  return found;
}

const isViewOf = (view: DepositView, { entry, amount }: Deposit): boolean =>
  view.entry === entry && view.amount.units === amount && view.stage !== "reverted";

function appliedOf({ stage, repaid, withheld }: Pick<DepositView, "stage" | "repaid" | "withheld">): Standing {
  const usual = APPLIED[stage];
  if (stage === "withheld" || stage === "reimbursed")
    return { ...usual, detail: `${withheld.text} of it has replaced forged payments, and was not credited. ${usual.detail}` };
  return stage === "credited" && repaid.units > 0n ? { ...usual, detail: `${repaid.text} of it has repaid the account's debt.` } : usual;
}

const historyOf = async (search: Search, account: string): Promise<readonly DepositView[]> =>
  (await collect(pagesOf(search, (page) => search.custody.deposits({ account, ...page })))).flatMap(({ deposits }) => deposits);

const isSameLog = async ({ reader, status }: Search): Promise<boolean> =>
  (await reader.entries({ after: status.count, max: 0, at: "latest" })).logHash === status.logHash;

async function withoutEvent(search: Search, entry: number): Promise<Standing> {
  const { raw, reader, status, summary } = search;
  if (!(await isSameLog(search)))
    return standing("blocked", "venue", "The module's log differs from this EVM node's. Run `sealstone custody status`.");
  const minHeight = status.height;
  const row = status.withheld.units === 0n ? undefined : orThrow(await raw.withheld.get({ entry }, { minHeight }), UNREAD).value;
  if (row !== undefined) return appliedOf({ stage: "withheld", withheld: amountOf(status, row.amount), repaid: amountOf(status, 0n) });
  if (entry <= status.count) return standing("applied", "nobody", "The module has applied it, but this node shows no event of its credit.");
  if (summary.windDown !== undefined) return standing("claim", "customer", "The venue winds down. Use `sealstone custody claim`.");
  const isFinalized = entry <= (await reader.entries({ after: entry, max: 0, at: "finalized" })).count;
  const usual = isFinalized
    ? reportingOf(search, "finalized", "Its block is finalized.")
    : standing("mined", "evm", "Its block is not finalized yet.");
  return status.hasDeficit ? { ...usual, detail: `${usual.detail} The venue has a deficit, so it may be withheld instead.` } : usual;
}

/** The deposits of the contract's log after an entry, newest first. */
async function scanLog({ reader, summary, depth, gaps }: Search, from: number): Promise<readonly Deposit[]> {
  if (summary.count - depth > from) gaps.add(`Only the newest ${depth} entries of the contract were searched; see --depth.`);
  const deposits: Deposit[] = [];
  for (let entry = Math.max(from, summary.count - depth); entry < summary.count;) {
    const { entries } = await reader.entries({ after: entry, max: PAGE_MAX, at: "latest" });
    if (entries.length === 0) throw new EvmError("behind", "The EVM node's log became shorter while it was read. Try again.");
    for (const { kind, subject, amount, address } of entries) {
      entry++;
      if (kind === "deposit") deposits.push({ entry, account: subject, amount, address });
    }
  }
  return deposits.reverse();
}

/** By entry. The first contract has the sender only in its events, which a provider may refuse or cut. */
async function sendersOf({ evm, contracts }: Search): Promise<ReadonlyMap<number, string | undefined>> {
  const filter = { address: contracts.at(-1), topics: [DEPOSITED], fromBlock: "0x0", toBlock: "latest" };
  const [logs] = await Promise.allSettled([ask(evm, "eth_getLogs", filter)]);
  const shown = logs.status === "fulfilled" && Array.isArray(logs.value) ? logs.value : [];
  return new Map(depositsIn(shown).map(({ entry, address }) => [entry, address]));
}
