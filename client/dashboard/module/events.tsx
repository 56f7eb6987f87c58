/** The latest events of a module, as one node reports them. */

import { useState } from "preact/hooks";
import { ownEventsOf } from "../../../types/modules/replies.ts";
import { eventsRouteOf } from "../../../types/rpc/module_routes.ts";
import { objectOf } from "../../json.ts";
import { Missing } from "../explorer/facts.tsx";
import { useResponse } from "../explorer/use_response.ts";
import { Table } from "../look/table.tsx";
import { momentText, numberText, shortHash } from "../words.ts";
import { Pager } from "./pager.tsx";
import { POLL_MS, ROWS_PER_PAGE, type ShownModule } from "./shown_module.ts";
import { Value } from "./values.tsx";

export function Events({ module: { api, base } }: { readonly module: ShownModule }) {
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const hasEvents = ownEventsOf(api).length > 0;
  const url = `${base}/events?count=${ROWS_PER_PAGE}${cursors.length === 0 ? "" : `&before=${encodeURIComponent(cursors.at(-1) ?? "")}`}`;
  const page = useResponse(hasEvents ? url : undefined, (json) => eventsRouteOf(api, undefined).response.read(json), POLL_MS);
  if (!hasEvents) return null;
  return (
    <section class="panel" aria-label="Events">
      <h2>Latest events</h2>
      {!page && <Missing answer={page} what="history of events" />}
      {page?.events.length === 0 && (
        <p class="soft">
          None{cursors.length > 0 ? " before these" : page.fromHeight > 1 ? ` since block ${numberText(page.fromHeight)}` : " yet"}.
        </p>
      )}
      <Table
        heads={["Event", "Time", "Fields (unverified)", "Emitted by"]}
        keys={page?.events.map(({ height, index }) => `${height}-${index}`) ?? []}
        rows={(page?.events ?? []).map(({ name, timeMs, fields, transaction, height }) => [
          name,
          momentText(timeMs),
          <ul key="fields" class="terms">
            {Object.entries(objectOf(fields) ?? {}).map(([field, json]) => (
              <li key={field}>
                <small>{field}</small> <Value schema={api.events[name]?.fields[field]} json={json} />
              </li>
            ))}
          </ul>,
          <a key="by" href={transaction === null ? `#/block/${height}` : `#/transaction/${transaction}`}>
            {transaction === null ? `Block ${numberText(height)}` : shortHash(transaction)}
          </a>,
        ])}
      />
      <Pager cursors={cursors} next={page?.next} setCursors={setCursors} />
    </section>
  );
}
