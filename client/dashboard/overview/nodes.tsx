/** The table of nodes and their resource use. A validator that cannot be queried is shown as its peers see it. */

import { attention } from "../attention.ts";
import { type Feed, type FeedState, STATUS_PACE } from "../feed/feed.ts";
import type { NodeStatus } from "../feed/node_status.ts";
import { votingStateOf } from "../feed/verdict.ts";
import { Table } from "../look/table.tsx";
import { useStore } from "../store.ts";
import { bytesText, countOf, msText, numberText, spanText } from "../words.ts";

interface Seen {
  readonly name: string;
  readonly state: string;
  readonly isUp: boolean;
  /** With a remote signer: which node is active. */
  readonly roles?: string;
  readonly finalHeight: number | undefined;
  readonly roundTripMs: number | undefined;
  readonly leader: NonNullable<NodeStatus["leaders"]>[number] | undefined;
  /** Some node has evidence against it. */
  readonly hasEquivocated: boolean;
  readonly isSilent: boolean;
  readonly own:
    | { readonly cpuShare: number | undefined; readonly memoryBytes: number; readonly uptimeMs: number; readonly runtime: string }
    | undefined;
}

/** A node's status may be this much older than the polling interval. Blocks finalized in that time, and a few more, do not count as lag. */
const RESPONSE_AGE_MS = 1_000;
const BEHIND_MIN = 4;

function signerText(signer: NodeStatus["signer"]): string | undefined {
  if (signer === undefined) return undefined;
  if (signer.role === "unreachable") return "no signer";
  const active =
    signer.holder === null ? "no active node" : `node ${signer.holder} ${signer.role === "waiting" ? "catching up" : "active"}`;
  return signer.role === "standby" ? `standby ${signer.node}, ${active}` : active;
}

function seenNodes({ nodes, testnet, weights, viewpoint }: FeedState): readonly Seen[] {
  const witness = nodes[viewpoint]?.status;
  const peerOf = (validator: number) => witness?.peers.find((peer) => peer.validator === validator && peer.isLinked);
  const isAccused = (validator: number) => nodes.some(({ status }) => status?.leaders?.[validator]?.hasEquivocated === true);
  const statuses = nodes.map(({ status }) => status);
  const isSilent = (validator: number) => votingStateOf(validator, statuses) === "silent";
  const asked = nodes.map(({ name, status, cpuShare }, index): Seen => {
    const validator = status?.validator ?? index;
    const reported = testnet?.states[index];
    const isValidator = status === undefined || status.validator !== undefined;
    return {
      name,
      isUp: status !== undefined,
      finalHeight: status?.finalHeight,
      roundTripMs: peerOf(validator)?.roundTripMs,
      roles: [signerText(status?.signer), testnet?.standbys?.[index]].filter(Boolean).join(", "),
      leader: isValidator ? witness?.leaders?.[validator] : undefined,
      hasEquivocated: isValidator && isAccused(validator),
      isSilent: isValidator && isSilent(validator),
      state:
        reported !== undefined && reported !== "up"
          ? reported
          : status === undefined
            ? "no response"
            : status.hasStopped || testnet?.notSigning.includes(index)
              ? "not signing"
              : "up",
      own: status && { cpuShare, memoryBytes: status.memoryBytes, uptimeMs: status.uptimeMs, runtime: status.runtime },
    };
  });
  const guests = (testnet?.guests ?? []).map(
    ({ guest, state, finalHeight }): Seen => ({
      name: guest,
      state: state === "up" && finalHeight === null ? "no response" : state,
      isUp: finalHeight !== null,
      roles: guest.startsWith("f") ? "full node" : "twin",
      finalHeight: finalHeight ?? undefined,
      roundTripMs: undefined,
      leader: undefined,
      hasEquivocated: false,
      isSilent: false,
      own: undefined,
    }),
  );
  if (nodes.length > 1) return [...asked, ...guests];
  const others = weights.flatMap((_, validator): readonly Seen[] => {
    if (validator === witness?.validator) return [];
    const peer = peerOf(validator);
    const seen = {
      finalHeight: peer?.status?.finalHeight,
      roundTripMs: peer?.roundTripMs,
      leader: witness?.leaders?.[validator],
      hasEquivocated: isAccused(validator),
      isSilent: isSilent(validator),
      own: undefined,
    };
    return [{ name: `v${validator}`, isUp: peer !== undefined, state: peer === undefined ? "not connected" : "connected", ...seen }];
  });
  return [...asked, ...others, ...guests];
}

export function Nodes({ feed }: { readonly feed: Feed }) {
  const state = useStore(feed.state);
  const rows = seenNodes(state);
  const askedMs = state.nowMs - STATUS_PACE[attention.value] - RESPONSE_AGE_MS;
  const meanwhile = state.views.filter(({ startMs, executed }) => executed !== undefined && startMs > askedMs).length;
  return (
    <section class="panel" aria-labelledby="nodes-title">
      <h2 id="nodes-title">Nodes</h2>
      <Table
        heads={["Node", "State", "Height", "Round trip", "CPU", "Memory", "Uptime", "Leader delay", "Runtime"]}
        rows={rows.map((row) => cellsOf(row, state.finalHeight - meanwhile))}
      />
    </section>
  );
}

function cellsOf({ name, state, isUp, roles, finalHeight, roundTripMs, leader, hasEquivocated, isSilent, own }: Seen, level: number) {
  const behind = finalHeight === undefined ? 0 : level - finalHeight;
  return [
    name,
    <>
      <i class={isUp ? "dot good" : "dot bad"} /> {state}
      {isUp && isSilent && <small class="warn"> its votes reach no quorum</small>}
      {roles && <small> {roles}</small>}
      {hasEquivocated && <small class="warn"> equivocated: evidence is stored</small>}
    </>,
    <>
      {finalHeight === undefined ? "–" : numberText(finalHeight)}
      {behind >= BEHIND_MIN && <small class="warn"> {countOf(behind, "block")} behind</small>}
    </>,
    msText(roundTripMs),
    own?.cpuShare === undefined ? "–" : `${Math.round(100 * own.cpuShare)} %`,
    own === undefined ? "–" : bytesText(own.memoryBytes),
    own === undefined ? "–" : spanText(own.uptimeMs),
    <>
      {msText(leader?.delayMs)}
      {leader?.isSlow === true && <small class="warn"> slow, loses turns</small>}
    </>,
    <span key="runtime" class="runtime">
      {own?.runtime ?? "–"}
    </span>,
  ];
}
