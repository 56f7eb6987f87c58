/** The private rollups, and all that the public sees of them. It is one node's word. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { unitsOf } from "../../../../client/dashboard/units.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { momentText, numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { isFirstVersion } from "../../../../types/modules/version_numbers.ts";
import { t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { hidesPayees } from "../versions.ts";
import { unrelatedPaymentsOf } from "../wire/groups.ts";
import { SHAPE_NAMES, SHAPES } from "../wire/shapes.ts";

const [SHOWN_MAX, EVERY_MS] = [10, 1_000];
const terms = { operator: t.account, asset: t.u32, shape: t.literal(...SHAPE_NAMES), isRetired: t.bool };
const ROLLUP = t.object({ rollup: t.u32, ...terms, escrow: t.u128, lastId: t.u16, batches: t.u64 });
const STATUS = t.object({ exitMs: t.u32, rollups: t.list(ROLLUP, 100) });
const MODULES = t.object({ modules: t.list(t.object({ name: t.string, version: t.u32 }), 256) });
const at = { height: t.u64, index: t.u32, timeMs: t.u64 };
const batch = t.object({ rollup: t.u32, number: t.u64, accounts: t.u8, sheets: t.u8 });
const BATCHES = t.object({ events: t.list(t.object({ ...at, fields: batch }), SHOWN_MAX) });
const move = t.object({ rollup: t.u32, owner: t.account, amount: t.u128, isPaid: t.optional(t.bool) });
const MOVES = t.object({ events: t.list(t.object({ ...at, fields: move }), SHOWN_MAX) });

const accountLink = (id: string) => <a href={`#/account/${id}`}>{shortHash(id)}</a>;
const blockLink = (height: number) => <a href={`#/block/${height}`}>{numberText(height)}</a>;
const eventsUrl = (node: string, name: string): string => `${node}/v1/modules/validity/events/${name}?count=${SHOWN_MAX}`;

const useMoves = (node: string, name: string, kind: string) =>
  (useResponse(eventsUrl(node, name), MOVES.read, EVERY_MS)?.events ?? []).map((event) => ({ ...event, kind }));

export function Page({ node }: PageProps) {
  const status = useQuery(node, "validity/queries/status", STATUS.read);
  const catalog = useCatalog(node);
  const modules = useResponse(`${node}/v1/modules`, MODULES.read, EVERY_MS)?.modules;
  const version = isFirstVersion(modules?.find(({ name }) => name === "validity")?.version) ? 1 : 2;
  const batches = useResponse(eventsUrl(node, "settled"), BATCHES.read, EVERY_MS)?.events ?? [];
  const moves = [
    ...useMoves(node, "deposited", "Deposit"),
    ...useMoves(node, "withdrawn", "Withdrawal"),
    ...useMoves(node, "exited", "Exit"),
  ]
    .sort((left, right) => right.height - left.height || right.index - left.index)
    .slice(0, SHOWN_MAX);
  if (!status || catalog === undefined) return <Nothing answer={status === null ? null : undefined} what="validity module" />;
  const { amountText } = unitsOf(catalog);
  const assetOf = (rollup: number): number => status.rollups.find((each) => each.rollup === rollup)?.asset ?? 0;
  return (
    <>
      <section class="panel">
        <h1>Private transfers</h1>
        <p>
          A rollup's operator sees every transfer. The public sees who signs, but no amount or balance. An owner can leave without the
          operator after {spanText(status.exitMs)}. <code>sealstone private balance</code> shows your own.
        </p>
        <p hidden={!modules}>
          {hidesPayees(version)
            ? "A payee hides among the accounts of its group, and an exit shows only the last balance."
            : "This chain has version 1: an exit shows all past balances, and repeated payments show their payee. A plan can upgrade it."}
        </p>
        {status.rollups.length === 0 && <p>The venue has admitted no rollup yet.</p>}
        <Table
          heads={["Rollup", "Escrow", "Accounts", "Batches", "Group", "Transfers in a proof", "Operator"]}
          rows={status.rollups.map(({ rollup, asset, escrow, lastId, batches: count, shape, operator, isRetired }) => [
            isRetired ? `${rollup}, retired` : rollup,
            amountText(asset, escrow),
            ...[lastId, count].map(numberText),
            hidesPayees(version) ? `${SHAPES[shape].groupSize} ids` : "none",
            `${unrelatedPaymentsOf({ shape, version })} unrelated, up to ${numberText(SHAPES[shape].places * SHAPES[shape].transfers)}`,
            accountLink(operator),
          ])}
        />
      </section>
      <section class="panel" hidden={batches.length === 0}>
        <h2>Newest batches, each with one proof</h2>
        <Table
          heads={["Batch", "Accounts named", "Of which signed", "Block", "Time"]}
          rows={batches.map(({ height, timeMs, fields: { rollup, number, accounts, sheets } }) => [
            `${numberText(number)} of rollup ${rollup}`,
            accounts,
            sheets,
            blockLink(height),
            momentText(timeMs),
          ])}
        />
      </section>
      <section class="panel" hidden={moves.length === 0}>
        <h2>Newest public movements</h2>
        <Table
          heads={["Movement", "Amount", "Owner", "Rollup", "Block", "Time"]}
          rows={moves.map(({ kind, height, timeMs, fields: { rollup, owner, amount, isPaid } }) => [
            isPaid === false ? `${kind}, kept for the owner` : kind,
            amountText(assetOf(rollup), amount),
            accountLink(owner),
            rollup,
            blockLink(height),
            momentText(timeMs),
          ])}
        />
      </section>
    </>
  );
}
