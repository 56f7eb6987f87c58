/** The trading form. It places and cancels orders for an account whose seed the user enters, and seals orders that could be front-run. The seed is kept
 *  only in memory and is gone when the page closes. */

import { useState } from "preact/hooks";
import { useAnswer } from "../../../client/dashboard/explorer/use_answer.ts";
import { createStore, useStore } from "../../../client/dashboard/store.ts";
import { shortHash } from "../../../client/dashboard/words.ts";
import { objectOf, textOf } from "../../../client/json.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { OrderMode } from "../../../types/markets/market_operation.ts";
import { outcomeOf, type ShownMarket } from "./answers.ts";
import { Own } from "./own.tsx";
import { type Act, act, type Done } from "./tasks.ts";

interface Trader {
  readonly account: string;
  readonly seed: string;
}

const trader = createStore<Trader | undefined>(undefined);
const EVERY_MS = 1_000;
/** The first deposit, in the quote asset. */
const GRAINS = 10_000_000_000;

interface TradeProps {
  readonly node: string;
  readonly market: ShownMarket;
  readonly isTestnet: boolean;
}

export function Trade({ node, market, isTestnet }: TradeProps) {
  const who = useStore(trader);
  return (
    <section class="panel trade" aria-labelledby="trade-title">
      <header class="title">
        <h2 id="trade-title">Trade</h2>
        {who !== undefined && (
          <>
            <a href={`#/account/${who.account}`}>{shortHash(who.account)}</a>
            <button type="button" class="forget" onClick={() => trader.set(undefined)}>
              Forget the key
            </button>
          </>
        )}
      </header>
      {who === undefined ? <Begin node={node} market={market} isTestnet={isTestnet} /> : <Desk node={node} market={market} who={who} />}
    </section>
  );
}

/** A testnet lends an account. */
async function borrow(): Promise<Trader | string> {
  const response = await fetch("account", { method: "POST" }).catch(() => undefined);
  const json = objectOf(await response?.json().catch(() => undefined));
  const [account, seed] = [textOf(json?.account), textOf(json?.seed)];
  return account === undefined || seed === undefined ? (textOf(objectOf(json?.error)?.message) ?? "no answer") : { account, seed };
}

function Begin({ node, market, isTestnet }: TradeProps) {
  const [said, say] = useState("");
  const begin = async (): Promise<void> => {
    say("opening a place in the markets…");
    const lent = await borrow();
    if (typeof lent === "string") return say(lent);
    const joined = await act(node, { type: "deposit", seed: lent.seed, asset: market.quote, grains: GRAINS });
    say(joined.text);
    if (joined.isDone) trader.set(lent);
  };
  const beginWith = async ({ form }: Submitted): Promise<void> => {
    const seed = String(form.get("seed")).trim().toLowerCase();
    const { isDone, text } = await act(node, { type: "identify", seed });
    if (isDone) trader.set({ account: text, seed });
    else say(text);
  };
  return (
    <>
      {isTestnet && (
        <p>
          <button type="button" class="main" disabled={said.endsWith("…")} onClick={() => void begin()}>
            Trade along
          </button>{" "}
          <span class="soft">with an account of the testnet and its play money</span>
        </p>
      )}
      <form onSubmit={(event) => void beginWith(submitted(event))}>
        <label>
          Seed of your account <input name="seed" type="password" required autocomplete="off" placeholder="64 hex digits" />
        </label>
        <button type="submit">Use it</button>
      </form>
      <p class="soft">The seed stays in this tab. But whoever serves a page can change it: enter a seed only at a node that you run.</p>
      <p role="status">{said}</p>
    </>
  );
}

interface Submitted {
  readonly form: FormData;
  /** Value of the button. */
  readonly chosen: string | undefined;
}

function submitted(event: SubmitEvent): Submitted {
  event.preventDefault();
  return { form: new FormData(event.currentTarget as HTMLFormElement), chosen: (event.submitter as HTMLButtonElement | null)?.value };
}

const MODES: Readonly<Record<OrderMode | "market", string>> = {
  market: "market, sealed",
  limit: "limit, sealed",
  immediateOrCancel: "immediate or cancel, sealed",
  fillOrKill: "fill or kill, sealed",
  postOnly: "post only, open",
};

