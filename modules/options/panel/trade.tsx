/** The book and the order ticket of a series, and the trader's portfolio. */

import type { MarketInfo } from "../../../client/catalog.ts";
import { useStore } from "../../../client/dashboard/store.ts";
import { MARGIN_SUBACCOUNT } from "../../margin/client/terms.ts";
import type { ScreenProps } from "../../margin/panel/screen/props.ts";
import { useSender } from "../../margin/panel/screen/send.tsx";
import { Ticket, useDraft } from "../../margin/panel/screen/ticket.tsx";
import { useOwn } from "../../margin/panel/screen/use_own.ts";
import { useBook } from "../../margin/panel/screen/use_venue.ts";
import { Status, useActivity } from "../../markets/panel/activity.tsx";
import { Book } from "../../markets/panel/book.tsx";
import { trader } from "../../markets/panel/trader.ts";
import { Portfolio } from "./portfolio.tsx";

interface TradeProps {
  readonly screen: ScreenProps;
  readonly market: MarketInfo;
}

export function Trade({ screen, market }: TradeProps) {
  const { node, catalog, subaccount = MARGIN_SUBACCOUNT } = screen;
  const who = useStore(trader);
  const sender = useSender(screen);
  const managing = useActivity();
  const cancel = (order: Readonly<Record<"market" | "id", number>>): void =>
    managing.run(`Cancelling order ${order.id}…`, () => sender.trade(market, [{ type: "cancel", order }]));
  return (
    <>
      <Order key={market.market} screen={screen} market={market} />
      <section class="panel account" aria-label="Your account">
        {screen.identity}
        <Portfolio node={node} catalog={catalog} own={who?.account} subaccount={subaccount} cancel={cancel} />
        <Status done={managing.done} />
      </section>
    </>
  );
}

/** What was typed for one series is not kept for the next. */
function Order({ screen, market }: TradeProps) {
  const draft = useDraft(market);
  const { book, staleSinceMs } = useBook(screen.node, market);
  const { own, isLoggedIn } = useOwn(screen, [market.quote]);
  return (
    <>
      <section class="panel depths" aria-label="Order book">
        <Book market={market} book={book} choosePrice={draft.choosePrice} />
      </section>
      <Ticket
        screen={screen}
        draft={draft}
        market={market}
        book={book}
        own={own}
        isLoggedIn={isLoggedIn}
        contract={undefined}
        isStale={staleSinceMs !== undefined}
      />
    </>
  );
}
