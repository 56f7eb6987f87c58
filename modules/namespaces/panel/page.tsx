/** The namespaces, and the newest entries of one of them. All of it is one node's word. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../client/dashboard/look/table.tsx";
import { bytesText, momentText, numberText, shortHash } from "../../../client/dashboard/words.ts";
import { toHex } from "../../../types/bytes.ts";
import { t } from "../../../types/schema/index.ts";
import { decodeUtf8 } from "../../../types/schema/utf8.ts";
import { decodeFrame } from "../wire/frames.ts";

const [LOGS_MAX, ENTRIES_MAX, PREVIEW_BYTES, EVERY_MS] = [50, 10, 48, 1_000];
const FRAME_ENTRIES_MAX = 5;
const log = t.object({
  key: t.object({ name: t.string }),
  value: t.object({ writer: t.account, count: t.u64, head: t.hash, lastHeight: t.u64 }),
});
const LOGS = t.object({ entries: t.list(log, LOGS_MAX), next: t.nullable(t.string) });
const entry = t.object({ height: t.u64, timeMs: t.u64, sender: t.account, bundleHash: t.hash, data: t.nullable(t.hex(2 ** 16)) });
const ENTRIES = t.object({ entries: t.list(entry, ENTRIES_MAX) });

const accountLink = (account: string) => <a href={`#/account/${account}`}>{shortHash(account)}</a>;
const blockLink = (height: number) => <a href={`#/block/${height}`}>{numberText(height)}</a>;

export function Page({ node }: PageProps) {
  const base = `${node}/v1/modules/namespaces`;
  const [after, setAfter] = useState<string | undefined>(undefined);
  const [chosen, setChosen] = useState<string | undefined>(undefined);
  const page = useResponse(`${base}/tables/logs?count=${LOGS_MAX}${after === undefined ? "" : `&after=${after}`}`, LOGS.read, EVERY_MS);
  if (!page) return <Nothing answer={page === null ? null : undefined} what="namespaces module" />;
  const shown = page.entries.find(({ key }) => key.name === chosen) ?? page.entries[0];
  return (
    <>
      <section class="panel">
        <h1>Namespaces</h1>
        <p>
          Logs that the chain orders for replicas and rollups, as this node reports them. <code>sealstone namespace follow</code> verifies
          them.
          {shown === undefined && " None is open yet."}
        </p>
        <Table
          heads={["Namespace", "Entries", "Last block", "Writer", "Head"]}
          keys={page.entries.map(({ key }) => key.name)}
          rows={page.entries.map(({ key: { name }, value }) => [
            <button key="name" type="button" aria-pressed={name === shown?.key.name} onClick={() => setChosen(name)}>
              {name}
            </button>,
            numberText(value.count),
            blockLink(value.lastHeight),
            /^0+$/.test(value.writer) ? "anybody" : accountLink(value.writer),
            shortHash(value.head),
          ])}
        />
        {(page.next !== null || after !== undefined) && (
          <button type="button" onClick={() => setAfter(page.next ?? undefined)}>
            {page.next === null ? "First page" : "Next page"}
          </button>
        )}
      </section>
      {shown !== undefined && <Entries key={shown.key.name} base={base} name={shown.key.name} count={shown.value.count} />}
    </>
  );
}

function Entries({ base, name, count }: { readonly base: string; readonly name: string; readonly count: number }) {
  const from = Math.max(0, count - ENTRIES_MAX);
  const url = `${base}/entries?name=${encodeURIComponent(name)}&from=${from}&count=${Math.min(count, ENTRIES_MAX)}`;
  const read = (json: unknown) => ENTRIES.read(json)?.entries.map((each, at) => ({ ...each, index: from + at }));
  const answer = useResponse(count === 0 ? undefined : url, read);
  // The address changes with each new entry, and the rows stay until its response is there.
  const [last] = useState<{ entries: typeof answer }>({ entries: undefined });
  if (answer !== undefined) last.entries = answer;
  const newest = last.entries?.toReversed() ?? [];
  return (
    <section class="panel">
      <h2>Newest entries of {name}</h2>
      {count === 0 && <p>It has none yet.</p>}
      {last.entries === null && <p>This node does not have them. It may have pruned them, or keep no history.</p>}
      <Table
        heads={["Entry", "Block", "Time", "Sender", "Bundle", "Size", "Data"]}
        keys={newest.map(({ index }) => index)}
        rows={newest.map(({ index, height, timeMs, sender, bundleHash, data }) => [
          numberText(index),
          blockLink(height),
          momentText(timeMs),
          accountLink(sender),
          shortHash(bundleHash),
          data && bytesText(data.length),
          data && <Data key="data" data={data} />,
        ])}
      />
    </section>
  );
}

/** SM1: `replicate` appends frames, each with the entries of one or more calls. */
function Data({ data }: { readonly data: Uint8Array }) {
  const frame = decodeFrame(data);
  if (frame?.type === "digest")
    return (
      <>
        A replica's digest at entry {numberText(frame.checkpoint)}: <code>{shortHash(frame.digest)}</code>
      </>
    );
  const entries = frame?.entries ?? [data];
  return (
    <>
      {entries.slice(0, FRAME_ENTRIES_MAX).map((each, at) => (
        <div key={at}>
          <code>{previewOf(each)}</code>
        </div>
      ))}
      {entries.length > FRAME_ENTRIES_MAX && <small>and {numberText(entries.length - FRAME_ENTRIES_MAX)} more</small>}
    </>
  );
}

function previewOf(data: Uint8Array): string {
  const text = decodeUtf8(data);
  const whole = text === undefined || /\p{C}/u.test(text) ? `0x${toHex(data.subarray(0, PREVIEW_BYTES))}` : text;
  return whole.length > PREVIEW_BYTES ? `${whole.slice(0, PREVIEW_BYTES).toWellFormed()}…` : whole;
}
