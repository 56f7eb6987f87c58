/** The trader's two panels: the order form, and the margin account with the forms for money and triggers. */

import { useEffect, useState } from "preact/hooks";
import { type Catalog, formatGrains, parseGrains } from "../../../client/catalog.ts";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import { runTask } from "../../../client/dashboard/proof/prove.ts";
import { useStore } from "../../../client/dashboard/store.ts";
import { useQuery } from "../../../client/dashboard/use_query.ts";
import { capitalized } from "../../../client/dashboard/words.ts";
import { InputError } from "../../../client/units.ts";
import { FirstDeposit } from "../../markets/panel/first_deposit.tsx";
import { OrderForm } from "../../markets/panel/order_form.tsx";
import { type Draft, type Estimate, estimateOf, outcomeText } from "../../markets/panel/order_words.ts";
import { heldOf, outcomeOf, type ShownBook } from "../../markets/panel/responses.ts";
import type { Done } from "../../markets/panel/tasks.ts";
import { AccountTitle, fieldsOf, SeedForm, Status, useActivity } from "../../markets/panel/trade.tsx";
import { borrowTrader, restoreTrader, trader } from "../../markets/panel/trader.ts";
import { MARGIN_SUBACCOUNT, termsFor, triggerOf } from "../client/terms.ts";
import type { Output } from "../client/views.ts";
import { Account } from "./account.tsx";
import { fundsIn, type Listed, readHealth } from "./shown.tsx";
import type { MarginAct, MarginTask } from "./tasks.ts";

interface TradeProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly contract: Listed;
  readonly book: ShownBook | undefined;
  readonly draft: Draft;
  readonly edit: (change: Partial<Draft>) => void;
  /** Identifies this run of a testnet. Undefined on other chains, which lend no accounts. */
  readonly testnetId: string | undefined;
}

const EVERY_MS = 1_000;
const FIRST_DEPOSIT = "10000";

/** `actOf` may throw InputError, which becomes the result. */
export async function perform(node: string, { seed, subaccount }: Omit<MarginTask, "type" | "act">, actOf: () => MarginAct): Promise<Done> {
  try {
    const task: MarginTask = { type: "margin", seed, subaccount, act: actOf() };
    const result = await runTask<Done>(node, task);
    return "isDone" in result ? result : { isDone: false, text: `Failed: ${result.text}.` };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { isDone: false, text: `${capitalized(error.message)}.` };
  }
}

/** Borrows an account from the testnet, and deposits its first margin. */
export async function borrow(
  node: string,
  { market, subaccount }: Pick<FirstMarginProps, "market" | "subaccount">,
  testnetId: string,
): Promise<Done> {
  const lent = await borrowTrader(testnetId);
  if (typeof lent === "string") return { isDone: false, text: `Failed: ${lent}` };
  const done = await perform(node, { seed: lent.seed, subaccount }, () => moveOf({ market }, "deposit", FIRST_DEPOSIT));
  trader.set(lent);
  return done;
}

export function Trade({ node, catalog, contract, book, draft, edit, testnetId }: TradeProps) {
  const { market } = contract;
  const who = useStore(trader);
  useEffect(() => (testnetId === undefined ? undefined : restoreTrader(testnetId)), [testnetId]);
  const [[subaccount, choose], [isReduceOnly, setReduceOnly]] = [useState(MARGIN_SUBACCOUNT), useState(false)];
  const [ordering, managing] = [useActivity(), useActivity()];
  const path = who && `${node}/v1/accounts/${who.account}/subaccounts/${subaccount}`;
  const held = useResponse(path, heldOf, EVERY_MS);
  const health = useQuery(node, who && `margin/queries/health?owner=${who.account}&subaccount=${subaccount}`, readHealth);
  const orderId = ordering.done?.orderId;
  const outcome = useResponse(path && orderId !== undefined ? `${path}/orders/${orderId}` : undefined, outcomeOf, EVERY_MS);
  const estimate = withMargin(estimateOf(termsFor(market, { reduceOnly: isReduceOnly }), draft, { book }), contract, {
    health,
    isReduceOnly,
  });
  const { order } = estimate;
  const sender = (activity: typeof ordering) => (actOf: () => MarginAct) =>
    who && activity.run("Sending…", () => perform(node, { seed: who.seed, subaccount }, actOf));
  const place = () =>
    order && sender(ordering)(() => ({ type: "place", order: { ...order, isReduceOnly, market: market.market, id: Date.now() } }));
  return (
    <>
      <section class="panel trade" aria-label="Trade">
        <OrderForm market={market} draft={draft} edit={edit} estimate={estimate} onSubmit={place}>
          <label class="check">
            <input type="checkbox" checked={isReduceOnly} onChange={() => setReduceOnly(!isReduceOnly)} /> Reduce only
          </label>
          {who === undefined && testnetId !== undefined ? (
            <button
              type="button"
              class="main"
              onClick={() => ordering.run("Funding a test account…", () => borrow(node, { market, subaccount }, testnetId))}
            >
              Use a test account
            </button>
          ) : (
            <button type="submit" class={`main ${draft.side}`} aria-disabled={!who || !order || ordering.isBusy}>
              {who === undefined ? "Enter a seed to trade" : `${capitalized(draft.side)} ${market.symbol}`}
            </button>
          )}
        </OrderForm>
        <Status done={ordering.done} more={outcome ? outcomeText(market, outcome) : undefined} />
        {book && <FirstMargin market={market} health={health} subaccount={subaccount} testnetId={testnetId} send={sender(ordering)} />}
      </section>
      <section class="panel account" aria-labelledby="account-title">
        <AccountTitle who={who} />
        {who === undefined ? (
          <SeedForm node={node} activity={managing} />
        ) : (
          <>
            {health && (
              <Account
                node={node}
                catalog={catalog}
                id={{ owner: who.account, subaccount }}
                stored={health}
                held={held}
                send={sender(managing)}
              />
            )}
            {health === null && <p class="soft">Subaccount {subaccount} holds no margin. Deposit to start trading.</p>}
            <Forms contract={contract} health={health} subaccount={subaccount} choose={choose} send={sender(managing)} />
          </>
        )}
        <Status done={managing.done} />
      </section>
    </>
  );
}

