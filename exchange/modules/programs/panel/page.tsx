/** The programs, and for one of them its methods, which can be tried, and its newest calls. All of it is one node's word. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { outputOf, useQuery } from "../../../../client/dashboard/use_query.ts";
import { dateText, momentText, numberText, shortHash } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import { type MethodDescription, type NamedAsset, parseMethods } from "../wire/arguments.ts";
import { BUCKET_FUEL, RESERVED_METHODS } from "../wire/limits.ts";
import { resultText, Trial } from "./trial.tsx";

const [ROWS_MAX, CALLS_MAX, EVERY_MS] = [50, 10, 1_000];
const STATUS = t.object({ isOpen: t.bool, codes: t.u32, programs: t.u32, cells: t.u32, timers: t.u32, fuel: t.u32 });
const instance = t.object({
  key: t.object({ program: t.account }),
  value: t.object({ name: t.string, code: t.hash, deployer: t.account, cells: t.u32, timerMs: t.u64 }),
});
const INSTANCES = t.object({ entries: t.list(instance, ROWS_MAX), next: t.nullable(t.string) });
const METHODS = t.object({ methods: t.list(t.string, 64), description: t.string });
const called = t.object({ caller: t.account, method: t.string, fuelUsed: t.u32, output: t.hex(256) });
const CALLS = t.object({ events: t.list(t.object({ height: t.u64, index: t.u32, timeMs: t.u64, fields: called }), CALLS_MAX) });
const ASSETS = t.object({ assets: t.list(t.object({ asset: t.u32, symbol: t.optional(t.nullable(t.string)), decimals: t.u8 }), 1_000) });
const YEAR_MS = 365 * 86_400_000;

const accountLink = (account: string) => <a href={`#/account/${account}`}>{shortHash(account)}</a>;
const timerText = (timerMs: number): string =>
  timerMs === 0 ? "none" : timerMs > Date.now() + 100 * YEAR_MS ? "in over 100 years" : dateText(timerMs);

export function Page({ node }: PageProps) {
  const [after, setAfter] = useState<string | undefined>(undefined);
  const [chosen, setChosen] = useState<string | undefined>(undefined);
  const status = useQuery(node, "programs/queries/status", STATUS.read);
  const url = `${node}/v1/modules/programs/tables/instances?count=${ROWS_MAX}${after === undefined ? "" : `&after=${after}`}`;
  const page = useResponse(url, INSTANCES.read, EVERY_MS);
  if (!page || !status) return <Nothing answer={page === null ? null : undefined} what="programs module" />;
  const shown = page.entries.find(({ key }) => key.program === chosen) ?? page.entries[0];
  return (
    <>
      <section class="panel">
        <h1>Programs</h1>
        <p>
          Programs: {numberText(status.programs)}. Codes: {numberText(status.codes)}. Cells: {numberText(status.cells)}. Timers:{" "}
          {numberText(status.timers)}. The fuel bucket is {Math.floor((100 * status.fuel) / BUCKET_FUEL.calls)} % full.{" "}
          {status.isOpen ? "Anybody" : "Only listed accounts"} may run <code>sealstone program deploy</code>.
        </p>
        <Table
          heads={["Program", "Account", "Code", "Deployed by", "Cells", "Timer"]}
          keys={page.entries.map(({ key }) => key.program)}
          rows={page.entries.map(({ key: { program }, value }) => [
            <button key="name" type="button" aria-pressed={program === shown?.key.program} onClick={() => setChosen(program)}>
              {value.name}
            </button>,
            accountLink(program),
            shortHash(value.code),
            accountLink(value.deployer),
            numberText(value.cells),
            timerText(value.timerMs),
          ])}
        />
        {(page.next !== null || after !== undefined) && (
          <button type="button" onClick={() => setAfter(page.next ?? undefined)}>
            {page.next === null ? "First page" : "Next page"}
          </button>
        )}
      </section>
      {shown !== undefined && <Program key={shown.key.program} node={node} program={shown.key.program} {...shown.value} />}
    </>
  );
}

function Program({ node, program, name, code }: Readonly<Record<"node" | "program" | "name" | "code", string>>) {
  const base = `${node}/v1/modules/programs`;
  const exported = useResponse(`${base}/queries/methods?hash=${code}`, (json) => outputOf(json, METHODS.read));
  const listed = useResponse(`${node}/v1/assets`, ASSETS.read)?.assets ?? [];
  const assets = listed.map(({ asset, symbol, decimals }) => ({ id: asset, symbol: symbol ?? undefined, decimals }));
  const described = parseMethods(exported?.description ?? "");
  const callable = exported?.methods.filter((method) => !RESERVED_METHODS.includes(method) && method !== "describe") ?? [];
  return (
    <>
      <section class="panel">
        <h2>Methods of {name}</h2>
        <p>Trying a method changes nothing and costs nothing.</p>
        {callable.map((method) => (
          <Trial key={method} base={base} program={program} method={method} description={described.get(method)} assets={assets} />
        ))}
      </section>
      <Calls url={`${base}/events/called?count=${CALLS_MAX}&where.program=${program}`} described={described} assets={assets} />
    </>
  );
}

function Calls(props: {
  readonly url: string;
  readonly described: ReadonlyMap<string, MethodDescription>;
  readonly assets: readonly NamedAsset[];
}) {
  const calls = useResponse(props.url, CALLS.read, EVERY_MS);
  const events = calls?.events ?? [];
  return (
    <section class="panel">
      <h2>Newest calls</h2>
      {calls === null && <p>This node keeps no events.</p>}
      {calls?.events.length === 0 && <p>None has succeeded yet.</p>}
      <Table
        heads={["Block", "Time", "Caller", "Method", "Fuel", "Result"]}
        keys={events.map(({ height, index }) => `${height} ${index}`)}
        rows={events.map(({ height, timeMs, fields }) => [
          <a key="block" href={`#/block/${height}`}>
            {numberText(height)}
          </a>,
          momentText(timeMs),
          accountLink(fields.caller),
          fields.method,
          numberText(fields.fuelUsed),
          resultText(props.described.get(fields.method), fields.output, props.assets),
        ])}
      />
    </section>
  );
}
