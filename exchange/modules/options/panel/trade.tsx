/** The book and the order ticket of a series, and the trader's portfolio. */

import { useStore } from "../../../../client/dashboard/store.ts";
import { formatGrains, type MarketInfo } from "../../../client/catalog.ts";
import { subaccountFor } from "../../margin/client/subaccounts.ts";
import { CloseButton } from "../../margin/panel/screen/closing.tsx";
import type { Figure } from "../../margin/panel/screen/controls.tsx";
import { Notice, useStaleText } from "../../margin/panel/screen/notice.tsx";
import type { Plan } from "../../margin/panel/screen/plan.ts";
import type { ScreenProps } from "../../margin/panel/screen/props.ts";
import { Result, useSender } from "../../margin/panel/screen/send.tsx";
import { Ticket, useDraft } from "../../margin/panel/screen/ticket.tsx";
import { useOwn } from "../../margin/panel/screen/use_own.ts";
import { useBook } from "../../margin/panel/screen/use_venue.ts";
import { fundsIn } from "../../margin/panel/shown.tsx";
import type { Sent } from "../../margin/panel/tasks.ts";
import { useActivity } from "../../markets/panel/activity.tsx";
import { Book } from "../../markets/panel/book.tsx";
import { trader } from "../../markets/panel/trader.ts";
import { coverNeededFor } from "../client/cover.ts";
import type { Marks } from "./marks.ts";
import { type CloseButtonOf, Portfolio, usePortfolio } from "./portfolio.tsx";

interface TradeProps {
  readonly screen: ScreenProps;
  readonly market: MarketInfo;
  readonly marks: Marks;
}

export function Trade({ screen: given, market, marks }: TradeProps) {
  const { node, catalog, subaccount = subaccountFor(market) } = given;
  const screen = { ...given, subaccount };
  const who = useStore(trader);
  const sender = useSender(screen);
  const managing = useActivity<Sent>();
  const cancel = (order: Readonly<Record<"market" | "id", number>>): void =>
    managing.run(`Cancelling order ${order.id}…`, () => sender.trade(market, [{ type: "cancel", order }]));
  const closeButtonOf: CloseButtonOf = (position) => {
    const held = who && catalog.markets.find((each) => each.market === position.market);
    return (
      held && <CloseButton key={held.market} screen={screen} activity={managing} market={held} contract={undefined} position={position} />
    );
  };
  return (
    <>
      <Order key={market.market} screen={screen} market={market} marks={marks} />
      <section class="panel account" aria-label="Your account">
        {screen.bell}
        {screen.identity}
        <Portfolio
          node={node}
          catalog={catalog}
          own={who?.account}
          subaccount={subaccount}
          marks={marks}
          cancel={cancel}
          closeButtonOf={closeButtonOf}
        />
        <Result {...screen} done={managing.done} />
      </section>
    </>
  );
}

/** What was typed for one series is not kept for the next. */
function Order({ screen, market, marks }: TradeProps) {
  const draft = useDraft(market);
  const live = useBook(screen.node, market);
  const { book } = live;
  const trading = useOwn(screen, [market.quote]);
  const { own, isLoggedIn } = trading;
  const stale = useStaleText(screen, [live, trading]);
  const isCovered = market.series?.ceiling !== undefined;
  const positions = usePortfolio(screen.node, isCovered ? own : undefined)?.positions ?? [];
  function coverRowsOf({ steps: [step] = [] }: Plan): readonly Figure[] {
    if (step?.type !== "place") return [];
    const { side, size: lots, price: ticks } = step.order;
    const needed = coverNeededFor({ market, side, lots, ticks }, positions);
    if (needed === undefined) return [];
    const { quote } = market;
    return [[needed < 0 ? "Cover freed" : "Cover needed", `${fundsIn(quote, formatGrains(quote, Math.abs(needed)))} ${quote.symbol}`]];
  }
  return (
    <>
      <section class="panel depths" aria-label="Order book">
        <Notice text={stale} />
        <Book market={market} book={book} choosePrice={draft.choosePrice} />
      </section>
      <Ticket
        screen={screen}
        draft={draft}
        market={market}
        mark={marks.get(market.market)}
        book={book}
        own={own}
        isLoggedIn={isLoggedIn}
        contract={undefined}
        moreRows={coverRowsOf}
      />
    </>
  );
}