type FirstMarginProps = Pick<Listed, "market"> & Pick<FormsProps, "health" | "subaccount" | "send"> & Pick<TradeProps, "testnetId">;

/** An account that began on another page, or with a seed, has no margin yet. `health` is also null while the node does not respond,
 *  so this is shown only while the node sends the book. */
export function FirstMargin({ market, health, subaccount, testnetId, send }: FirstMarginProps) {
  if (health !== null && health?.equity !== 0) return null;
  return (
    <FirstDeposit
      text={`Orders need margin in subaccount ${subaccount}.`}
      symbol={market.quote.symbol}
      suggested={testnetId && FIRST_DEPOSIT}
      deposit={(amount) => send(() => moveOf({ market }, "deposit", amount))}
    />
  );
}

function moveOf({ market: { quote } }: Pick<Listed, "market">, type: "deposit" | "withdraw", amount: string): MarginAct {
  const grains = parseGrains(quote, amount);
  return { type, fields: type === "deposit" ? { asset: quote.asset, grains } : { grains } };
}

const lotsIn = (health: Output<"health"> | null | undefined, { market }: Listed): number =>
  health?.positions.find((each) => each.market === market.market)?.size ?? 0;

/** Adds the initial margin of the lots by which the order would make the position larger (X35). */
function withMargin(estimate: Estimate, contract: Listed, own: Pick<FormsProps, "health"> & { readonly isReduceOnly: boolean }): Estimate {
  const { order, rows, warning } = estimate;
  if (order === undefined) return estimate;
  const lots = lotsIn(own.health, contract);
  const change = order.side === "buy" ? order.size : -order.size;
  if (own.isReduceOnly) return lots * change < 0 ? estimate : { order: undefined, rows, warning: "This would not reduce a position." };
  const [{ quote, tickValue }, { mark, currentInitialPpm }] = [contract.market, contract.stored];
  const added = Math.max(0, Math.abs(lots + change) - Math.abs(lots));
  const needed = Math.ceil(added * mark * tickValue * (currentInitialPpm / 1e6));
  const isShort = own.health && needed > Math.max(0, own.health.equity - own.health.initial);
  return {
    order,
    rows: [...rows, ["Initial margin", `${fundsIn(quote, formatGrains(quote, needed))} ${quote.symbol}`]],
    warning: isShort ? "This needs more margin than is available." : warning,
  };
}

interface FormsProps {
  readonly contract: Listed;
  readonly health: Output<"health"> | null | undefined;
  readonly subaccount: number;
  readonly choose: (subaccount: number) => void;
  readonly send: (actOf: () => MarginAct) => void;
}

function Forms({ contract, health, subaccount, choose, send }: FormsProps) {
  const { market, stored } = contract;
  const position = lotsIn(health, contract);
  const move = (event: SubmitEvent): void => {
    const field = fieldsOf(event);
    send(() => moveOf(contract, field("type") === "withdraw" ? "withdraw" : "deposit", field("amount")));
  };
  const protect = (event: SubmitEvent): void => {
    const field = fieldsOf(event);
    const terms = { kind: field("kind") === "takeProfit" ? "takeProfit" : "stop", triggerPrice: field("price") } as const;
    const id = 1 + Math.max(0, ...(health?.triggers ?? []).map((each) => each.id));
    send(() => ({ type: "placeTrigger", fields: { ...triggerOf(market, terms, { position, mark: stored.mark }), id } }));
  };
  return (
    <>
      {position !== 0 && (
        <form class="fields" onSubmit={protect}>
          <label>
            Trigger price of {market.symbol} <input name="price" required inputMode="decimal" autocomplete="off" />
          </label>
          <button type="submit">Set stop</button>
          <button type="submit" name="kind" value="takeProfit">
            Set take-profit
          </button>
        </form>
      )}
      <form class="fields" onSubmit={move}>
        <label>
          Subaccount
          <input
            type="number"
            min={0}
            max={65_535}
            required
            defaultValue={subaccount}
            onChange={({ currentTarget: input }) => input.validity.valid && choose(input.valueAsNumber)}
          />
        </label>
        <label>
          Amount ({market.quote.symbol}) <input name="amount" required inputMode="decimal" autocomplete="off" />
        </label>
        <button type="submit">Deposit</button>
        <button type="submit" name="type" value="withdraw">
          Withdraw
        </button>
      </form>
    </>
  );
}
