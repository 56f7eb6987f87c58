/** The paused subaccounts, and the limits of one account. All of it is one node's word. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { amountText, countOf, dateText, numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { type Infer, t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";

const pause = t.object({
  owner: t.account,
  subaccount: t.u16,
  why: t.string,
  asset: t.u32,
  loss: t.u64,
  limit: t.u64,
  reason: t.string,
  tillMs: t.u64,
});
const totals = { paused: t.u64, resumed: t.u64, washPairs: t.u64, frontRuns: t.u64, protectedOwners: t.u32 };
const OVERVIEW = t.object({ timeMs: t.u64, ...totals, pauses: t.list(pause, 1_000) });
const count = t.object({ asset: t.u32, loss: t.u64, limit: t.u64, washTillMs: t.u64, frontRuns: t.u32 });
const STATUS = t.object({ sealedTillMs: t.u64, counts: t.list(count, 1_000) });
const terms = t.object({ secondKey: t.account, daily: t.list(t.object({ asset: t.u32, grains: t.u64, left: t.u64 }), 8) });
const PROTECTION = t.object({ terms: t.list(terms, 1), change: t.list(t.object({ atMs: t.u64 }), 1) });
const SHOWN_MAX = 50;

type Money = (asset: number, grains: number) => string;

function reasonOf({ why, asset, loss, limit, reason }: Infer<typeof pause>, money: Money): string {
  if (why === "loss") return `A loss of ${money(asset, loss)} against a limit of ${money(asset, limit)}`;
  return `By its ${why === "secondKey" ? "second key" : why}${reason && `: ${reason}`}`;
}

export function Page({ node, route }: PageProps) {
  const overview = useQuery(node, "guards/queries/overview", OVERVIEW.read);
  const catalog = useCatalog(node);
  if (!overview || catalog === undefined) return <Nothing answer={overview === null ? null : undefined} what="guards module" />;
  const money: Money = (asset, grains) => {
    const {
      decimals = 0,
      grainDigits = 0,
      symbol = `grains of asset ${asset}`,
    } = catalog.traded.find((each) => each.asset === asset) ?? {};
    return `${amountText(BigInt(grains) * 10n ** BigInt(grainDigits), decimals).replace(/\.0*$|(\.\d*[1-9])0+$/, "$1")} ${symbol}`;
  };
  const [, owner, subaccount] = /^([0-9a-f]{64})(?:-(\d{1,5}))?$/.exec(route.name ?? "") ?? [];
  const { pauses, timeMs } = overview;
  return (
    <>
      <section class="panel">
        <h1>Guards</h1>
        <p>
          {countOf(pauses.length, "subaccount")} paused now. So far {countOf(overview.paused, "pause")}, {numberText(overview.resumed)}{" "}
          resumed, {countOf(overview.washPairs, "wash-trading pair")}, {countOf(overview.frontRuns, "front-run")}, and{" "}
          {countOf(overview.protectedOwners, "owner")} with a second key. An owner ends a pause with <code>sealstone guard resume</code>.
        </p>
        <Table
          heads={["Owner", "Subaccount", "Why", "Ends in"]}
          rows={pauses.slice(0, SHOWN_MAX).map((each) => [
            <a key="owner" href={`#/guards/${each.owner}-${each.subaccount}`}>
              {shortHash(each.owner)}
            </a>,
            each.subaccount,
            reasonOf(each, money),
            spanText(each.tillMs - timeMs),
          ])}
        />
      </section>
      <section class="panel">
        <h2>{owner === undefined ? "An account's limits" : `Limits of ${shortHash(owner)}`}</h2>
        <label>
          Account <input placeholder="64 hex digits" onInput={({ currentTarget: { value } }) => showAccount(value.trim().toLowerCase())} />
        </label>
        {owner !== undefined && <Account node={node} owner={owner} subaccount={subaccount} money={money} />}
      </section>
    </>
  );
}

function showAccount(text: string): void {
  if (/^[0-9a-f]{64}$/.test(text)) location.hash = `#/guards/${text}`;
}

/** Subaccount 0, and beside it the named one or the margin account. */
function Account(props: { readonly node: string; readonly owner: string; readonly subaccount: string | undefined; readonly money: Money }) {
  const { node, owner, money } = props;
  const other = Number(props.subaccount) || 1;
  const first = useQuery(node, `guards/queries/status?owner=${owner}&subaccount=0`, STATUS.read);
  const second = useQuery(node, `guards/queries/status?owner=${owner}&subaccount=${other}`, STATUS.read);
  const { terms: [held] = [], change: [change] = [] } = useQuery(node, `guards/queries/protection?owner=${owner}`, PROTECTION.read) ?? {};
  const until = (tillMs: number): string => (tillMs === 0 ? "–" : dateText(tillMs));
  const rows = [first, second].flatMap((status, at) =>
    (status?.counts ?? []).map(({ asset, loss, limit, washTillMs, frontRuns }) => [
      at * other,
      money(asset, loss),
      money(asset, limit),
      until(washTillMs),
      frontRuns,
      until(status?.sealedTillMs ?? 0),
    ]),
  );
  return (
    <>
      <Table
        heads={["Subaccount", "Lost lately", "Loss limit", "In a wash pair until", "Front-runs today", "Must seal until"]}
        rows={rows}
      />
      <p>
        {held === undefined ? "No second key, and no limit on withdrawals." : `Second key ${shortHash(held.secondKey)}.`}
        {change !== undefined && <strong class="warn"> The terms change on {dateText(change.atMs)}.</strong>}
      </p>
      <Table
        heads={["Daily limit", "Left"]}
        rows={(held?.daily ?? []).map(({ asset, grains, left }) => [money(asset, grains), money(asset, left)])}
      />
    </>
  );
}
