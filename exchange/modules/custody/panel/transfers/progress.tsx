/** The transfers that are under way, each at its stage, and the list of the latest ones. */

import { useEffect } from "preact/hooks";
import { Table } from "../../../../../client/dashboard/look/table.tsx";
import { sendTask } from "../../../../../client/dashboard/sending.ts";
import { useStore } from "../../../../../client/dashboard/store.ts";
import { dateText } from "../../../../../client/dashboard/words.ts";
import { useAction } from "../../../../client/dashboard/customers/use_action.tsx";
import { wallets } from "../../../../client/dashboard/customers/wallets.ts";
import type { DepositView, WithdrawalView } from "../../client/history.ts";
import { custodyWallet } from "../../client/wallet.ts";
import { chainNameOf } from "../../client/wallet_chains.ts";
import { checksummed } from "../../crypto/address.ts";
import { moneyOf, shortAddress, type TransfersContext } from "./context.ts";
import { useLatest } from "./evm_side.ts";
import type { SentDeposit } from "./sent_deposits.ts";
import { aboutText, depositStages, Stages, withdrawalStages } from "./stages.tsx";
import type { CancelTask, Transfers } from "./tasks.ts";

const EVERY_MS = 3_000;
/** After this long, a deposit's transaction may have been replaced or dropped. */
const LATE_MS = 180_000;
const LIMITED = "waits for the daily limit";
const DEPOSIT_WORDS: Readonly<Record<DepositView["stage"], string>> = {
  credited: "Credited",
  waiting: "Held until your account can be opened",
  reverted: "Reverted on its chain",
  withheld: "Withheld",
  reimbursed: "Repaid by the venue",
};
const WITHDRAWAL_WORDS: Readonly<Record<WithdrawalView["stage"], string>> = {
  signing: "Being signed",
  signed: "On its way",
  paid: "Paid",
  held: "Held for a repair",
  voiding: "Being cancelled",
  refunded: "Refunded",
};
/** They replace the stages of a withdrawal. */
const DETOURS: Readonly<Record<string, string>> = {
  held: "It is held while the venue repairs its books. Afterwards it goes on, or is refunded.",
  voiding: "It is being cancelled. Unless it is paid first, the amount comes back to your account. The fee does not.",
  voided: "The contract has voided it. The amount comes back to your account once that is final.",
};

export const openWithdrawalsOf = (transfers: Transfers | undefined): readonly WithdrawalView[] =>
  transfers?.withdrawals.filter(({ stage }) => stage !== "paid" && stage !== "refunded") ?? [];

export function UnderWay({ context }: { readonly context: TransfersContext }) {
  const deposits = useStore(context.sent.list);
  const withdrawals = openWithdrawalsOf(context.transfers);
  if (deposits.length + withdrawals.length === 0) return null;
  return (
    <section class="panel" aria-label="Under way">
      <h2>Under way</h2>
      {deposits.map((deposit) => (
        <DepositProgress key={deposit.transaction} context={context} deposit={deposit} />
      ))}
      {withdrawals.map((withdrawal) => (
        <WithdrawalProgress key={withdrawal.id} context={context} withdrawal={withdrawal} />
      ))}
    </section>
  );
}

function DepositProgress({ context, deposit }: { readonly context: TransfersContext; readonly deposit: SentDeposit }) {
  const { terms, asset, times, sent, transfers } = context;
  const { transaction, amount, rdns, timeMs } = deposit;
  const provider = useStore(wallets).find((each) => each.rdns === rdns)?.provider;
  const seen = useLatest(
    provider && transaction,
    async () => provider && custodyWallet(provider, terms).depositStage(transaction),
    EVERY_MS,
  );
  // A reorganisation may give it another entry, or none.
  const entry = seen === undefined ? deposit.entry : "entry" in seen ? seen.entry : undefined;
  const isApplied = transfers !== undefined && entry !== undefined && transfers.count >= entry;
  const isCredited = isApplied && (seen?.stage === "finalized" || transfers.deposits.some((each) => each.entry === entry));
  useEffect(() => {
    if (isCredited) sent.drop(deposit);
    else if (entry !== undefined && entry !== deposit.entry) sent.put({ ...deposit, entry });
  }, [isCredited, entry]);
  const at = seen?.stage === "finalized" ? 2 : entry === undefined ? 0 : 1;
  const leftMs = timeMs + times.finalityMs - Date.now();
  const hasFailed = seen?.stage === "failed";
  const isLate = at === 0 && Date.now() - timeMs > LATE_MS;
  return (
    <article>
      <h3>Deposit of {moneyOf(asset, amount)}</h3>
      <Stages stages={depositStages(terms, times)} at={at} time={hasFailed ? "failed" : at === 1 ? leftText(leftMs) : undefined} />
      {hasFailed && <p class="failed">The transaction has failed on {chainNameOf(terms)}. Your tokens are still in your wallet.</p>}
      {isLate && !hasFailed && (
        <p class="soft">Your wallet does not show it in a block. If you have sped it up there, it is credited all the same.</p>
      )}
      {(hasFailed || isLate) && (
        <button type="button" onClick={() => sent.drop(deposit)}>
          Dismiss
        </button>
      )}
      <small>
        Transaction <code>{transaction}</code>
      </small>
    </article>
  );
}

