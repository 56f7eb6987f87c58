/** The bar at the bottom of a phone. It shows one pane of the screen at a time, so each is one tap from any other. */

import type { Draft } from "./ticket.tsx";

export type Pane = "chart" | "book" | "positions" | "ticket";

interface DockProps {
  readonly pane: Pane;
  readonly show: (pane: Pane) => void;
  readonly draft: Draft;
  /** The name of the pane with the trader's own tables. */
  readonly holdings: string;
}

export function Dock({ pane, show, draft, holdings }: DockProps) {
  function button(text: string, to: Pane, side?: "buy" | "sell") {
    const onClick = (): void => {
      if (side !== undefined) draft.edit({ side });
      show(to);
      scrollTo(0, 0);
    };
    return (
      <button type="button" class={side} aria-pressed={pane === to && (side === undefined || side === draft.entry.side)} onClick={onClick}>
        {text}
      </button>
    );
  }
  return (
    <nav class="tabs dock" aria-label="Panes">
      {button("Chart", "chart")}
      {button("Book", "book")}
      {button(holdings, "positions")}
      {button("Buy", "ticket", "buy")}
      {button("Sell", "ticket", "sell")}
    </nav>
  );
}