function Desk({ node, market, who: { account, seed } }: { readonly node: string; readonly market: ShownMarket; readonly who: Trader }) {
  const [said, say] = useState<(Done & { readonly isBusy?: true; readonly id?: number | undefined }) | undefined>(undefined);
  const [mode, setMode] = useState<keyof typeof MODES>("market");
  const orderUrl = said?.id === undefined ? undefined : `${node}/v1/accounts/${account}/subaccounts/0/orders/${said.id}`;
  const outcome = useAnswer(orderUrl, outcomeOf, EVERY_MS);
  const run = async (what: Act, doing: string): Promise<void> => {
    say({ isDone: true, isBusy: true, text: doing });
    const done = await act(node, what);
    say({ ...done, id: done.isDone && what.type === "place" ? what.order.id : undefined });
  };
  const place = ({ form, chosen }: Submitted): void => {
    // The buttons are not disabled meanwhile: that would take the keyboard's focus away.
    if (said?.isBusy) return;
    const terms = mode === "market" ? { price: undefined } : { price: Number(form.get("price")), mode };
    const order = {
      market: market.market,
      side: chosen === "sell" ? "sell" : "buy",
      size: Number(form.get("size")),
      id: Date.now(),
      ...terms,
    } as const;
    void run(
      { type: "place", seed, order },
      mode === "postOnly" ? "on its way into the book…" : "sealed: nobody can read it before its place is final…",
    );
  };
  const move = ({ form, chosen }: Submitted): void => {
    const type = chosen === "withdraw" ? "withdraw" : "deposit";
    if (!said?.isBusy) void run({ type, seed, asset: Number(form.get("asset")), grains: Number(form.get("grains")) }, "on its way…");
  };
  return (
    <>
      <OrderForm mode={mode} setMode={setMode} place={place} isBusy={said?.isBusy === true} />
      <p role="status" class={said?.isDone === false ? "warn" : "soft"}>
        {said?.text}
        {outcome && `: ${outcome}`}
      </p>
      <Own
        node={node}
        owner={account as AccountId}
        market={market.market}
        cancel={(id) => void run({ type: "cancel", seed, market: market.market, id }, "cancelling…")}
      />
      <details>
        <summary>Deposit or withdraw</summary>
        <form onSubmit={(event) => move(submitted(event))}>
          <label>
            Asset{" "}
            <select name="asset">
              <option>{market.quote}</option>
              <option>{market.base}</option>
            </select>
          </label>
          <label>
            Grains <input name="grains" required type="number" min="1" />
          </label>
          <button type="submit">Deposit</button>
          <button type="submit" value="withdraw">
            Withdraw
          </button>
        </form>
      </details>
    </>
  );
}

interface OrderFormProps {
  readonly mode: keyof typeof MODES;
  readonly setMode: (mode: keyof typeof MODES) => void;
  readonly place: (order: Submitted) => void;
  readonly isBusy: boolean;
}

function OrderForm({ mode, setMode, place, isBusy }: OrderFormProps) {
  const isMarket = mode === "market";
  return (
    <form onSubmit={(event) => place(submitted(event))}>
      {/* Enter in a field presses the first button, and must not buy for somebody who meant to sell. */}
      <button type="submit" disabled hidden />
      <label>
        Kind
        <select value={mode} onChange={(event) => setMode(event.currentTarget.value as typeof mode)}>
          {Object.entries(MODES).map(([value, words]) => (
            <option key={value} value={value}>
              {words}
            </option>
          ))}
        </select>
      </label>
      <label>
        Size, in lots <input name="size" required type="number" min="1" defaultValue="2000" />
      </label>
      <label>
        Price, in ticks{" "}
        <input
          key={String(isMarket)}
          name="price"
          required
          type="number"
          min="1"
          disabled={isMarket}
          placeholder={isMarket ? "the best, within 1 %" : ""}
        />
      </label>
      <div class="sides">
        <button type="submit" class="buy" value="buy" aria-disabled={isBusy}>
          Buy
        </button>
        <button type="submit" class="sell" value="sell" aria-disabled={isBusy}>
          Sell
        </button>
      </div>
    </form>
  );
}
