/** The dialog that closes a position: whole or in part, at the market or at a limit. */

import { useMemo, useState } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../../client/dashboard/look/send_button.tsx";
import { useMaySend } from "../../../../../client/dashboard/sending.ts";
import { formatPrice } from "../../../../client/catalog.ts";
import { priceText, sizeText } from "../../../../client/dashboard/units.ts";
import type { Activity } from "../../../markets/panel/activity.tsx";
import type { Sent, Step } from "../tasks.ts";
import { nextOrderId } from "./changes.ts";
import { questionOf } from "./checks.ts";
import { type CloseEntry, type CloseOrder, type CloseSetting, closePlanOf, movedTextOf, WHOLE_AT_MARKET } from "./close_plan.ts";
import { useConfirmation } from "./confirmation.tsx";
import { Amount, Choice, Dialog, Figures } from "./controls.tsx";
import { useStaleText } from "./notice.tsx";
import type { ScreenProps } from "./props.ts";
import { useSender } from "./send.tsx";
import { useBook } from "./use_venue.ts";

interface ClosingProps extends Omit<CloseSetting, "book"> {
  readonly screen: ScreenProps;
  /** It reports the result, since the button ends with its position. */
  readonly activity: Activity<Sent>;
}

export function CloseButton(props: ClosingProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" aria-label={`Close ${props.market.symbol}`} onClick={() => setOpen(true)}>
        Close
      </button>
      {isOpen && <Closing {...props} close={() => setOpen(false)} />}
    </>
  );
}

function Closing({ screen, activity, close, ...setting }: ClosingProps & { readonly close: () => void }) {
  const { market, position } = setting;
  const sender = useSender(screen);
  const live = useBook(screen.node, market);
  const stale = useStaleText(screen, [live]);
  const maySend = useMaySend();
  const { ask, dialog } = useConfirmation();
  const [entry, setEntry] = useState({ ...WHOLE_AT_MARKET, price: formatPrice(market, position.mark) });
  const edit = (change: Partial<CloseEntry>): void => setEntry((known) => ({ ...known, ...change }));
  const { order, offer, rows, warning } = closePlanOf(entry, { ...setting, book: live.book });
  const offered = useMemo(() => new Set<number>(), [entry]);
  if (offer !== undefined) offered.add(offer.price);
  function send(chosen: CloseOrder, moved?: string): void {
    if (!maySend) return;
    const steps: Step[] = [
      { type: "place", order: { ...chosen, id: nextOrderId() }, ...(chosen.mode !== "limit" && { reference: position.mark }) },
    ];
    ask(questionOf(market, steps, position.mark) ?? moved, () => {
      // Work with the same text runs once, so the text must tell this close from one that is still under way.
      const doing = `Closing ${sizeText(market, chosen.size)} ${market.symbol} at ${priceText(market, chosen.price)} or better…`;
      activity.run(doing, () => sender.trade(market, steps));
      close();
    });
  }
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (order !== undefined) send(order);
  };
  return (
    <Dialog title={`Close ${market.symbol}`} look="anchored" close={close}>
      <form onSubmit={submit}>
        <Choice label="Order type" look="tabs" names={["Market", "Limit"] as const} chosen={entry.type} choose={(type) => edit({ type })} />
        <Amount label="Size to close" value={entry.size} edit={(size) => edit({ size })}>
          {!entry.size.includes("%") && market.base.symbol}
        </Amount>
        <Choice label="Share" names={["25%", "50%", "75%", "100%"]} chosen={entry.size} choose={(size) => edit({ size })} />
        {entry.type === "Limit" ? (
          <Amount label="Closing price" value={entry.price} edit={(price) => edit({ price })}>
            {market.quote.symbol}
          </Amount>
        ) : (
          <Amount label="Max. slippage" value={entry.slippage} edit={(slippage) => edit({ slippage })}>
            %
          </Amount>
        )}
        <Figures look="estimate" figures={rows} />
        <SendButton look={offer ? "" : "main"} isDisabled={order === undefined}>
          {entry.type} close
        </SendButton>
        <SendingNote />
        <p class="warn">{stale ?? warning}</p>
        {offer && (
          <button type="button" class="main" aria-disabled={!maySend} onClick={() => send(offer, movedTextOf(market, offer, offered))}>
            Close at {priceText(market, offer.price)}
          </button>
        )}
      </form>
      {dialog}
    </Dialog>
  );
}
