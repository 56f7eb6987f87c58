/** The deposit that an empty subaccount needs before its first order. It stands below the order form. */

interface FirstDepositProps {
  /** Says what is missing. */
  readonly text: string;
  readonly symbol: string;
  /** Filled in on a testnet. */
  readonly suggested: string | undefined;
  readonly deposit: (amount: string) => void;
}

export function FirstDeposit({ text, symbol, suggested, deposit }: FirstDepositProps) {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    deposit(String(new FormData(event.currentTarget as HTMLFormElement).get("amount")).trim());
  };
  return (
    <form key={symbol} class="fields first-deposit" onSubmit={submit}>
      <p>{text}</p>
      <label>
        First deposit ({symbol}) <input name="amount" required inputMode="decimal" autocomplete="off" defaultValue={suggested} />
      </label>
      <button type="submit">Deposit {symbol}</button>
    </form>
  );
}
