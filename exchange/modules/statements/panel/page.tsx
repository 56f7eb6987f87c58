/** The watched accounts, and the newest movements of one of them. All of it is one node's word. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { unitsOf } from "../../../../client/dashboard/units.ts";
import { dateText, numberText, shortHash } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";

const [ACCOUNTS_MAX, EVENTS_MAX, SHOWN_MAX, EVERY_MS] = [50, 100, 20, 1_000];
const key = { account: t.account, asset: t.u32 };
const watched = t.object({ key: t.object(key), value: t.object({ sinceMs: t.u64, count: t.u64, debits: t.u128, credits: t.u128 }) });
const WATCHED = t.object({ entries: t.list(watched, ACCOUNTS_MAX), next: t.nullable(t.string) });
const position = { asset: t.u32, sequence: t.u64, height: t.u64, timeMs: t.u64 };
const fields = t.object({ ...position, counterparty: t.account, amount: t.u128, reference: t.u64, kind: t.string, isCredit: t.bool });
const MOVED = t.object({ events: t.list(t.object({ fields }), EVENTS_MAX) });

type AmountText = (asset: number, units: bigint) => string;

const accountLink = (account: string) => <a href={`#/account/${account}`}>{shortHash(account)}</a>;
const signed = (amountText: AmountText, asset: number, units: bigint): string =>
  units < 0n ? `−${amountText(asset, -units)}` : amountText(asset, units);

export function Page({ node }: PageProps) {
  const base = `${node}/v1/modules/statements`;
  const [after, setAfter] = useState<string | undefined>(undefined);
  const [chosen, setChosen] = useState<string | undefined>(undefined);
  const url = `${base}/tables/watched?count=${ACCOUNTS_MAX}${after === undefined ? "" : `&after=${after}`}`;
  const page = useResponse(url, WATCHED.read, EVERY_MS);
  const catalog = useCatalog(node);
  if (!page || catalog === undefined) return <Nothing answer={page === null ? null : undefined} what="statements module" />;
  const { amountText } = unitsOf(catalog);
  const shown = page.entries.find(({ key: { account, asset } }) => account + asset === chosen) ?? page.entries[0];
  return (
    <>
      <section class="panel">
        <h1>Watched accounts</h1>
        <p>
          The chain records each of their movements. This is one node's report; <code>sealstone statement reconcile</code> proves them and
          compares them with your books.{shown === undefined && " None is watched yet."}
        </p>
        <Table
          heads={["Account", "Posted balance", "Movements", "Watched since"]}
          keys={page.entries.map(({ key: { account, asset } }) => account + asset)}
          rows={page.entries.map(({ key: { account, asset }, value }, at) => [
            <button key="account" type="button" aria-pressed={page.entries[at] === shown} onClick={() => setChosen(account + asset)}>
              {shortHash(account)}
            </button>,
            signed(amountText, asset, value.credits - value.debits),
            numberText(value.count),
            dateText(value.sinceMs),
          ])}
        />
        {(page.next !== null || after !== undefined) && (
          <button type="button" onClick={() => setAfter(page.next ?? undefined)}>
            {page.next === null ? "First page" : "Next page"}
          </button>
        )}
      </section>
      {shown !== undefined && <Movements base={base} {...shown.key} sinceMs={shown.value.sinceMs} amountText={amountText} />}
    </>
  );
}

type MovementsProps = Readonly<Record<"base" | "account", string> & Record<"asset" | "sinceMs", number> & { amountText: AmountText }>;

function Movements({ base, account, asset, sinceMs, amountText }: MovementsProps) {
  const page = useResponse(`${base}/events/moved?count=${EVENTS_MAX}&where.account=${account}`, MOVED.read, EVERY_MS);
  const own = (page?.events ?? []).map((event) => event.fields).filter((each) => each.asset === asset && each.timeMs >= sinceMs);
  return (
    <section class="panel">
      <h2>Newest movements of {accountLink(account)}</h2>
      {page !== undefined && own.length === 0 && <p>This node shows no recent ones.</p>}
      <Table
        heads={["Number", "Block", "Time", "Amount", "Kind", "Reference", "Counterparty"]}
        keys={own.map(({ sequence }) => sequence)}
        rows={own.slice(0, SHOWN_MAX).map((each) => [
          numberText(each.sequence),
          <a key="block" href={`#/block/${each.height}`}>
            {numberText(each.height)}
          </a>,
          dateText(each.timeMs),
          signed(amountText, asset, each.isCredit ? each.amount : -each.amount),
          each.kind,
          each.reference || undefined,
          accountLink(each.counterparty),
        ])}
      />
    </section>
  );
}
