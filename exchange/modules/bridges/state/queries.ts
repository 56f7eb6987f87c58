/** What nodes answer about bridges, routes, packets and claims. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import type { bridges } from "../api.ts";
import { encodePacket } from "../wire/packet.ts";
import { BRIDGE_ROUTES_MAX, BRIDGES_MAX, bridgeStateOf, LISTED_MAX, stoppedMsOf } from "../wire/terms.ts";
import { isDue } from "./claims.ts";
import { type BridgesContext, clockOf, entriesOf } from "./context.ts";
import { refilled } from "./routes.ts";

const LISTED_BYTES_MAX = 64 * 1_024;

export function createQueries(context: BridgesContext): Handlers<typeof bridges>["queries"] {
  const { tables, block } = context;
  return {
    status() {
      const [{ timeMs }, deadlineTimeMs] = [block, context.markets.deadlineTimeMs()];
      const { packetFee, gasFee, holdMs } = context.parameters;
      const ends = tables.bridges.list({ limit: BRIDGES_MAX }).entries.map(({ key, value }) => {
        return {
          ...key,
          state: bridgeStateOf(value, timeMs, deadlineTimeMs),
          stoppedMs: stoppedMsOf(value, timeMs, deadlineTimeMs),
          ...value,
        };
      });
      return { timeMs, disputeMs: clockOf(context).disputeMs, packetFee, gasFee, holdMs, bridges: ends };
    },
    routesOf({ bridge }) {
      if (!tables.bridges.has({ bridge })) return undefined;
      const entries = entriesOf(tables.routes, { bridge, asset: 0 }, BRIDGE_ROUTES_MAX);
      return { routes: entries.map(({ key, value }) => refilled(context, { asset: key.asset, ...value })) };
    },
    packetsOf({ bridge, from }) {
      const record = tables.bridges.get({ bridge });
      if (record === undefined) return undefined;
      const packets = [];
      for (let packet = Math.max(from, record.settled), size = 0; packets.length < LISTED_MAX; packet++) {
        const fields = tables.outbox.get({ bridge, packet });
        if (fields === undefined) break;
        const bytes = encodePacket({ ...fields, operations: tables.calls.get({ bridge, packet })?.operations ?? new Uint8Array(0) });
        size += bytes.length;
        if (size > LISTED_BYTES_MAX) break;
        packets.push({ packet, ...fields, bytes });
      }
      return { packets };
    },
    claimsOf({ bridge, from }) {
      if (!tables.bridges.has({ bridge })) return undefined;
      const entries = entriesOf(tables.claims, { bridge, claim: from }, LISTED_MAX);
      return { claims: entries.map(({ key, value }) => ({ claim: key.claim, ...value, isDue: isDue({ context, bridge }, value) })) };
    },
  };
}
