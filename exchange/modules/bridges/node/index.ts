/** Bridges in a node: proofs for relayers and senders, and metrics. */

import type { NodeModule } from "../../../../node/modules/interface.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { bridges } from "../api.ts";
import { BRIDGE_STATES } from "../wire/terms.ts";
import { bridgeRoutes } from "./routes.ts";
import { activeOf, type BridgesService, startService } from "./service.ts";

type Status = InferShape<typeof bridges.queries.status.output>;
type Bridge = Status["bridges"][number];

const GAUGES: readonly (readonly [name: string, help: string, pick: (bridge: Bridge, status: Status) => number])[] = [
  ["bridge_packets_sent", "Packets that this chain has sent over a bridge.", ({ sent }) => sent],
  ["bridge_packets_received", "Packets of the peer that this chain has run, whatever their results.", ({ received }) => received],
  ["bridge_packets_waiting", "Sent packets without a proven result. They pile up when no relayer works.", (end) => end.sent - end.settled],
  ["bridge_claims", "Open claims: transfers above a route's limit, and refunds to closed accounts.", ({ openClaims }) => openClaims],
  [
    "bridge_header_age_seconds",
    "The age of the peer's newest accepted header. A relayer keeps it below an hour; at ten days the bridge expires.",
    ({ activeMs }, { timeMs }) => Math.max(0, Math.round((timeMs - activeMs) / 1_000)),
  ],
];

export const node: NodeModule<BridgesService> = {
  start: startService,
  routes: bridgeRoutes,
  addMetrics({ gauge }, view) {
    function read<Sample>(samplesOf: (bridge: Bridge, status: Status) => readonly Sample[]): Sample[] {
      const result = activeOf(view.core.declared)?.query("status", {});
      const status = result?.ok === true ? (result.output as Status) : undefined;
      return status?.bridges.flatMap((bridge) => samplesOf(bridge, status)) ?? [];
    }
    for (const [name, help, pick] of GAUGES)
      gauge(name, help, () => read((end, status) => [[{ bridge: end.bridge }, pick(end, status)] as const]), ["bridge"]);
    gauge(
      "bridge_state",
      "1 for the state that a bridge is in: unproven, open, paused, frozen or expired.",
      () => read((end) => BRIDGE_STATES.map((state) => [{ bridge: end.bridge, state }, Number(end.state === state)] as const)),
      ["bridge", "state"],
    );
  },
};
