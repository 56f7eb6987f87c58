/** Says what an order still needs, and moves it there with one click. */

import { useState } from "preact/hooks";
import type { Side } from "../../../../../types/markets/terms.ts";
import { formatGrains, type MarketInfo, parseGrains } from "../../../../client/catalog.ts";
import type { Activity } from "../../../markets/panel/activity.tsx";
import { cashText, uncut } from "../../../markets/panel/numbers.ts";
import { Amount } from "./controls.tsx";
import { holdingOf, movableOf, type Own, POCKET_NAMES } from "./own.ts";
import type { Plan } from "./plan.ts";
import type { ScreenProps } from "./props.ts";
import { useSender } from "./send.tsx";

interface FirstDepositProps {
  readonly screen: Omit<ScreenProps, "linkOf">;
  readonly market: MarketInfo;
  readonly side: Side;
  readonly own: Own;
  readonly plan: Plan;
  readonly activity: Activity;
}

/** The most that is suggested before an order is typed, in units of a quote asset. */
const SUGGESTED_UNITS_MAX = 10_000;

export function FirstDeposit({ screen, market, side, own, plan: { shortfall }, activity }: FirstDepositProps) {
  const sender = useSender(screen);
  const [typed, setTyped] = useState<{ readonly symbol: string; readonly amount: string } | undefined>(undefined);
  const asset = market.isContract || side === "buy" ? market.quote : uncut(market.base);
  const { symbol, unit } = asset;
  const holding = holdingOf(own, asset);
  const isEmpty = market.isContract ? !own.health?.equity : !holding?.free && !holding?.reserved;
  if (!isEmpty && shortfall === undefined) return null;
  const [to, other] = market.isContract ? (["margin", "spot"] as const) : (["spot", "margin"] as const);
  // Whole units leave some room for the price to move.
  const needed = shortfall && (unit === 0 ? shortfall.grains : unit * Math.ceil(shortfall.grains / unit));
  const inMain = movableOf(own, "main", asset, screen.catalog);
  const inOther = movableOf(own, other, asset, screen.catalog);
  const [from, movable] = inMain >= (needed ?? inOther) || inMain >= inOther ? (["main", inMain] as const) : [other, inOther];
  const what = market.isContract ? "margin" : `${symbol} in Spot`;
  const text =
    needed === undefined ? `Your first order needs ${what}.` : `This order needs ${cashText(asset, needed)} more in ${POCKET_NAMES[to]}.`;
  if (movable === 0)
    return (
      <p class="first-deposit">
        {text} You have no other {symbol}. {screen.depositLink && <a href={screen.depositLink}>Deposit funds</a>}
      </p>
    );
  // A first deposit of only what one order needs would open it at the highest leverage.
  const suggested = isEmpty && unit > 0 ? Math.max(needed ?? 0, SUGGESTED_UNITS_MAX * unit) : (needed ?? movable);
  const amount = typed?.symbol === symbol ? typed.amount : formatGrains(asset, Math.min(movable, suggested));
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    activity.run("Moving funds…", () => sender.move({ from, to, asset, grains: parseGrains(asset, amount) }));
  };
  return (
    <form class="first-deposit" onSubmit={submit}>
      <p>
        {text} {POCKET_NAMES[from]} has {cashText(asset, movable)} to move.
      </p>
      <Amount label={`${symbol} to move`} value={amount} edit={(next) => setTyped({ symbol, amount: next })} />
      <button type="submit">Move to {POCKET_NAMES[to]}</button>
    </form>
  );
}
