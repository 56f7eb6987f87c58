/** The newest certified blobs, as one node reports them, and the sampling of one of them by this browser. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { bytesText, momentText, numberText, shortHash } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import { DATA_CHUNKS, VALIDATORS_MIN } from "../wire/layout.ts";
import { Sampler } from "./sampler.tsx";

const [BLOBS_MAX, EVERY_MS] = [12, 1_000];
const STATUS = t.object({ pieces: t.u16, certified: t.u64, kept: t.u32 });
const fields = t.object({ number: t.u64, name: t.string, sender: t.account, root: t.hash, size: t.u32 });
const EVENTS = t.object({ events: t.list(t.object({ height: t.u64, timeMs: t.u64, fields }), BLOBS_MAX) });
const COLUMNS = ["Blob", "Namespace", "Size", "Block", "Time", "Sender", "Root"];

export function Page({ node }: PageProps) {
  const status = useQuery(node, "blobs/queries/status", STATUS.read);
  const events = useResponse(`${node}/v1/modules/blobs/events/certified?count=${BLOBS_MAX}`, EVENTS.read, EVERY_MS)?.events ?? [];
  const [chosen, setChosen] = useState<{ readonly number: number; readonly round: number } | undefined>(undefined);
  // The first blob that the page sees stays, so that a busy chain does not restart the sampling.
  if (chosen === undefined && events[0] !== undefined) setChosen({ number: events[0].fields.number, round: 0 });
  const choose = (number: number): void => setChosen({ number, round: (chosen?.round ?? 0) + 1 });
  if (!status) return <Nothing answer={status === null ? null : undefined} what="blobs module" />;
  return (
    <>
      <section class="panel">
        <h1>Blobs</h1>
        <p>
          {status.pieces === 0
            ? `Blobs need at least ${VALIDATORS_MIN} validators.`
            : `Validators store each blob as ${numberText(status.pieces)} pieces, of which any ${numberText(DATA_CHUNKS)} rebuild it.`}{" "}
          Certified so far: {numberText(status.certified)}. <code>sealstone blob put</code> adds one.
        </p>
      </section>
      {chosen !== undefined && <Sampler key={chosen.round} node={node} number={chosen.number} onAgain={() => choose(chosen.number)} />}
      <section class="panel" hidden={events.length === 0}>
        <h2>Newest blobs, as this node reports them</h2>
        <Table
          heads={COLUMNS}
          keys={events.map(({ fields }) => fields.number)}
          rows={events.map(({ height, timeMs, fields: { number, name, sender, root, size } }) => [
            <button key="sample" type="button" aria-pressed={number === chosen?.number} onClick={() => choose(number)}>
              Sample {number}
            </button>,
            name,
            bytesText(size),
            <a key="block" href={`#/block/${height}`}>
              {numberText(height)}
            </a>,
            momentText(timeMs),
            <a key="sender" href={`#/account/${sender}`}>
              {shortHash(sender)}
            </a>,
            shortHash(root),
          ])}
        />
      </section>
    </>
  );
}
