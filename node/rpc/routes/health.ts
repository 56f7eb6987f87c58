/** Probes for supervisors and load balancers. `/health` says that the engine and the RPC run. `/ready` says that the node has peers and the
 *  newest final blocks, and that blocks become final. `/voting` and `/restartable` are for rolling restarts (Z20). */

import { BEHIND_MAX } from "../../../engine/replica/status.ts";
import {
  healthRoute,
  notAlive,
  notReady,
  notRestartable,
  notVoting,
  readyRoute,
  restartableRoute,
  votingRoute,
} from "../../../types/rpc/status.ts";
import { OVERDUE_MS_MAX } from "../../limits.ts";
import { vouchedHeightOf } from "../../network/validator_links.ts";
import type { NodeCore } from "../core.ts";
import { signerMessage } from "../diagnostics/signer_message.ts";
import { votingOf, whyNeeded } from "../diagnostics/voting.ts";
import { whyNotFinalOf } from "../diagnostics/why_not_final.ts";
import { whyValidatorNotLinked } from "../diagnostics/why_not_linked.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { servePolled } from "../http/serve_polled.ts";

/** TH12: longer than any turn of a working engine, since a probe restarts the node. */
export const ENGINE_SILENT_MS_MAX = 10_000;

export const healthRoutes = (core: NodeCore): ServedRoute[] => [
  serve(healthRoute, (_, context) => {
    const silentMs = core.engineSilentMs?.() ?? 0;
    if (silentMs < ENGINE_SILENT_MS_MAX) return { status: "alive" } as const;
    const reason = `the main thread has not run for ${Math.floor(silentMs / 1_000)} s; its disk may hang`;
    return context.json(notAlive.write({ status: "hung", reason }) as object, 503);
  }),
  servePolled(core, readyRoute, (_, context) => {
    const reason = whyNotReady(core);
    if (reason === undefined) return { status: "ready", height: core.replica.executedHeight } as const;
    return context.json(notReady.write({ status: "notReady", reason }) as object, 503, { "retry-after": "1" });
  }),
  servePolled(core, votingRoute, (_, context) => {
    const voting = votingOf(core);
    const reason = whyNotReady(core) ?? voting?.why ?? undefined;
    // A candidate or a standby passes the probe, or its pod would never be ready.
    if (reason === undefined) return { status: voting === undefined ? "following" : "voting" } as const;
    return context.json(notVoting.write({ status: "notVoting", reason }) as object, 503, { "retry-after": "1" });
  }),
  servePolled(core, restartableRoute, (_, context) => {
    const reason = whyNeeded(core);
    if (reason === undefined) return { status: "restartable" } as const;
    return context.json(notRestartable.write({ status: "needed", reason }) as object, 503, { "retry-after": "1" });
  }),
];

function whyNotReady(core: NodeCore): string | undefined {
  return signerMessage(core) ?? whyBehind(core) ?? joined(whyStalled(core, performance.now()), whyValidatorNotLinked(core));
}

/** `stalled` says what finality waits for, and `unlinked` what the operator can do. */
function joined(stalled: string | undefined, unlinked: string | undefined): string | undefined {
  return stalled === undefined || unlinked === undefined ? (stalled ?? unlinked) : `${stalled}. ${unlinked}`;
}

type Progress = Pick<NodeCore, "replica" | "peers" | "genesis" | "epochs" | "stateSync" | "views">;

function whyBehind(core: Progress): string | undefined {
  const { replica, peers, genesis } = core;
  const { executedHeight, isCatchingUp, hasDiverged } = replica;
  if (hasDiverged) return "this node's state differs from a certified one";
  if (peers.length === 0 && genesis.validators.length > 1) return "no other node is connected";
  // Until the node has executed a block, it takes the height that any peer reports.
  const claimed = core.views.executedAtMs === undefined ? peers.map(({ status }) => status?.finalHeight ?? 0) : [];
  const { progress } = core.stateSync;
  const loaded = progress.phase === "loading" ? progress.height : 0;
  const behind =
    Math.max(vouchedHeightOf(core.epochs?.machine.state.set.validators ?? genesis.validators, peers), loaded, ...claimed) - executedHeight;
  if (isCatchingUp || behind > BEHIND_MAX) return `catching up: at height ${executedHeight}, ${Math.max(0, behind)} behind`;
  return undefined;
}

/** Z6: `whyNotFinal` alone is not enough, since it has a message during every view of a healthy chain too. An idle chain makes a block
 *  every `heartbeatMs`, which may be hours, so a node whose view has timed out does not wait that long. `nowMs` is monotonic. */
export function whyStalled(core: NodeCore, nowMs: number): string | undefined {
  const silentMs = nowMs - (core.views.executedAtMs ?? core.identity.startedAtMs);
  const dueMs = core.replica.waitingFor === "timeouts" ? 0 : core.genesis.parameters.heartbeatMs;
  if (silentMs <= dueMs + OVERDUE_MS_MAX) return undefined;
  return whyNotFinalOf(core) ?? `no block has become final here for ${Math.floor(silentMs / 1_000)} s`;
}
