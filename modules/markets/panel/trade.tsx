/** The trader's two panels: the order form, and the account with its balances, orders and trades. */

import { useEffect, useState } from "preact/hooks";
import { type Catalog, type MarketInfo, parseGrains, type TradedAsset } from "../../../client/catalog.ts";
import { ask } from "../../../client/dashboard/ask.ts";
import { accountOf } from "../../../client/dashboard/explorer/responses.ts";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import { useStore } from "../../../client/dashboard/store.ts";
import { unitsOf } from "../../../client/dashboard/units.ts";
import { capitalized, shortHash } from "../../../client/dashboard/words.ts";
import { InputError } from "../../../client/units.ts";
import type { AccountId } from "../../../types/ids.ts";
import { FirstDeposit } from "./first_deposit.tsx";
import { OrderForm } from "./order_form.tsx";
import { type Draft, estimateOf, outcomeText } from "./order_words.ts";
import { Own } from "./own.tsx";
import { heldOf, outcomeOf, type ShownBook } from "./responses.ts";
import { type Act, act, type Done } from "./tasks.ts";
import { borrowTrader, forgetTrader, restoreTrader, type Trader, trader } from "./trader.ts";

const EVERY_MS = 1_000;
/** What a borrowed account deposits first, so that it can buy and sell. */
const FIRST_DEPOSIT = { quote: "10000", base: "100" } as const;

interface TradeProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly market: MarketInfo;
  readonly book: ShownBook | undefined;
  readonly draft: Draft;
  readonly edit: (change: Partial<Draft>) => void;
  /** Identifies this run of a testnet. Undefined on other chains, which lend no accounts. */
  readonly testnetId: string | undefined;
}

/** The latest action of a panel. */
export interface Activity {
  readonly isBusy: boolean;
  readonly done: Done | undefined;
  /** Shows `doing` until the work ends. Does nothing while other work runs. */
  run(doing: string, work: () => Promise<Done>): void;
}

export function useActivity(): Activity {
  const [state, setState] = useState<Omit<Activity, "run">>({ isBusy: false, done: undefined });
  return {
    ...state,
    run(doing, work) {
      // Buttons are not disabled meanwhile, because that would take the keyboard's focus away.
      if (state.isBusy) return;
      setState({ isBusy: true, done: { isDone: true, text: doing } });
      void work().then((done) => setState({ isBusy: false, done }));
    },
  };
}

export function Status({ done, more }: { readonly done: Done | undefined; readonly more?: string | undefined }) {
  return (
    <p role="status" class={done?.isDone === false ? "failed" : ""}>
      {done?.text} {more}
    </p>
  );
}

export function Trade({ node, catalog, market, book, draft, edit, testnetId }: TradeProps) {
  const who = useStore(trader);
  useEffect(() => (testnetId === undefined ? undefined : restoreTrader(testnetId)), [testnetId]);
  const subaccount = who && `${node}/v1/accounts/${who.account}/subaccounts/0`;
  const held = useResponse(subaccount, heldOf, EVERY_MS);
  const [ordering, funding] = [useActivity(), useActivity()];
  const orderId = ordering.done?.orderId;
  const outcome = useResponse(subaccount && orderId !== undefined ? `${subaccount}/orders/${orderId}` : undefined, outcomeOf, EVERY_MS);
  const estimate = estimateOf(market, draft, { book, holding: held?.holdings.find(({ asset }) => asset === market.quote.asset) });
  const place = (): void => {
    if (who === undefined || estimate.order === undefined) return;
    const order = { ...estimate.order, market: market.market, id: Date.now() };
    ordering.run("Sending the order…", () => act(node, { type: "place", seed: who.seed, order }));
  };
  const send = (doing: string, action: Act): void => funding.run(doing, () => act(node, action));
  const borrow = (id: string): void => ordering.run("Funding a test account…", () => startWithTestAccount(node, market, id));
  const paid = draft.side === "buy" ? "quote" : "base";
  return (
    <>
      <section class="panel trade" aria-label="Trade">
        <OrderForm market={market} draft={draft} edit={edit} estimate={estimate} onSubmit={place}>
          {who === undefined && testnetId !== undefined ? (
            <button type="button" class="main" aria-disabled={ordering.isBusy} onClick={() => borrow(testnetId)}>
              Use a test account
            </button>
          ) : (
            <button type="submit" class={`main ${draft.side}`} aria-disabled={!who || !estimate.order || ordering.isBusy}>
              {who === undefined ? "Enter a seed to trade" : `${capitalized(draft.side)} ${market.base.symbol}`}
            </button>
          )}
        </OrderForm>
        <Status done={ordering.done} more={outcome ? outcomeText(market, outcome) : undefined} />
        {held === null && who && book && (
          <FirstDeposit
            text="Spot orders need a trading balance."
            symbol={market[paid].symbol}
            suggested={testnetId && FIRST_DEPOSIT[paid]}
            deposit={(amount) =>
              ordering.run("Sending…", () => moveFunds(node, { type: "deposit", seed: who.seed, asset: market[paid], amount }))
            }
          />
        )}
      </section>
      <section class="panel account" aria-labelledby="account-title">
        <AccountTitle who={who} />
        {who === undefined ? (
          <SeedForm node={node} activity={funding} />
        ) : (
          <>
            <Own
              node={node}
              owner={who.account}
              units={unitsOf(catalog)}
              held={held}
              cancel={({ market, id }) => send("Cancelling…", { type: "cancel", seed: who.seed, market, id })}
            />
            <FundsForm node={node} market={market} who={who} activity={funding} />
          </>
        )}
        <Status done={funding.done} />
      </section>
    </>
  );
}

