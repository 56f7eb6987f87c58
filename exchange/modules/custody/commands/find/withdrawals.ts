/** CU89: finds withdrawals, and says where each stands. */

import { orThrow } from "../../../../../client/modules/errors.ts";
import { amountOf, UNREAD } from "../../client/context.ts";
import { type ContractStage, isOperating } from "../../client/contract.ts";
import type { WithdrawalSignatures } from "../../client/reads.ts";
import { hasVoids } from "../../versions.ts";
import { signableOf } from "../../wire/signing_order.ts";
import { addressOf, quorumOf } from "../../wire/terms.ts";
import { dateOf, describePhase } from "../evm/audit.ts";
import { collect } from "../evm/service.ts";
import { isFrozen, whyUnpayable } from "../evm/token.ts";
import { type FoundTransfer, pagesOf, reportingOf, type Search, type Standing, standing } from "./context.ts";

interface Withdrawal {
  readonly id: string;
  readonly account: string;
  readonly to: string;
  readonly amount: bigint;
}

/** The node has an index for `where` and `height`, and none for a recipient. */
interface Wanted {
  readonly where?: { readonly id: string } | { readonly account: string };
  readonly height?: number;
  readonly matches: (withdrawal: Withdrawal & { readonly transaction?: string | undefined }) => boolean;
}

const REFUNDS = {
  voided: "It was voided",
  forged: "A forged payment has used up its id",
  repair: "A repair has taken it back",
} as const;

/** Open ones are found also if their events are pruned. */
export async function findWithdrawals(search: Search, { matches, ...filter }: Wanted): Promise<readonly FoundTransfer[]> {
  const { raw, custody, status } = search;
  const byId = new Map<string, Withdrawal>();
  for await (const { events } of pagesOf(
    search,
    async (page) => orThrow(await raw.events.withdrawn({ ...filter, ...page }, { minHeight: status.height }), UNREAD).value,
  ))
    for (const { fields, transaction } of events) {
      const withdrawal = { ...fields, to: addressOf(fields.to), transaction };
      if (matches(withdrawal)) byId.set(withdrawal.id, withdrawal);
    }
  for await (const record of custody.open()) if (matches(record)) byId.set(record.id, record);
  const found: FoundTransfer[] = [];
  for (const { id, account, to, amount } of byId.values()) {
    const record = await custody.withdrawal(id);
    const where = record === undefined ? await closedStanding(search, id) : await openStanding(search, record);
    found.push({ type: "withdrawal", id, account, address: to, amount: amountOf(status, amount), ...where });
  }
  return found;
}

export const withdrawalById = (search: Search, id: string): Promise<readonly FoundTransfer[]> =>
  findWithdrawals(search, { where: { id }, matches: (each) => each.id === id });

async function closedStanding({ raw, status, reader }: Search, id: string): Promise<Standing> {
  if (hasVoids(status.version)) {
    const { value: held, height: minHeight } = orThrow(await raw.held.get({ id }), UNREAD);
    if (held !== undefined) return standing("held", "venue", "It waits for the end of a repair.");
    // A node writes a block's events after its state has dropped the record.
    const [refund] = orThrow(await raw.events.refunded({ where: { id }, count: 1 }, { minHeight }), UNREAD).value.events;
    const [payment] = orThrow(await raw.events.paid({ where: { id }, count: 1 }, { minHeight }), UNREAD).value.events;
    // A repair may have undone the earlier of the two.
    if (refund !== undefined && refund.height > (payment?.height ?? 0))
      return standing("refunded", "nobody", `${REFUNDS[refund.fields.why]}, and the account was refunded in block ${refund.height}.`);
  }
  if ((await reader.withdrawalStage(id)).stage === "paid") return standing("paid", "nobody", "The contract has paid it.");
  return standing("blocked", "venue", "The module takes it as paid, but this EVM node does not. Run `sealstone custody status`.");
}

