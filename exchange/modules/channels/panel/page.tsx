/** The channels with their deposits and challenge periods. All of it is one node's word. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { type Units, unitsOf } from "../../../../client/dashboard/units.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { countOf, numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { type Infer, t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";

const PAGE_MAX = 50;
const STATUS = t.object({ disputeMs: t.u64, periodMsMin: t.u64, opened: t.u64, live: t.u64, overruled: t.u64 });
const shares = { asset0: t.u32, asset1: t.u32, client0: t.u128, client1: t.u128, provider0: t.u128, provider1: t.u128 };
const times = { periodMs: t.u64, endsAtMs: t.u64, version: t.u64 };
const record = t.object({ channel: t.u64, client: t.account, provider: t.account, phase: t.string, ...shares, ...times });
const PAGE = t.object({ channels: t.list(record, PAGE_MAX) });
const HEADS = ["Channel", "Phase", "Client", "Client's deposits", "Provider", "Provider's deposits", "Period", "Version sent"];

export function Page({ node }: PageProps) {
  const [from, setFrom] = useState(1);
  const status = useQuery(node, "channels/queries/status", STATUS.read);
  const channels = useQuery(node, `channels/queries/channelsFrom?from=${from}`, PAGE.read)?.channels ?? [];
  const catalog = useCatalog(node);
  if (!status || catalog === undefined) return <Nothing answer={status === null ? null : undefined} what="channels module" />;
  const next = channels.length === PAGE_MAX ? (channels.at(-1)?.channel ?? 0) + 1 : 1;
  return (
    <section class="panel">
      <h1>Channels</h1>
      <p>
        {countOf(status.opened, "channel")} opened, {numberText(status.live)} not yet paid out, {countOf(status.overruled, "old state")}{" "}
        overruled. The chain sees deposits and results, but no payment or price. Open one with <code>sealstone channel open</code>.
      </p>
      <Table heads={HEADS} rows={channels.map((each) => cellsOf(each, status.disputeMs, unitsOf(catalog)))} />
      {next !== from && (
        <button type="button" onClick={() => setFrom(next)}>
          {next === 1 ? "First page" : "Next page"}
        </button>
      )}
    </section>
  );
}

function cellsOf(channel: Infer<typeof record>, disputeMs: number, units: Units) {
  const { phase, endsAtMs } = channel;
  const closing = endsAtMs > disputeMs ? `closing, ${spanText(endsAtMs - disputeMs)} left` : "ready to settle";
  const heldBy = (role: "client" | "provider"): string => {
    const held = ([0, 1] as const).filter((at) => channel[`${role}${at}`] > 0n);
    return held.map((at) => units.amountText(channel[`asset${at}`], channel[`${role}${at}`])).join(", ") || "none";
  };
  const link = (account: string) => <a href={`#/account/${account}`}>{shortHash(account)}</a>;
  return [
    numberText(channel.channel),
    phase === "closing" ? closing : phase === "settled" ? "settled, to be collected" : phase,
    link(channel.client),
    heldBy("client"),
    link(channel.provider),
    heldBy("provider"),
    spanText(channel.periodMs),
    phase === "offered" || phase === "open" ? undefined : numberText(channel.version),
  ];
}
