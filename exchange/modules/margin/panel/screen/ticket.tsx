/** The order ticket of every market. It shows what the order will cost as it is typed. */

import { useState } from "preact/hooks";
import { Icon } from "../../../../../client/dashboard/look/icon.tsx";
import { refusalToSend, useMaySend } from "../../../../../client/dashboard/sending.ts";
import { useSession } from "../../../../../client/dashboard/session.ts";
import { capitalized, grouped } from "../../../../../client/dashboard/words.ts";
import { formatPercent } from "../../../../../client/units.ts";
import type { OrderMode } from "../../../../../types/markets/market_operation.ts";
import { formatPrice } from "../../../../client/catalog.ts";
import { sizeText } from "../../../../client/dashboard/units.ts";
import { useActivity } from "../../../markets/panel/activity.tsx";
import { cashText, toneOf, uncut } from "../../../markets/panel/numbers.ts";
import { leverageMaxOf } from "../../client/preview.ts";
import type { Sent } from "../tasks.ts";
import { nextOrderId } from "./changes.ts";
import { useConfirmation } from "./confirmation.tsx";
import { Amount, Choice, type Figure, Figures, useRemembered } from "./controls.tsx";
import { FirstDeposit } from "./first_deposit.tsx";
import { holdingOf, positionOf } from "./own.ts";
import { EMPTY_ENTRY, type Entry, largestOf, type Plan, planOf, type Setting } from "./plan.ts";
import type { ScreenProps } from "./props.ts";
import { Result, useSender } from "./send.tsx";

export interface Draft {
  readonly entry: Entry;
  edit(change: Partial<Entry>): void;
  /** Empties the size of an entry that was sent, unless the trader has typed on. */
  clear(sent: Entry): void;
  /** Makes a limit order at a price of the book. */
  choosePrice(ticks: number): void;
}

interface TicketProps extends Omit<Setting, "leverage"> {
  readonly screen: Omit<ScreenProps, "linkOf">;
  readonly draft: Draft;
  readonly isLoggedIn: boolean;
  /** Further figures of the order, below its value and fee. */
  readonly moreRows?: (plan: Plan) => readonly Figure[];
}

type FieldsProps = Pick<Draft, "entry" | "edit"> & Pick<Setting, "market" | "contract">;

const LEVERAGE_DEFAULT = 10;
const TIMES_IN_FORCE: Readonly<Record<OrderMode, string>> = {
  limit: "Good till cancelled",
  immediateOrCancel: "Immediate or cancel",
  fillOrKill: "Fill or kill",
  postOnly: "Post only",
};

export function useDraft(market: Setting["market"]): Draft {
  const [entry, setEntry] = useState(EMPTY_ENTRY);
  const edit = (change: Partial<Entry>): void => setEntry((known) => ({ ...known, ...change }));
  function choosePrice(ticks: number): void {
    edit(entry.type === "Stop" ? { trigger: formatPrice(market, ticks) } : { price: formatPrice(market, ticks), type: "Limit" });
    document.querySelector<HTMLElement>(".ticket [name=Size]")?.focus();
  }
  const clear = (sent: Entry): void => setEntry((known) => (known.size === sent.size ? { ...known, size: "" } : known));
  return { entry, edit, clear, choosePrice };
}

