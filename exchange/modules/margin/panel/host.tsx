/** What the dashboard gives the trading components: its session with a seed, its login, and its links. */

import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ask } from "../../../../client/dashboard/ask.ts";
import { accountOf } from "../../../../client/dashboard/explorer/account_response.ts";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { troubleOf } from "../../../../client/dashboard/feed/verdict.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { type Done, SessionContext, type Signed } from "../../../../client/dashboard/session.ts";
import { createStore, useStore } from "../../../../client/dashboard/store.ts";
import { type MarketInfo, parseGrains } from "../../../client/catalog.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { Status, useActivity } from "../../markets/panel/activity.tsx";
import { AccountTitle, SeedForm } from "../../markets/panel/login.tsx";
import { borrowTrader, restoreTrader, seedSession, trader } from "../../markets/panel/trader.ts";
import { subaccountFor } from "../client/subaccounts.ts";
import { useInbox } from "./notifications/inbox.tsx";
import { useTradeNotifications } from "./notifications/use_trades.ts";
import type { ScreenProps } from "./screen/props.ts";
import { senderOf } from "./screen/send.tsx";
import { hasMargin } from "./screen/use_venue.ts";

/** What a borrowed account deposits first, so that it can buy and sell. */
const FIRST_DEPOSIT = { quote: "10000", base: "100" } as const;

/** The margin account that all pages of this tab trade with. Undefined: each product has its default one. */
const chosenSubaccount = createStore<number | undefined>(undefined);

const linkOf = ({ market, isContract, series }: MarketInfo): string =>
  `#/${series ? "options" : isContract ? "perpetuals" : "markets"}/${market}`;

export function Host({
  feed,
  node,
  children,
}: Pick<PageProps, "feed" | "node"> & { readonly children: (screen: ScreenProps) => ComponentChildren }) {
  const { verdict, nodes } = useStore(feed.state);
  const catalog = useCatalog(node);
  const subaccount = useStore(chosenSubaccount);
  const chainId = nodes.find(({ status }) => status !== undefined)?.status?.chainId;
  // It identifies this run of a testnet. Other chains lend no accounts.
  const testnetId = feed.site.testnet && chainId && `${chainId}-${feed.site.startedMs}`;
  useEffect(() => (testnetId === undefined ? undefined : restoreTrader(testnetId)), [testnetId]);
  if (catalog === undefined) return <Nothing answer={undefined} what="markets" />;
  const screen: ScreenProps = {
    node,
    catalog,
    linkOf,
    subaccount,
    trouble: troubleOf(verdict),
    identity: <Identity node={node} catalog={catalog} subaccount={subaccount} />,
    login: testnetId ? { text: "Use a test account", run: (market) => borrow({ node, subaccount }, market, testnetId) } : undefined,
  };
  return (
    <SessionContext.Provider value={seedSession}>
      <Notified screen={screen}>{children}</Notified>
    </SessionContext.Provider>
  );
}

function Notified({ screen, children }: Readonly<{ screen: ScreenProps; children: (screen: ScreenProps) => ComponentChildren }>) {
  const owner = useStore(seedSession.account);
  const { bell, alerts } = useInbox(owner, useTradeNotifications(screen, owner));
  return (
    <>
      {alerts}
      {children({ ...screen, bell })}
    </>
  );
}

function Identity({ node, catalog, subaccount }: Pick<ScreenProps, "node" | "catalog" | "subaccount">) {
  const who = useStore(trader);
  const activity = useActivity();
  const [typed, setTyped] = useState(`${subaccount ?? ""}`);
  const onInput = ({ currentTarget: input }: { readonly currentTarget: HTMLInputElement }): void => {
    setTyped(input.value);
    if (input.validity.valid) chosenSubaccount.set(input.value === "" ? undefined : input.valueAsNumber);
  };
  return (
    <div class="identity">
      {who === undefined ? <SeedForm node={node} activity={activity} /> : <AccountTitle who={who} />}
      {hasMargin({ catalog }) && (
        <div class="box">
          <label>
            <span>Subaccount for margin</span>
            <input type="number" min={0} max={65_535} placeholder="Default" value={typed} onInput={onInput} />
          </label>
        </div>
      )}
      <Status done={activity.done} />
    </div>
  );
}

/** Borrows an account from the testnet, and makes the first deposits for this market. */
async function borrow(screen: Pick<ScreenProps, "node" | "subaccount">, market: MarketInfo, testnetId: string): Promise<Done> {
  const lent = await borrowTrader(testnetId);
  if (typeof lent === "string") return { isDone: false, text: `Failed: ${lent}` };
  const sign = <Result extends Done>(_: string, send: Signed<Result>) => send({ type: "seed", seed: lent.seed });
  const sender = senderOf({ trade: sign, asOwner: sign }, { ...screen, subaccount: screen.subaccount ?? subaccountFor(market) });
  // Some testnets lend accounts that own only the quote asset.
  const hasBase =
    !market.isContract && accountOf(await ask(`${screen.node}/v1/accounts/${lent.account}?asset=${market.base.asset}`))?.available;
  const failures: string[] = [];
  for (const name of hasBase ? (["quote", "base"] as const) : (["quote"] as const)) {
    const asset = market[name];
    const done = await sender.move({
      from: "main",
      to: market.isContract ? "margin" : "spot",
      asset,
      grains: parseGrains(asset, FIRST_DEPOSIT[name]),
    });
    if (!done.isDone) failures.push(`No ${asset.symbol} was moved. ${done.text}`);
  }
  trader.set(lent);
  return { isDone: failures.length === 0, text: failures.join(" ") };
}
