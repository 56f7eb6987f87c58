/** The order form. It shows the cost and the fee of the order as it is typed. */

import type { ComponentChildren } from "preact";
import type { MarketInfo } from "../../../client/catalog.ts";
import { capitalized, grouped } from "../../../client/dashboard/words.ts";
import type { Draft, Estimate } from "./order_words.ts";

const MODES: Readonly<Record<Draft["mode"], string>> = {
  market: "Market",
  limit: "Limit",
  immediateOrCancel: "Immediate or cancel",
  fillOrKill: "Fill or kill",
  postOnly: "Post only",
};

interface OrderFormProps {
  readonly market: MarketInfo;
  readonly draft: Draft;
  readonly edit: (change: Partial<Draft>) => void;
  readonly estimate: Estimate;
  readonly onSubmit: () => void;
  /** What ends the form, such as its button. */
  readonly children: ComponentChildren;
}

export function OrderForm({ market, draft, edit, estimate, onSubmit, children }: OrderFormProps) {
  const { base, quote } = market;
  const modes = Object.entries(MODES).filter(([mode]) => !market.isContract || mode !== "fillOrKill");
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    onSubmit();
  };
  return (
    <form class="fields order" onSubmit={submit}>
      <fieldset class="sides" aria-label="Side">
        {(["buy", "sell"] as const).map((side) => (
          <button key={side} type="button" class={side} aria-pressed={draft.side === side} onClick={() => edit({ side })}>
            {capitalized(side)}
          </button>
        ))}
      </fieldset>
      <label class="mode">
        Order type
        <select value={draft.mode} onChange={(event) => edit({ mode: event.currentTarget.value as Draft["mode"] })}>
          {modes.map(([value, name]) => (
            <option key={value} value={value}>
              {name}
            </option>
          ))}
        </select>
      </label>
      <Amount name="size" label={`Size (${base.symbol})`} hint={`step ${market.lotSize}`} value={draft.size} edit={edit} />
      {draft.mode !== "market" && (
        <Amount name="price" label={`Price (${quote.symbol})`} hint={`step ${market.tickSize}`} value={draft.price} edit={edit} />
      )}
      <dl class="estimate">
        {estimate.rows.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <p class="warn" aria-live="polite">
        {estimate.warning}
      </p>
      {children}
      <p class="soft">
        The minimum order is {grouped(market.minimum)} {quote.symbol}. The transaction fee is extra.{" "}
        {draft.mode === "postOnly" ? "A post-only order is not encrypted." : "The order is encrypted against front-running."}
      </p>
    </form>
  );
}

interface AmountProps {
  readonly name: "size" | "price";
  readonly label: string;
  readonly hint: string;
  readonly value: string;
  readonly edit: OrderFormProps["edit"];
}

/** A text field, since a number field would round, and would read the decimal point by the browser's locale. */
function Amount({ name, label, hint, value, edit }: AmountProps) {
  return (
    <label>
      {label}
      <input
        id={`order-${name}`}
        required
        inputMode="decimal"
        autocomplete="off"
        placeholder={hint}
        value={value}
        onInput={(event) => edit({ [name]: event.currentTarget.value })}
      />
    </label>
  );
}
