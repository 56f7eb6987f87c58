/** How much of the state is hot and cold, the latest evictions and revivals, and the cold money of one id. All of it is one node's word. */

import { Facts, Nothing, type TraceEvent } from "../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../client/dashboard/look/table.tsx";
import { unitsOf } from "../../../client/dashboard/units.ts";
import { useAssets } from "../../../client/dashboard/use_assets.ts";
import { useQuery } from "../../../client/dashboard/use_query.ts";
import { bytesText, countOf, momentText, numberText, shortHash, spanText } from "../../../client/dashboard/words.ts";
import { t } from "../../../types/schema/index.ts";

const counts = { hot: t.u32, evicted: t.u64, revived: t.u64, pagesKept: t.u32, pagesInMemory: t.u32 };
const status = t.object({ today: t.u32, dayMs: t.u32, ...counts });
const money = t.object({ account: t.account, asset: t.u32, amount: t.u128, segment: t.u32 });
const cold = t.object({ leaves: t.list(money, 16), next: t.u32 });
const revivals = t.object({ events: t.list(t.object({ timeMs: t.u64, fields: money }), 100) });

const PAGE_BYTES = 65_536;
const EVERY_MS = 2_000;
const ID = /^[\da-f]{64}$/;

export function Page({ node, route }: PageProps) {
  const read = useQuery(node, "rent/queries/status", status.read);
  const revived = useResponse(`${node}/v1/modules/rent/events/revived?count=10`, revivals.read, EVERY_MS)?.events ?? [];
  const catalog = useAssets(node);
  const account = ID.test(route.name ?? "") ? route.name : undefined;
  const found = useQuery(node, account && `rent/queries/cold?account=${account}&from=0`, cold.read);
  if (read === undefined || read === null) return <Nothing answer={read === null ? null : undefined} what="rent module" />;
  const fundsText = ({ asset, amount }: { readonly asset: number; readonly amount: bigint }): string =>
    catalog === undefined ? "…" : unitsOf(catalog).amountText(asset, amount);
  const facts: readonly TraceEvent[] = [
    ["Day", `${numberText(read.today)} (a day lasts ${read.dayMs < 1_000 ? `${read.dayMs} ms` : spanText(read.dayMs)})`],
    ["Open accounts", numberText(read.hot)],
    [
      "Cold accounts",
      `${numberText(read.evicted - read.revived)} (${numberText(read.evicted)} evicted, ${numberText(read.revived)} revived)`,
    ],
    ["Kept by this node", `${bytesText(read.pagesKept * PAGE_BYTES)}, of which ${bytesText(read.pagesInMemory * PAGE_BYTES)} in memory`],
  ];
  return (
    <>
      <section class="panel">
        <h1>Cold storage</h1>
        <Facts facts={facts} />
      </section>
      <section class="panel">
        <h2>Cold money of an account</h2>
        <input aria-label="Account" placeholder="64 hex digits" size={40} defaultValue={account} onInput={openAccount} />
        {found && <p role="status">{found.next === 0 ? countOf(found.leaves.length, "cold amount") : "The first cold amounts"}</p>}
        <Table heads={["Amount", "Segment"]} rows={(found?.leaves ?? []).map((leaf) => [fundsText(leaf), leaf.segment])} />
      </section>
      <section class="panel">
        <h2>Latest revivals</h2>
        {revived.length === 0 && <p role="status">None that this node knows.</p>}
        <Table
          heads={["Account", "Amount", "Time"]}
          rows={revived.map(({ timeMs, fields }) => [shortHash(fields.account), fundsText(fields), momentText(timeMs)])}
        />
      </section>
    </>
  );
}

function openAccount({ currentTarget }: { readonly currentTarget: HTMLInputElement }): void {
  const id = currentTarget.value.trim().toLowerCase().replace(/^0x/, "");
  globalThis.location.hash = ID.test(id) ? `#/cold/${id}` : "#/cold";
}