async function openStanding(search: Search, record: WithdrawalSignatures): Promise<Standing> {
  const { custody, reader, status, summary } = search;
  const onContract = await reader.withdrawalStage(record.id);
  if (onContract.stage === "paid")
    return standing(
      "paid",
      "witnesses",
      "The contract has made a payment with this id. The module has not matched it with the record yet.",
    );
  if (onContract.stage === "voided") return reportingOf(search, "voided", "The contract has voided it.");
  if (summary.windDown !== undefined) return standing("claim", "customer", `${describePhase(summary)} Use \`sealstone custody claim\`.`);
  if (!isOperating(summary)) return standing("blocked", "venue", `${describePhase(summary)}`);
  for await (const { id, isCancelled, signatures } of custody.voids()) {
    if (id !== record.id) continue;
    if (signatures.length >= status.quorum) return standing("voiding", "relayer", "A quorum has signed its void, and it will be refunded.");
    if (isCancelled)
      return standing("voiding", "witnesses", `It is cancelled, and its void has ${signatures.length} of ${status.quorum} signatures.`);
  }
  return (await obstacleOf(search, record)) ?? progressOf(search, record, onContract);
}

async function obstacleOf({ evm, reader, status, summary }: Search, record: WithdrawalSignatures): Promise<Standing | undefined> {
  const holder = { ...summary, contract: status.contract };
  if (await isFrozen(evm, holder)) return standing("blocked", "issuer", "The token refuses every transfer of the contract.");
  if ((await reader.entries({ after: record.count, max: 0, at: "latest" })).logHash !== record.logHash)
    return standing("blocked", "venue", "It names a log that this EVM node does not have. Run `sealstone custody status`.");
  const why = await whyUnpayable(evm, holder, record);
  if (why !== undefined && status.canVoid) return standing("unpayable", "witnesses", `It will be voided and refunded. ${why}`);
  if (why !== undefined) return standing("unpayable", "venue", `It can be refunded only after a move to the second contract. ${why}`);
  if (summary.isPaused) return standing("paused", "owner", "The contract is paused.");
  return record.amount > summary.balance ? standing("blocked", "venue", "The contract holds less than its amount.") : undefined;
}

/** CU110: whether the witnesses' queue has reached this withdrawal. Only one that a quorum has signed can be paid already. */
async function isSignable({ custody, reader, status, summary }: Search, id: string): Promise<boolean> {
  const open = await collect(custody.open());
  const settled = new Set<string>();
  const limits = { ...summary, isSettled: (each: string) => settled.has(each), isUnpayable: () => false };
  const isReached = (): boolean => signableOf(open, limits).some((each) => each.id === id);
  if (isReached()) return true;
  for (const each of open)
    if (each.signatures.length >= status.quorum && (await reader.withdrawalStage(each.id)).stage === "paid") settled.add(each.id);
  return isReached();
}

async function progressOf(search: Search, { id, signatures }: WithdrawalSignatures, onContract: ContractStage): Promise<Standing> {
  const { reader, status } = search;
  if (onContract.stage === "delayed") return standing("delayed", "time", `It can be paid from ${dateOf(onContract.payableAtMs)}.`);
  if (onContract.stage === "limited") return standing("limited", "time", "It waits until the daily limit has refilled.");
  if (onContract.stage === "due") return standing("due", "relayer", "Its delay has passed, and anybody can have it paid.");
  if (signatures.length < status.quorum && !(await isSignable(search, id)))
    return standing("limited", "time", "It is signed once the daily limit has room for it, after all older withdrawals.");
  if (signatures.length < status.quorum)
    return standing("signing", "witnesses", `It has ${signatures.length} of ${status.quorum} signatures.`);
  const { witnesses } = await reader.roles();
  if (signatures.filter(({ address }) => witnesses.includes(address)).length < quorumOf(witnesses.length))
    return standing("blocked", "venue", "The contract has other witnesses than those who have signed it.");
  return standing("signed", "relayer", "A quorum has signed it, and nobody has requested it yet.");
}