function WithdrawalProgress({ context, withdrawal }: { readonly context: TransfersContext; readonly withdrawal: WithdrawalView }) {
  const { terms, asset, times, payer } = context;
  const { id, to, amount, stage, signatures, quorum, timeMs } = withdrawal;
  const provider = stage === "signed" || stage === "voiding" ? payer?.wallet.provider : undefined;
  const seen = useLatest(provider && id, async () => provider && custodyWallet(provider, terms).withdrawalStage(id), EVERY_MS);
  // Without a wallet the contract cannot be asked, so the delay is estimated, and the payment shows only once it is final.
  const leftMs = (seen !== undefined && "payableAtMs" in seen ? seen.payableAtMs : timeMs + times.payDelayMs) - Date.now();
  const [at, time] = ((): readonly [number, string | undefined] => {
    if (stage === "signing") return [0, amount.units > (context.evm?.available ?? amount.units) ? LIMITED : `${signatures} of ${quorum}`];
    if (seen === undefined) return leftMs > 0 ? [1, leftText(leftMs)] : [2, "shown here once it is final"];
    if (seen.stage === "unrequested") return [1, "waits for the relayer"];
    if (seen.stage === "delayed") return [1, leftText(leftMs)];
    return [
      seen.stage === "paid" ? 3 : 2,
      seen.stage === "paused" ? "the contract is paused" : seen.stage === "limited" ? LIMITED : undefined,
    ];
  })();
  const isPaid = seen?.stage === "paid";
  const detour = isPaid ? undefined : DETOURS[seen?.stage === "voided" ? seen.stage : stage];
  return (
    <article>
      <h3>
        Withdrawal of {moneyOf(asset, amount.units)} to {shortAddress(checksummed(to))}
      </h3>
      {detour === undefined ? <Stages stages={withdrawalStages(terms, times)} at={at} time={time} /> : <p class="warn">{detour}</p>}
      {context.transfers?.canVoid === true && detour === undefined && !isPaid && <CancelButton context={context} id={id} />}
    </article>
  );
}

function CancelButton({ context: { node, session }, id }: { readonly context: TransfersContext; readonly id: string }) {
  const { run, isBusy, outcome } = useAction();
  const cancel = (seed: string) => {
    const task: CancelTask = { type: "cancelWithdrawal", seed, id };
    return sendTask(node, task, { mayRunLate: true });
  };
  return (
    <div>
      <button
        type="button"
        aria-disabled={isBusy}
        onClick={() => run(() => session.withSeed("Cancel the withdrawal; its fee stays paid", cancel))}
      >
        Cancel this withdrawal
      </button>
      {outcome}
    </div>
  );
}

const leftText = (ms: number): string => (ms > 15_000 ? `${aboutText(ms)} left` : "soon");

export function History({ context: { asset, transfers } }: { readonly context: TransfersContext }) {
  const deposits = (transfers?.deposits ?? []).map(({ timeMs, amount, stage, withheld }) => ({
    timeMs,
    cells: [
      "Deposit",
      `+${moneyOf(asset, amount.units)}`,
      "",
      "",
      DEPOSIT_WORDS[stage] + (withheld.units > 0n ? `: ${moneyOf(asset, withheld.units)}` : ""),
    ],
  }));
  const withdrawals = (transfers?.withdrawals ?? []).map(({ timeMs, amount, fee, to, stage }) => ({
    timeMs,
    cells: [
      "Withdrawal",
      `−${moneyOf(asset, amount.units)}`,
      moneyOf(asset, fee.units),
      shortAddress(checksummed(to)),
      WITHDRAWAL_WORDS[stage],
    ],
  }));
  const rows = [...deposits, ...withdrawals]
    .toSorted((a, b) => b.timeMs - a.timeMs)
    .map(({ timeMs, cells }) => [dateText(timeMs), ...cells]);
  return (
    <section class="panel history-of-transfers">
      <h2>Latest transfers</h2>
      {rows.length === 0 && <p class="soft">{transfers === undefined ? "Loading…" : "You have made none yet."}</p>}
      <Table label="Latest transfers" heads={["Time", "Kind", "Amount", "Fee", "To", "Status"]} rows={rows} />
    </section>
  );
}
