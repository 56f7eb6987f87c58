/** The tabs below the chart: what the trader holds, has open, and has done. */

import { useState } from "preact/hooks";
import { useActivity } from "../../../markets/panel/activity.tsx";
import type { Sent } from "../tasks.ts";
import { Tabs } from "./controls.tsx";
import { type Edit, Editing, type TableProps } from "./editing.tsx";
import { Past } from "./history.tsx";
import { Orders } from "./orders.tsx";
import { Balances, Positions } from "./positions.tsx";
import { ProofSummary, useProofs } from "./proofs.tsx";
import type { ScreenProps } from "./props.ts";
import { Result, useSender } from "./send.tsx";
import type { Trading } from "./use_own.ts";
import { hasMargin, type Venue } from "./use_venue.ts";

interface HoldingsProps extends Pick<Trading, "own" | "isLoggedIn">, Pick<Venue, "contracts"> {
  readonly screen: ScreenProps;
  /** Whether it opens with what concerns spot markets. */
  readonly isSpot: boolean;
}

const TABS = ["Positions", "Open orders", "Balances", "Order history", "Fills", "Funding"] as const;
type Tab = (typeof TABS)[number];

export function Holdings({ screen, own, isLoggedIn, contracts = [], isSpot }: HoldingsProps) {
  const names = TABS.filter((name) => hasMargin(screen) || (name !== "Positions" && name !== "Funding"));
  const [chosen, setTab] = useState<Tab | undefined>(undefined);
  const tab = chosen ?? (isSpot ? "Balances" : "Positions");
  const [edit, setEdit] = useState<Edit | undefined>(undefined);
  const sender = useSender(screen);
  const activity = useActivity<Sent>();
  const proofs = useProofs(screen.node, own);
  const send: TableProps["send"] = (doing, market, groups) => activity.run(doing, () => sender.trade(market, ...groups));
  const endEdit = (sent?: Sent): void => {
    setEdit(undefined);
    if (sent !== undefined) activity.run("", async () => sent);
  };
  function content() {
    if (own === undefined) return <p class="empty">{isLoggedIn ? "Loading…" : "Log in to see your account."}</p>;
    const table = { screen, own, send, edit: setEdit };
    if (tab === "Positions") return <Positions {...table} contracts={contracts} activity={activity} proofs={proofs} />;
    if (tab === "Open orders") return <Orders {...table} contracts={contracts} />;
    if (tab === "Balances") return <Balances {...table} proofs={proofs} />;
    return <Past key={`${tab} ${own.owner} ${own.subaccount}`} {...table} tab={tab} isSpot={isSpot} />;
  }
  const counts = { Positions: own?.positions.length ?? 0, "Open orders": (own?.orders.length ?? 0) + (own?.health?.triggers.length ?? 0) };
  return (
    <section class="panel holdings" aria-label="Positions and orders">
      <header>
        <Tabs<Tab> label="Your account" names={names} chosen={tab} choose={setTab} counts={counts} />
        <ProofSummary proofs={proofs} />
      </header>
      <div key={tab} role="tabpanel" aria-label={tab}>
        {content()}
      </div>
      <Result {...screen} done={activity.done} />
      {edit && own && <Editing screen={screen} own={own} edit={edit} close={endEdit} />}
    </section>
  );
}