export function AccountTitle({ who }: { readonly who: Trader | undefined }) {
  return (
    <header class="title">
      <h2 id="account-title">Your account</h2>
      {who !== undefined && (
        <>
          <a href={`#/account/${who.account}`}>{shortHash(who.account)}</a>
          <button type="button" class="forget" onClick={forgetTrader}>
            Forget the key
          </button>
        </>
      )}
    </header>
  );
}

async function startWithTestAccount(node: string, { base, quote }: MarketInfo, testnetId: string): Promise<Done> {
  const lent = await borrowTrader(testnetId);
  if (typeof lent === "string") return { isDone: false, text: `Failed: ${lent}` };
  const failures: string[] = [];
  for (const [asset, amount] of [[quote, FIRST_DEPOSIT.quote] as const, [base, FIRST_DEPOSIT.base] as const]) {
    // Some testnets lend accounts that own only the quote asset.
    const owned = accountOf(await ask(`${node}/v1/accounts/${lent.account}?asset=${asset.asset}`))?.available;
    if (asset === base && !owned) continue;
    const { isDone, text } = await moveFunds(node, { type: "deposit", seed: lent.seed, asset, amount });
    if (!isDone) failures.push(`No ${asset.symbol} was deposited. ${text}`);
  }
  trader.set(lent);
  return { isDone: failures.length === 0, text: failures.join(" ") };
}

async function moveFunds(
  node: string,
  move: { readonly type: "deposit" | "withdraw"; readonly seed: string; readonly asset: TradedAsset; readonly amount: string },
): Promise<Done> {
  const { type, seed, asset, amount } = move;
  try {
    return await act(node, { type, seed, asset: asset.asset, grains: parseGrains(asset, amount) });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { isDone: false, text: `${capitalized(error.message)}.` };
  }
}

export function fieldsOf(event: SubmitEvent): (name: string) => string {
  event.preventDefault();
  const form = new FormData(event.currentTarget as HTMLFormElement, event.submitter);
  return (name) => String(form.get(name)).trim();
}

export function SeedForm({ node, activity }: { readonly node: string; readonly activity: Activity }) {
  const identify = async (seed: string): Promise<Done> => {
    const done = await act(node, { type: "identify", seed });
    if (!done.isDone) return done;
    trader.set({ account: done.text as AccountId, seed });
    return { isDone: true, text: "" };
  };
  const onSubmit = (event: SubmitEvent): void => {
    const seed = fieldsOf(event)("seed").toLowerCase();
    activity.run("", () => identify(seed));
  };
  return (
    <>
      <form class="fields" onSubmit={onSubmit}>
        <label>
          Seed of your account <input name="seed" type="password" required autocomplete="off" placeholder="64 hex digits" />
        </label>
        <button type="submit">Use this seed</button>
      </form>
      <p class="soft">
        The seed stays in this tab's memory. The node serves this page and could change it, so enter a seed only at a node that you run.
      </p>
    </>
  );
}

interface FundsFormProps {
  readonly node: string;
  readonly market: MarketInfo;
  readonly who: Trader;
  readonly activity: Activity;
}

function FundsForm({ node, market: { base, quote }, who: { seed }, activity }: FundsFormProps) {
  const onSubmit = (event: SubmitEvent): void => {
    const field = fieldsOf(event);
    const type = field("type") === "withdraw" ? "withdraw" : "deposit";
    const move = { type, seed, asset: field("asset") === "base" ? base : quote, amount: field("amount") } as const;
    activity.run("Sending…", () => moveFunds(node, move));
  };
  return (
    <details>
      <summary>Deposit or withdraw</summary>
      <form class="fields" onSubmit={onSubmit}>
        <label>
          Amount <input name="amount" required inputMode="decimal" autocomplete="off" />
        </label>
        <label>
          Asset
          <select name="asset">
            <option value="quote">{quote.symbol}</option>
            <option value="base">{base.symbol}</option>
          </select>
        </label>
        <button type="submit">Deposit</button>
        <button type="submit" name="type" value="withdraw">
          Withdraw
        </button>
      </form>
    </details>
  );
}
