/** The withdrawal form. It needs no wallet, since the venue's relayer pays the gas. */

import { useState } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../../client/dashboard/look/send_button.tsx";
import { refusalToSend, sendTask } from "../../../../../client/dashboard/sending.ts";
import type { Done } from "../../../../../client/dashboard/session.ts";
import { useAction } from "../../../../client/dashboard/customers/use_action.tsx";
import { chainNameOf } from "../../client/wallet_chains.ts";
import { AmountField } from "./amount_field.tsx";
import { moneyOf, recipientOf, type Source, type TransfersContext, unitsOf } from "./context.ts";
import { Stages, withdrawalStages } from "./stages.tsx";
import type { WithdrawalTask } from "./tasks.ts";

export function Withdraw({ context }: { readonly context: TransfersContext }) {
  const { node, session, terms, asset, balance, transfers, payer, evm, times, sources } = context;
  const [text, setText] = useState("");
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const { run, isBusy, outcome } = useAction({ expires: true });
  const recipient = typed ?? payer?.address ?? "";
  const [from, setFrom] = useState<string | undefined>(undefined);
  const richest = sources.find(({ available }) => available > (balance ?? 0n) && sources.every((other) => other.available <= available));
  const source = sources.find(({ name }) => name === (from ?? richest?.name));
  const cost = costOf(context, source);
  const max = maxOf(context, source);

  async function withdraw(): Promise<Done> {
    const [amount, to] = [unitsOf(asset, text), recipientOf(context, recipient)];
    if (max === undefined || cost === undefined || transfers === undefined)
      return { isDone: false, text: "Your balance is not known yet. Try again in a moment." };
    if (amount > max) return { isDone: false, text: `You can withdraw up to ${context.balanceText(max)} from there at once.` };
    const { withdrawalFee: feeMax, isUnderRepair, hasDeficit } = transfers;
    if (isUnderRepair) return { isDone: false, text: "You can withdraw again when the repair has ended." };
    if (hasDeficit) return { isDone: false, text: "You can withdraw again when the venue has covered its deficit." };
    // The source must not change under the form while its funds move.
    setFrom(source?.name ?? "");
    const done = await session.withSeed(
      `Withdraw ${moneyOf(asset, amount)} to ${to}, for a fee of ${moneyOf(asset, feeMax)}`,
      async (seed) => {
        const moved = await source?.move(seed, amount + cost);
        if (moved?.isDone === false) return moved;
        const task: WithdrawalTask = { type: "withdrawToEvm", seed, to, amount, feeMax };
        const sent = await sendTask(node, task);
        return sent.isDone || moved === undefined ? sent : { ...sent, text: `${sent.text} The funds were moved to your main account.` };
      },
    );
    if (done.isDone) setText("");
    return done;
  }

  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    run(async () => refusalToSend() ?? withdraw());
  };
  return (
    <div class="transfer-form">
      <form aria-label="Withdraw" onSubmit={submit}>
        <label>
          From
          <select value={source?.name ?? ""} onChange={(event) => setFrom(event.currentTarget.value)}>
            <option value="">Main account</option>
            {sources.map(({ name }) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <AmountField asset={asset} text={text} max={max} onText={setText} />
        <label>
          Recipient on {chainNameOf(terms)}
          <input
            required
            autocomplete="off"
            spellcheck={false}
            placeholder="0x…"
            value={recipient}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        </label>
        <dl>
          <dt>Withdrawable</dt>
          <dd>{max === undefined ? "–" : context.balanceText(max)}</dd>
          <dt>Current fee, on top</dt>
          <dd>{transfers === undefined ? "–" : moneyOf(asset, transfers.withdrawalFee)}</dd>
        </dl>
        {evm?.isPaused === true && <p class="warn">The contract is paused. A withdrawal is paid only after it has resumed.</p>}
        <SendButton look="main" isDisabled={isBusy}>
          {isBusy ? "Withdrawing…" : `Withdraw ${asset.symbol}`}
        </SendButton>
        <SendingNote />
        {outcome}
      </form>
      <Stages stages={withdrawalStages(terms, times)} />
    </div>
  );
}

/** What the source pays beside the amount: the fee, and what the main account must keep for the transaction. */
function costOf({ balance, transfers }: TransfersContext, source: Source | undefined): bigint | undefined {
  if (balance === undefined || transfers === undefined) return undefined;
  return transfers.withdrawalFee + (source === undefined || balance < transfers.reserve ? transfers.reserve : 0n);
}

function maxOf(context: TransfersContext, source: Source | undefined): bigint | undefined {
  const { balance = 0n, transfers } = context;
  const cost = costOf(context, source);
  if (cost === undefined || transfers === undefined) return undefined;
  const free = (source?.available ?? balance) - cost;
  if (free > transfers.withdrawalMax) return transfers.withdrawalMax;
  return free < 0n ? 0n : free;
}