export function Ticket({ screen, draft: { entry, edit, clear }, isLoggedIn, moreRows, ...known }: TicketProps) {
  const { market, contract } = known;
  const session = useSession();
  const sender = useSender(screen);
  const maySend = useMaySend();
  const activity = useActivity<Sent>();
  const { ask, dialog } = useConfirmation();
  const [chosen, remember] = useRemembered(`leverage-${market.symbol}`);
  const leverageMax = contract === undefined ? 1 : leverageMaxOf(contract);
  const setting = { ...known, leverage: Math.max(1, Math.min(leverageMax, Math.floor(Number(chosen)) || LEVERAGE_DEFAULT)) };
  const plan = planOf(entry, setting, 0);
  const canSend = plan.steps !== undefined && known.own !== undefined && maySend && !activity.isBusy;
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const { steps } = planOf(entry, setting, nextOrderId());
    if (!canSend || steps === undefined) return;
    const send = async (): Promise<Sent> => {
      const sent = await sender.trade(market, steps);
      if (sent.isDone) clear(entry);
      return sent;
    };
    ask(plan.question, () => activity.run("Sending the order…", send));
  };
  const { login } = screen;
  const logIn = (): void => (login ? activity.run("Logging in…", async () => refusalToSend() ?? login.run(market)) : session.logIn());
  const fields = { entry, edit, market, contract };
  const names = ["Value", "Taker fee", ...(contract ? ["Account margin", "Liquidation price"] : [])];
  return (
    <section class={`panel ticket to-${entry.side}`} aria-label="Order ticket">
      <form onSubmit={submit}>
        <TypeAndSide {...fields} />
        <Figures look="estimate" figures={fundsOf(entry, setting)} />
        <Prices {...fields} book={known.book} />
        <Size {...fields} share={plan.lots === undefined ? 0 : plan.lots / (largestOf(entry, setting) || Number.POSITIVE_INFINITY)} />
        {contract && <Slider label="Leverage" min={1} max={leverageMax} unit="×" value={setting.leverage} edit={remember} />}
        <Conditions {...fields} />
        {isLoggedIn ? (
          <button type="submit" class="main" aria-disabled={!canSend}>
            {capitalized(entry.side)} {market.isContract ? market.symbol : market.base.symbol}
          </button>
        ) : (
          <button type="button" class="main login" aria-disabled={activity.isBusy || (login !== undefined && !maySend)} onClick={logIn}>
            {login?.text ?? "Log in"}
          </button>
        )}
        <p class="warn" aria-live="polite">
          {maySend ? plan.warning : "Orders are off until the prices are live again."}
        </p>
      </form>
      <Result {...screen} done={activity.done} />
      {known.own && maySend && (
        <FirstDeposit screen={screen} market={market} side={entry.side} own={known.own} plan={plan} activity={activity} />
      )}
      <Figures
        look="estimate costs"
        figures={plan.rows.length > 0 ? [...plan.rows, ...(moreRows?.(plan) ?? [])] : names.map((name) => [name, "–"])}
      />
      <Notes {...fields} />
      {dialog}
    </section>
  );
}

function TypeAndSide({ entry, edit, contract }: FieldsProps) {
  const types = contract ? (["Market", "Limit", "Stop"] as const) : (["Market", "Limit"] as const);
  const chooseSide = (name: string): void => edit({ side: name === "Buy" ? "buy" : "sell" });
  return (
    <>
      <Choice label="Order type" look="tabs" names={types} chosen={entry.type} choose={(type) => edit({ type })} />
      <Choice label="Side" look="sides" names={["Buy", "Sell"]} chosen={capitalized(entry.side)} choose={chooseSide} />
    </>
  );
}

function fundsOf({ side }: Entry, { market, own }: Setting): readonly Figure[] {
  const { base, quote } = market;
  if (!market.isContract) {
    const asset = side === "buy" ? quote : uncut(base);
    return [["Available", own ? cashText(asset, holdingOf(own, asset)?.free ?? 0) : "–"]];
  }
  const health = own?.health?.asset === quote.asset ? own.health : undefined;
  const lots = positionOf(own, market.market)?.size ?? 0;
  const available: Figure = ["Available", own ? cashText(quote, health ? Math.max(0, health.equity - health.initial) : 0) : "–"];
  return market.series ? [available] : [available, ["Position", own ? `${sizeText(market, lots)} ${base.symbol}` : "–", toneOf(lots)]];
}

function Prices({ entry, edit, market, book }: FieldsProps & Pick<Setting, "book">) {
  const hint = market.tickSize.replace(/[1-9]/g, "0");
  const best = (entry.side === "buy" ? book?.bids : book?.asks)?.[0]?.price;
  if (entry.type === "Market") return null;
  return entry.type === "Limit" ? (
    <Amount label="Limit price" hint={hint} value={entry.price} edit={(price) => edit({ price })}>
      {market.quote.symbol}
      <button type="button" class="plain" onClick={() => best && edit({ price: formatPrice(market, best) })}>
        {entry.side === "buy" ? "Bid" : "Ask"}
      </button>
    </Amount>
  ) : (
    <>
      <Amount label="Trigger price" hint={hint} value={entry.trigger} edit={(trigger) => edit({ trigger })}>
        {market.quote.symbol}
      </Amount>
      <Amount label="Limit price" hint="5% beyond" value={entry.stopLimit} edit={(stopLimit) => edit({ stopLimit })}>
        {market.quote.symbol}
      </Amount>
    </>
  );
}

