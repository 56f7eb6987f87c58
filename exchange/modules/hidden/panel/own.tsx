/** The user's hidden account, which the browser decrypts, and the forms that change it. */

import { useEffect, useState } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../client/dashboard/look/send_button.tsx";
import { runTask } from "../../../../client/dashboard/proof/prove.ts";
import { sendTask } from "../../../../client/dashboard/sending.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import { useStore } from "../../../../client/dashboard/store.ts";
import { grouped } from "../../../../client/dashboard/words.ts";
import type { MarketInfo } from "../../../client/catalog.ts";
import { Figures, fundsIn } from "../../margin/panel/shown.tsx";
import { fieldsOf, Status, useActivity } from "../../markets/panel/activity.tsx";
import { AccountTitle, SeedForm } from "../../markets/panel/login.tsx";
import { borrowTrader, restoreTrader, trader } from "../../markets/panel/trader.ts";
import type { HiddenAccountView } from "../client/accounts.ts";
import type { Output } from "../client/views.ts";
import type { HiddenAct, HiddenDone, HiddenTask } from "./wallet.ts";

interface OwnProps {
  readonly node: string;
  readonly market: MarketInfo;
  readonly stored: Output<"poolOf">;
  /** Undefined on chains that lend no accounts. */
  readonly testnetId: string | undefined;
}

export function Own({ node, market, stored, testnetId }: OwnProps) {
  const who = useStore(trader);
  useEffect(() => (testnetId === undefined ? undefined : restoreTrader(testnetId)), [testnetId]);
  const activity = useActivity();
  const member = stored.members.find(({ owner }) => owner === who?.account);
  const [read, setRead] = useState<HiddenDone | undefined>(undefined);
  const perform = (seed: string, act: HiddenAct): Promise<HiddenDone> => ask(node, { seed, pool: stored.pool, act });
  // Also after an operation, since the read that its new version starts may end before that version is certified.
  useEffect(() => {
    if (activity.isBusy) return undefined;
    let isWanted = true;
    if (who === undefined || member === undefined) setRead(undefined);
    else void perform(who.seed, { name: "read" }).then((done) => isWanted && setRead(done));
    return () => {
      isWanted = false;
    };
  }, [who?.account, member?.version, member?.status, activity.isBusy, Math.round(1_000 * Math.log(1 + stored.value))]);
  const borrow = async (id: string): Promise<Done> => {
    const lent = await borrowTrader(id);
    if (typeof lent !== "string") trader.set(lent);
    return typeof lent === "string" ? { isDone: false, text: `Failed: ${lent}` } : { isDone: true, text: "" };
  };
  return (
    <section class="panel account" aria-label="Your hidden account">
      <AccountTitle who={who} />
      {who === undefined && <SeedForm node={node} activity={activity} />}
      {who === undefined && testnetId !== undefined && (
        <button type="button" onClick={() => activity.run("Funding a test account…", () => borrow(testnetId))}>
          Use a test account
        </button>
      )}
      {read?.account !== undefined && <Figures figures={figuresOf(market, read.account)} />}
      {read?.isDone === false && <p role="alert">{read.text}</p>}
      {who !== undefined && (
        <Forms market={market} stored={stored} send={(act) => activity.run("Proving and sending…", () => perform(who.seed, act))} />
      )}
      <Status done={activity.done} />
    </section>
  );
}

function figuresOf(market: MarketInfo, { base, quote, size, cash, equity, band, order, change }: HiddenAccountView): [string, string][] {
  if (equity !== undefined)
    return [
      [`Position (${base})`, grouped(size)],
      [`Equity (${quote})`, fundsIn(market.quote, equity)],
      ["Band", band === undefined ? "None" : `${grouped(band.low)} to ${grouped(band.high)}`],
    ];
  return [
    [base, grouped(size)],
    [quote, fundsIn(market.quote, cash)],
    ["Order", order.map((limit) => `${limit.side} ${limit.size} at ${limit.price}`).join(", ") || "None"],
    ["Last fill", change === undefined ? "None" : `${change.size} ${base}, ${fundsIn(market.quote, change.cash)} ${quote}`],
  ];
}

function Forms({
  market: { base, quote },
  stored,
  send,
}: Pick<OwnProps, "market" | "stored"> & { readonly send: (act: HiddenAct) => void }) {
  const isMargin = stored.kind === "margin";
  const move = (event: SubmitEvent, asset: string): void => {
    const field = fieldsOf(event);
    send({ name: "move", direction: field("act") === "Move out" ? "out" : "in", amount: field("amount"), asset });
  };
  const order = (event: SubmitEvent): void => {
    const field = fieldsOf(event);
    send({ name: "order", side: field("act") === "Sell" ? "sell" : "buy", size: field("size"), price: field("price") });
  };
  return (
    <>
      {(isMargin ? [quote] : [quote, base]).map(({ symbol }) => (
        <form key={symbol} class="fields" onSubmit={(event) => move(event, symbol)}>
          <Field label={`Public amount (${symbol})`} name="amount" />
          <Buttons verbs={["Move in", "Move out"]} />
        </form>
      ))}
      {isMargin ? (
        <form class="fields" onSubmit={(event) => send({ name: fieldsOf(event)("act") === "Take over" ? "take" : "renew" })}>
          <Buttons verbs={["Renew the band", "Take over"]} />
          <span class="soft">
            Deals need two wallets: see <code>sealstone hidden deal</code>.
          </span>
        </form>
      ) : (
        <form class="fields" onSubmit={order}>
          <Field label={`Hidden size (${base.symbol})`} name="size" />
          <Field label={stored.hasIndex ? "Worst price, beyond the range" : "Hidden limit"} name="price" />
          <Buttons verbs={["Buy", "Sell"]} />
        </form>
      )}
      <SendingNote />
    </>
  );
}

const Field = ({ label, name }: Readonly<Record<"label" | "name", string>>) => (
  <label>
    {label} <input name={name} required inputMode="decimal" autocomplete="off" />
  </label>
);

const Buttons = ({ verbs }: { readonly verbs: readonly string[] }) => (
  <>
    {verbs.map((verb) => (
      <SendButton key={verb} act={verb}>
        {verb}
      </SendButton>
    ))}
  </>
);

async function ask(node: string, given: Omit<HiddenTask, "type" | "url">): Promise<HiddenDone> {
  const task: HiddenTask = { type: "hidden", url: new URL(node, document.baseURI).href, ...given };
  if (given.act.name !== "read") return sendTask<HiddenDone>(node, task);
  const result = await runTask<HiddenDone>(node, task);
  return "isDone" in result ? result : { isDone: false, text: `Failed: ${result.text}` };
}
