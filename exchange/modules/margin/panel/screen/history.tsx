/** The tables of past orders, fills and funding, with paging and a CSV export. */

import { useState } from "preact/hooks";
import { Table } from "../../../../../client/dashboard/look/table.tsx";
import { useVerdict } from "../../../../../client/dashboard/proof/prove.ts";
import { asShown, Seal } from "../../../../../client/dashboard/proof/seal.tsx";
import type { Done } from "../../../../../client/dashboard/session.ts";
import { loadHistory, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { countOf, dateText } from "../../../../../client/dashboard/words.ts";
import type { ProvenEvent } from "../../../../client/market_proof.ts";
import { HISTORY_PAGE_MAX } from "../../../../types/markets/history_routes.ts";
import { Status, useActivity } from "../../../markets/panel/activity.tsx";
import type { FillQuestion } from "../../../markets/panel/tasks.ts";
import { Choice } from "./controls.tsx";
import type { TableProps } from "./editing.tsx";
import { csvOf, type FillClaim, HISTORIES, type History, headsOf, type Page, withAmendments } from "./history_rows.ts";
import type { Own } from "./own.ts";
import { hasMargin } from "./use_venue.ts";

interface PastProps extends Pick<TableProps, "screen" | "own"> {
  readonly tab: keyof typeof HISTORIES;
  /** Whether it opens with the spot subaccount. */
  readonly isSpot: boolean;
}

const EVERY_MS = 2_000;
const ROWS_SHOWN = 50;
/** A proof takes two requests and a signature check, so older fills are verified on a click. */
const FILLS_VERIFIED = 5;
const EXPORT_PAGES_MAX = 500;
const TRIES = 4;

/** Reads a history page by page. `next` of the result is set if `pagesMax` has cut it. Undefined if a page cannot be read. */
export async function readPages<Entry>(
  url: string,
  read: (json: unknown) => Page<Entry> | undefined,
  { pagesMax, signal }: { readonly pagesMax: number; readonly signal: AbortSignal },
): Promise<Page<Entry> | undefined> {
  const entries: Entry[] = [];
  let before = "";
  let pages = 0;
  let failures = 0;
  while (failures < TRIES && !signal.aborted) {
    const page = await loadHistory(`${url}count=${HISTORY_PAGE_MAX}${before}`, read)(signal);
    if (page === null) return undefined;
    if (page === undefined) {
      await new Promise((resolve) => setTimeout(resolve, 500 * ++failures));
      continue;
    }
    entries.push(...page.entries);
    if (page.next === null || ++pages === pagesMax) return { ...page, entries };
    before = beforeOf(page.next);
    failures = 0;
  }
  return undefined;
}

const beforeOf = (cursor: string | undefined): string => (cursor === undefined ? "" : `&before=${encodeURIComponent(cursor)}`);

export function Past({ screen, own, tab, isSpot }: PastProps) {
  const sources: Readonly<Record<string, History>> = HISTORIES[tab];
  const names = Object.keys(sources).filter((name) => name === "Spot" || hasMargin(screen));
  const [name, setName] = useState((isSpot ? names.at(-1) : names[0]) ?? "");
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const activity = useActivity();
  const history = sources[name] as History;
  const read = (json: unknown) => history.read(json, screen.catalog);
  const path = `${history.pathOf(own)}count=${ROWS_SHOWN}${beforeOf(cursors.at(-1))}`;
  const { value: page, staleSinceMs } = usePolled(path, loadHistory(screen.node + path, read), EVERY_MS);
  const isProven = tab === "Fills";
  const heads = headsOf(history);
  const rows = withAmendments(page?.entries ?? [], own.orders).map(({ cells, fill }, at) => [
    ...heads.map((head, column) => (
      <span key={head} class={cells[column]?.tone}>
        {cells[column]?.shown}
      </span>
    )),
    ...(isProven
      ? [fill && <FillProof key={`${fill.height}.${fill.index}`} screen={screen} own={own} fill={fill} isWanted={at < FILLS_VERIFIED} />]
      : []),
  ]);
  const choose = (chosen: string): void => {
    setName(chosen);
    setCursors([]);
  };
  const save = () => exportCsv(history, { url: screen.node + history.pathOf(own), read, name: `${tab} ${name}`, open: own.orders });
  const button = (text: string, onClick: () => void) => (
    <button type="button" onClick={onClick}>
      {text}
    </button>
  );
  const next = page?.next;
  const missing = page === null ? "This node keeps no such history." : page ? "Nothing here yet." : "Loading…";
  return (
    <>
      <div class="tools">
        {names.length > 1 && <Choice label="Account" names={names} chosen={name} choose={choose} />}
        <Status done={staleSinceMs ? { isDone: false, text: "The node does not send this history now." } : activity.done} />
        {cursors.length > 0 && button("Newer", () => setCursors(cursors.slice(0, -1)))}
        {next && button("Older", () => setCursors([...cursors, next]))}
        {button("Export CSV", () => activity.run("Exporting…", save))}
      </div>
      <Table key={name} label={tab} heads={isProven ? [...heads, "Proof"] : heads} rows={rows} />
      {rows.length === 0 && !next && <p class="empty">{missing}</p>}
      {page && !next && page.knownFromMs > 0 && <p class="empty">This node's history starts at {dateText(page.knownFromMs)}.</p>}
    </>
  );
}

async function exportCsv(
  history: History,
  source: Readonly<{ url: string; name: string; open: Own["orders"]; read: (json: unknown) => ReturnType<History["read"]> }>,
): Promise<Done> {
  const all = await readPages(source.url, source.read, { pagesMax: EXPORT_PAGES_MAX, signal: new AbortController().signal });
  if (all === undefined) return { isDone: false, text: "The node did not send the whole history, so no file was saved." };
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([csvOf(history, withAmendments(all.entries, source.open))], { type: "text/csv" }));
  link.download = `${source.name.toLowerCase().replaceAll(" ", "-")}.csv`;
  link.click();
  // The download has started by then.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  const start = all.knownFromMs > 0 ? ` from ${dateText(all.knownFromMs)} on` : "";
  return { isDone: true, text: `Exported ${all.next === null ? "" : "only the newest "}${countOf(all.entries.length, "row")}${start}.` };
}

function FillProof({ screen, own, fill, isWanted }: Pick<PastProps, "screen" | "own"> & Readonly<{ fill: FillClaim; isWanted: boolean }>) {
  const [isAsked, setAsked] = useState(isWanted);
  const { height, index, market, price, size } = fill;
  const party = fill.side === "buy" ? "buyer" : "seller";
  const question: FillQuestion = { type: "fill", height, index, party, owner: own.owner, number: fill.subaccount };
  const proof = useVerdict<ProvenEvent>(screen.node, isAsked ? question : undefined, `${party} ${isAsked}`);
  const checked = asShown(
    proof,
    ({ value: { event } }) => event.type === "fill" && event.market === market && event.price === price && event.size === size,
  );
  return isAsked ? (
    <Seal checked={checked} what="The price and the size of this trade, and that it is yours" isShort />
  ) : (
    <button type="button" class="plain" onClick={() => setAsked(true)}>
      Verify
    </button>
  );
}
