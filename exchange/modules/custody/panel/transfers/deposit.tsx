/** The deposit form. A wallet pays: the login's own, or any that a passkey's user connects for it. */

import { useState } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../../client/dashboard/look/send_button.tsx";
import { runTask } from "../../../../../client/dashboard/proof/prove.ts";
import { refusalToSend } from "../../../../../client/dashboard/sending.ts";
import type { Done } from "../../../../../client/dashboard/session.ts";
import { WalletChoice } from "../../../../client/dashboard/customers/login_dialog.tsx";
import { SaveSeed } from "../../../../client/dashboard/customers/save_seed.tsx";
import { connectedWallet } from "../../../../client/dashboard/customers/secrets.ts";
import { useAction } from "../../../../client/dashboard/customers/use_action.tsx";
import { addressesOf, type Wallet } from "../../../../client/dashboard/customers/wallets.ts";
import { custodyWallet, type WalletDeposit } from "../../client/wallet.ts";
import { chainNameOf } from "../../client/wallet_chains.ts";
import { checksummed } from "../../crypto/address.ts";
import { hasExits } from "../../versions.ts";
import { AmountField } from "./amount_field.tsx";
import { moneyOf, shortAddress, type TransfersContext, unitsOf } from "./context.ts";
import type { Payer } from "./evm_side.ts";
import { depositStages, Stages } from "./stages.tsx";
import type { Deficit } from "./tasks.ts";

export function Deposit({ context, onPayer }: { readonly context: TransfersContext; readonly onPayer: (payer: Payer) => void }) {
  const { session, login, terms, asset, payer, times } = context;
  const { run, outcome } = useAction();
  const connect = async (wallet: Wallet): Promise<Done> => {
    onPayer({ wallet, address: (await addressesOf(wallet))[0] });
    return { isDone: true, text: "" };
  };
  if (login.mustSaveSeed)
    return (
      <div class="transfer-form">
        <p>
          Save your recovery key before the first deposit. If your {login.method.type} ever fails to open your account, only that key can.
        </p>
        <SaveSeed session={session} />
      </div>
    );
  return (
    <div class="transfer-form">
      {payer === undefined ? (
        <>
          <p>
            Choose a wallet that holds {asset.symbol} on {chainNameOf(terms)}. It gets no access to your account.
            {hasExits(context.transfers?.version ?? 1) && " Unless you have an exit address, it becomes that."}
          </p>
          <WalletChoice onChoice={(wallet) => run(() => connect(wallet))} />
          {outcome}
        </>
      ) : (
        <DepositForm context={context} payer={payer} />
      )}
      <Stages stages={depositStages(terms, times)} />
      <details>
        <summary>Deposit from another device</summary>
        <p>
          On {chainNameOf(terms)}, approve the contract <code>{checksummed(terms.contract)}</code> for the amount, and call its function{" "}
          <code>deposit</code> with the account <code>0x{login.account}</code>.
        </p>
        <p class="warn">Tokens that are simply sent to the contract, as from an exchange, are not credited, and may be lost.</p>
      </details>
    </div>
  );
}

function DepositForm({ context, payer }: { readonly context: TransfersContext; readonly payer: Payer }) {
  const { node, session, login, terms, asset, evm, sent } = context;
  const [text, setText] = useState("");
  const [step, setStep] = useState("");
  const { run, isBusy, outcome } = useAction({ expires: true });
  const { wallet, address } = payer;

  /** CU123: the page's own copy of the transfers is unproven, and may be old. */
  async function askDeficit(): Promise<boolean> {
    const now = await runTask<Deficit>(node, { type: "deficit" });
    if (!now.ok) throw new TypeError(now.reason);
    return now.hasDeficit;
  }

  async function deposit(): Promise<Done> {
    const amount = unitsOf(asset, text);
    setStep(`Confirm in ${wallet.name}…`);
    await session.check(login);
    await connectedWallet({ type: "wallet", rdns: wallet.rdns, name: wallet.name, address });
    const contract = custodyWallet(wallet.provider, { ...terms, askDeficit, symbol: asset.symbol });
    await contract.switchChain();
    await session.note({ payer: address });
    const waiting = new AbortController();
    const onStage: WalletDeposit["onStage"] = (stage, transaction) => {
      const asked = stage === "approve" ? `Approve ${asset.symbol} in ${wallet.name}…` : `Confirm the deposit in ${wallet.name}…`;
      setStep(transaction === undefined ? asked : "Waiting for a block…");
      if (stage !== "deposit" || transaction === undefined) return;
      setText("");
      sent.put({ transaction, amount, rdns: wallet.rdns, timeMs: Date.now() });
      // "Under way" follows it from here. If it is sped up, this hash is never mined.
      waiting.abort();
    };
    await contract.deposit({ from: address, account: login.account, amount, onStage, signal: waiting.signal }).catch((error: unknown) => {
      if (!waiting.signal.aborted) throw error;
    });
    return { isDone: true, text: `Your deposit of ${moneyOf(asset, amount)} was submitted. You may close this page.` };
  }

  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    run(async () => refusalToSend() ?? deposit());
  };
  return (
    <form aria-label="Deposit" onSubmit={submit}>
      <AmountField asset={asset} text={text} max={evm?.balance} onText={setText} />
      <dl>
        <dt>From</dt>
        <dd>
          {shortAddress(address)} on {chainNameOf(terms)}
        </dd>
        <dt>In your wallet</dt>
        <dd>{evm === undefined ? `shown once it is on ${chainNameOf(terms)}` : moneyOf({ ...asset, symbol: evm.token }, evm.balance)}</dd>
        <dt>Minimum</dt>
        <dd>{evm === undefined ? "–" : moneyOf(asset, evm.depositMin)}</dd>
      </dl>
      {evm?.isPaused === true && <p class="warn">The contract is paused, and takes no deposits now.</p>}
      <SendButton look="main" isDisabled={isBusy}>
        {isBusy ? step : `Deposit ${asset.symbol}`}
      </SendButton>
      <SendingNote />
      {outcome}
    </form>
  );
}