/** `share` is the part of the largest order that the size takes. */
function Size({ entry, edit, market, share }: FieldsProps & { readonly share: number }) {
  const hasShares = market.series === undefined;
  const percent = Math.min(100, entry.unit === "percent" ? Number.parseFloat(entry.size) || 0 : Math.round(100 * share));
  return (
    <>
      <Amount
        label="Size"
        hint={entry.unit === "base" ? market.lotSize.replace(/[1-9]/g, "0") : "0"}
        value={entry.size}
        edit={(size) => edit({ size })}
      >
        {/* A number that was meant in one unit must not be sent in another. */}
        <select
          aria-label="Size unit"
          value={entry.unit}
          onChange={(event) => edit({ unit: event.currentTarget.value as Entry["unit"], size: "" })}
        >
          <option value="base">{market.base.symbol}</option>
          <option value="quote">{market.quote.symbol}</option>
          {hasShares && <option value="percent">%</option>}
        </select>
      </Amount>
      {hasShares && (
        <Slider
          label="Share"
          min={0}
          max={100}
          unit="%"
          value={percent}
          edit={(size) => edit({ unit: "percent", size: size === "0" ? "" : size })}
        />
      )}
    </>
  );
}

type SliderProps = Readonly<Record<"label" | "unit", string> & Record<"min" | "max" | "value", number> & { edit: (value: string) => void }>;

function Slider({ label, unit, edit, ...range }: SliderProps) {
  return (
    <div class="slider">
      <span>{label}</span>
      <input
        type="range"
        aria-label={label}
        style={{ "--share": `${(100 * (range.value - range.min)) / (range.max - range.min || 1)}%` }}
        {...range}
        onInput={(event) => edit(event.currentTarget.value)}
      />
      <b>
        {range.value}
        {unit}
      </b>
    </div>
  );
}

function Conditions({ entry, edit, market, contract }: FieldsProps) {
  const canBracket = contract !== undefined && entry.type !== "Stop" && !entry.isReduceOnly;
  const check = (label: string, name: "isReduceOnly" | "hasBracket" | "stopRests") => (
    <label>
      <input type="checkbox" checked={entry[name]} onChange={() => edit({ [name]: !entry[name] })} /> {label}
    </label>
  );
  const modes = Object.entries(TIMES_IN_FORCE).filter(([mode]) => !market.isContract || mode !== "fillOrKill");
  return (
    <>
      {entry.type === "Limit" && (
        <div class="box">
          <span>Time in force</span>
          <select
            aria-label="Time in force"
            value={entry.timeInForce}
            onChange={(event) => edit({ timeInForce: event.currentTarget.value as OrderMode })}
          >
            {modes.map(([mode, name]) => (
              <option key={mode} value={mode}>
                {name}
              </option>
            ))}
          </select>
        </div>
      )}
      {market.isContract && (
        <div class="checks">
          {check("Reduce only", "isReduceOnly")}
          {entry.type === "Stop" && entry.stopLimit.trim() !== "" && check("Remainder rests", "stopRests")}
          {canBracket && check("Take profit / Stop loss", "hasBracket")}
        </div>
      )}
      {canBracket && entry.hasBracket && (
        <>
          <Amount label="Take profit" value={entry.takeProfit} edit={(takeProfit) => edit({ takeProfit })}>
            {market.quote.symbol}
          </Amount>
          <Amount label="Stop loss" value={entry.stopLoss} edit={(stopLoss) => edit({ stopLoss })}>
            {market.quote.symbol}
          </Amount>
        </>
      )}
    </>
  );
}

/** X70: a trigger is public. A post-only order cannot take, so it is sent open, which is faster. */
function Notes({ entry: { type, timeInForce, hasBracket, isReduceOnly }, market, contract }: FieldsProps) {
  const open = type === "Stop" ? "A stop" : type === "Limit" && timeInForce === "postOnly" ? "A post-only order" : undefined;
  return (
    <footer>
      <p class={open ? "seal" : "seal encrypted"}>
        {!open && <Icon name="lock" />}
        {open ? `${open} is not encrypted` : "Encrypted against front-running"}
      </p>
      <p>
        {hasBracket && !isReduceOnly && type !== "Stop" && "Take profit and stop loss are public once placed. "}
        Minimum order {grouped(market.minimum)} {market.quote.symbol}. The transaction fee is extra.
        {contract && ` Initial margin ${formatPercent(contract.currentInitialPpm)}, maintenance ${formatPercent(contract.maintenancePpm)}.`}
      </p>
    </footer>
  );
}
