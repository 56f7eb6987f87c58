/** The bridges with their peers, routes, latest packets and claims. All of it is one node's word. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { unitsOf } from "../../../../client/dashboard/units.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { type Infer, t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";

const counters = { epoch: t.u64, height: t.u64, activeMs: t.u64, sent: t.u64, settled: t.u64, received: t.u64 };
const end = t.object({ bridge: t.string, state: t.string, peerChain: t.hash, ...counters });
const STATUS = t.object({ timeMs: t.u64, disputeMs: t.u64, bridges: t.list(end, 32) });
const route = t.object({ asset: t.u32, isHome: t.bool, held: t.u128, leaving: t.u128, level: t.u128, size: t.u128 });
const ROUTES = t.object({ routes: t.list(route, 256) });
const CLAIMS = t.object({ claims: t.list(t.object({ claim: t.u64, to: t.account, asset: t.u32, amount: t.u128, dueMs: t.u64 }), 350) });
const moved = t.object({ packet: t.u64, kind: t.string, to: t.account, asset: t.u32, amount: t.u128, result: t.optional(t.string) });
const EVENTS = t.object({ events: t.list(t.object({ fields: moved }), 100) });
const SHOWN_MAX = 10;

interface EndProps {
  readonly node: string;
  readonly end: Infer<typeof end>;
  readonly disputeMs: number;
  readonly amountText: (asset: number, amount: bigint) => string;
}

export function Page({ node }: PageProps) {
  const status = useQuery(node, "bridges/queries/status", STATUS.read);
  const catalog = useCatalog(node);
  if (!status || catalog === undefined) return <Nothing answer={status === null ? null : undefined} what="bridges module" />;
  const { amountText } = unitsOf(catalog);
  return (
    <>
      <section class="panel">
        <h1>Bridges</h1>
        {status.bridges.length === 0 && <p>This chain has no bridges.</p>}
        <Table
          heads={["Bridge", "State", "Peer cluster", "Its epoch", "Its height", "Last header", "Sent", "Waiting", "Received"]}
          rows={status.bridges.map((each) => [
            each.bridge,
            each.state,
            shortHash(each.peerChain),
            ...[each.epoch, each.height].map(numberText),
            `${spanText(Math.max(0, status.timeMs - each.activeMs))} ago`,
            ...[each.sent, each.sent - each.settled, each.received].map(numberText),
          ])}
        />
      </section>
      {status.bridges.map((each) => (
        <End key={each.bridge} node={node} end={each} disputeMs={status.disputeMs} amountText={amountText} />
      ))}
    </>
  );
}

function End({ node, end: { bridge, settled }, disputeMs, amountText }: EndProps) {
  const name = encodeURIComponent(bridge);
  const routes = useQuery(node, `bridges/queries/routesOf?bridge=${name}`, ROUTES.read)?.routes ?? [];
  const claims = useQuery(node, `bridges/queries/claimsOf?bridge=${name}&from=0`, CLAIMS.read)?.claims ?? [];
  const useEvents = (event: string) =>
    useResponse(`${node}/v1/modules/bridges/events/${event}?where.bridge=${name}&count=${SHOWN_MAX}`, EVENTS.read, 1_000)?.events ?? [];
  const ended = useEvents("settled");
  // The status may be older than the events.
  const waitingFrom = Math.max(settled, ...ended.map(({ fields }) => fields.packet + 1));
  const waiting = useEvents("sent").filter(({ fields }) => fields.packet >= waitingFrom);
  const rowsOf = (events: Infer<typeof EVENTS>["events"]) =>
    events.map(({ fields: { packet, kind, to, asset, amount, result } }) => [
      packet,
      kind,
      amount === 0n ? "" : amountText(asset, amount),
      shortHash(to),
      result ?? "under way",
    ]);
  return (
    <section class="panel">
      <h2>{bridge}</h2>
      <Table
        heads={["Held", "As", "Leaving", "Can arrive", "Limit"]}
        rows={routes.map(({ asset, isHome, held, leaving, level, size }) => [
          amountText(asset, held),
          isHome ? "escrow" : "vouchers",
          ...[leaving, level, size].map((amount) => amountText(asset, amount)),
        ])}
      />
      <Table heads={["Packet out", "Kind", "Amount", "To", "Result"]} rows={rowsOf([...waiting, ...ended])} />
      <Table heads={["Packet in", "Kind", "Amount", "To", "Result"]} rows={rowsOf(useEvents("received"))} />
      <Table
        heads={["Claim", "Amount", "To", "Due"]}
        rows={claims
          .slice(0, 5 * SHOWN_MAX)
          .map(({ claim, asset, amount, to, dueMs }) => [
            claim,
            amountText(asset, amount),
            shortHash(to),
            dueMs <= disputeMs ? "now" : `in ${spanText(dueMs - disputeMs)}`,
          ])}
      />
    </section>
  );
}
