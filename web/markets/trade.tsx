/** Trades for an account whose seed is in this page: places orders, sealed where others could gain by knowing them, cancels them, and shows what they brought,
 *  each trade with its proof. The seed is kept in memory alone, and goes away with the page. */

import { useState } from "preact/hooks";
import { objectOf, textOf } from "../../client/json.ts";
import { useAnswer } from "../explorer/use_answer.ts";
import { act, useProof } from "../proof/prove.ts";
import type { Act, Done } from "../proof/questions.ts";
import { Seal } from "../proof/seal.tsx";
import { createStore, useStore } from "../store.ts";
import { numberText, shortHash } from "../words.ts";
import { type Fill, fillsOf, heldOf, type ShownMarket } from "./answers.ts";

interface Trader {
  readonly account: string;
  readonly seed: string;
}

const trader = createStore<Trader | undefined>(undefined);
const EVERY_MS = 1_000;
const FILLS_SHOWN = 6;
/** Brought into the markets, of the asset that prices are in. */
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
      <h2 id="trade-title">Trade</h2>
      {who === undefined ? <Begin {...{ node, market, isTestnet }} /> : <Desk {...{ node, market, who }} />}
    </section>
  );
}

/** A testnet lends an account. */
async function borrow(): Promise<Trader | string> {
  const response = await fetch("account", { method: "POST" });
  const json = objectOf(await response.json().catch(() => undefined));
  const [account, seed] = [textOf(json?.account), textOf(json?.seed)];
  return account === undefined || seed === undefined ? (textOf(objectOf(json?.error)?.message) ?? "no answer") : { account, seed };
}

function Begin({ node, market, isTestnet }: TradeProps) {
  const [said, say] = useState("");
  const begin = async (): Promise<void> => {
    say("opening a place in the markets…");
    const lent = await borrow();
    if (typeof lent === "string") return say(lent);
    const joined = await act(node, { type: "join", seed: lent.seed, asset: market.quote, grains: GRAINS });
    say(joined.text);
    if (joined.isDone) trader.set(lent);
  };
  if (!isTestnet)
    return <p class="soft">On a testnet this page lends you an account to trade with. Here, use the command line or the SDK.</p>;
  return (
    <>
      <p class="soft">Takes an account of the testnet with play money, and trades against its makers.</p>
      <button type="button" class="main" disabled={said.endsWith("…")} onClick={() => void begin()}>
        Trade along
      </button>
      <p role="status" class="soft">
        {said}
      </p>
    </>
  );
}

function Desk({ node, market, who }: { readonly node: string; readonly market: ShownMarket; readonly who: Trader }) {
  const [said, say] = useState<Done | undefined>(undefined);
  const [isBusy, setBusy] = useState(false);
  const run = async (what: Act, doing: string): Promise<void> => {
    setBusy(true);
    say({ isDone: true, text: doing });
    say(await act(node, what));
    setBusy(false);
  };
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const side = (event.submitter as HTMLButtonElement | null)?.value === "sell" ? "sell" : "buy";
    const [size, price] = [Number(form.get("size")), Number(form.get("price"))];
    const order = { market: market.market, side, size, id: Date.now() } as const;
    if (price === 0)
      void run(
        { type: "place", seed: who.seed, order: { ...order, price: undefined } },
        "sealed: nobody can read it before its place is final…",
      );
    else void run({ type: "place", seed: who.seed, order: { ...order, price, mode: "postOnly" } }, "on its way into the book…");
  };
  return (
    <>
      <form onSubmit={onSubmit}>
        <label>
          Size, in lots <input name="size" required type="number" min="1" defaultValue="2000" />
        </label>
        <label>
          Price, in ticks <input name="price" type="number" min="1" placeholder="the best there is, at once" />
        </label>
        <div class="sides">
          <button type="submit" class="buy" value="buy" disabled={isBusy}>
            Buy
          </button>
          <button type="submit" class="sell" value="sell" disabled={isBusy}>
            Sell
          </button>
        </div>
      </form>
      <p role="status" class={said?.isDone === false ? "warn" : "soft"}>
        {said?.text}
      </p>
      <Holdings
        {...{ node, market, who }}
        cancel={(id) => void run({ type: "cancel", seed: who.seed, market: market.market, id }, "cancelling…")}
      />
      <Fills node={node} who={who} />
    </>
  );
}

interface HoldingsProps {
  readonly node: string;
  readonly market: ShownMarket;
  readonly who: Trader;
  readonly cancel: (id: number) => void;
}

function Holdings({ node, market, who, cancel }: HoldingsProps) {
  const held = useAnswer(`${node}/v1/accounts/${who.account}/subaccounts/0`, heldOf, EVERY_MS);
  const orders = held?.orders.filter((order) => order.market === market.market) ?? [];
  return (
    <>
      <p>
        <a href={`#/account/${who.account}`}>{shortHash(who.account)}</a>{" "}
        <small>{held?.holdings.map(({ asset, free, reserved }) => `asset ${asset}: ${numberText(free + reserved)}`).join(", ")}</small>
      </p>
      <ul class="orders">
        {orders.map(({ id, side, price, size }) => (
          <li key={id}>
            {side} {numberText(size)} at {numberText(price)}{" "}
            <button type="button" onClick={() => cancel(id)}>
              Cancel
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}

function Fills({ node, who }: { readonly node: string; readonly who: Trader }) {
  const page = useAnswer(`${node}/v1/accounts/${who.account}/fills?count=${FILLS_SHOWN}`, fillsOf, EVERY_MS);
  return (
    <ul class="fills">
      {page?.fills.map((fill) => (
        <OwnFill key={`${fill.height}.${fill.index}`} {...{ node, who, fill }} />
      ))}
    </ul>
  );
}

/** Asked again until validators have certified a state that has it. */
function OwnFill({ node, who, fill }: { readonly node: string; readonly who: Trader; readonly fill: Fill }) {
  const [tries, setTries] = useState(0);
  const { height, index, price, size, buyer, buyerId } = fill;
  const checked = useProof(node, { type: "fill", height, index }, `${height}.${index} ${tries}`);
  if (checked?.ok === false && checked.reason === "notCertified") setTimeout(() => setTries(tries + 1), EVERY_MS);
  const event = checked?.ok === true ? checked.value.event : undefined;
  const isSame =
    event === undefined || (event.type === "fill" && event.price === price && event.size === size && event.buyer.id === buyerId);
  return (
    <li>
      {buyer === who.account ? "bought" : "sold"} {numberText(size)} at {numberText(price)}{" "}
      <Seal checked={isSame ? checked : { ok: false, reason: "wrongRoot" }} what="This trade" />
    </li>
  );
}
