/** A node's status for people. The JSON has far more, such as histograms. */

import { formatTable } from "../command/result.ts";
import { LATEST_REVISION } from "../types/revisions.ts";
import { type signerStatus, statusRoute, type Voting } from "../types/rpc/status.ts";
import { type Infer, select } from "../types/schema/index.ts";

const statusSchema = select(statusRoute.response, [
  "chainId",
  "name",
  "version",
  "validator",
  "validators",
  "height",
  "revision?",
  "fastFromHeight?",
  "isCatchingUp",
  "hasStoppedSigning",
  "hasDiverged",
  "whyNotFinal",
  "whyNotLinked",
  "voting?",
  "signer?",
  "whyNoOwnNodes?",
  { "closed?": [{ ownNodes: ["isConnected"] }] },
  { peers: ["validator?", "clockAheadMs?"], unreachable: ["validator", "reason"], pool: ["transactions"], sealing: ["phase", "detail"] },
]);

/** A sentence without its full stop. */
export function describeSigner({ role, node, holder, why }: Infer<typeof signerStatus>): string {
  if (why !== null) return why;
  return role === "standby" ? `node ${node} is the standby, and ${holder ?? "no node"} is active` : `node ${node} is active`;
}

/** Z20: one sentence without its full stop for this node's validator, and one if others are silent. */
export function describeVoting({ state, why, validators }: Voting, self: number | null | undefined): readonly string[] {
  const own = { voting: "its votes reach quorums", silent: `its votes reach no quorum: ${why}`, unknown: `unknown: ${why}` }[state];
  const silent = validators.flatMap((each, validator) => (each === "silent" && validator !== self ? [`v${validator}`] : []));
  return silent.length === 0 ? [own] : [own, `no timely prepare votes arrive from ${silent.join(", ")}`];
}

function describeClocks(peers: Infer<typeof statusSchema>["peers"]): string | null {
  const offsets = peers
    .toSorted((left, right) => (left.validator ?? 0) - (right.validator ?? 0))
    .flatMap(({ validator, clockAheadMs: ms }) =>
      validator === undefined || ms === undefined ? [] : [`v${validator} ${ms < 0 ? "" : "+"}${ms} ms`],
    );
  return offsets.length === 0 ? null : offsets.join(", ");
}

/** Undefined if the response has another shape. */
export function describeStatus(json: unknown): string | undefined {
  const status = statusSchema.read(json);
  if (status === undefined) return undefined;
  const { validator, validators, peers, sealing, revision, fastFromHeight } = status;
  const connected = peers.filter((peer) => peer.validator !== undefined).length;
  const own = status.closed?.ownNodes;
  const rowIf = (name: string, text: string | null): string[][] => (text === null ? [] : [[name, text]]);
  return formatTable([
    ["Chain", `${status.name} (${status.chainId})`],
    ["Node", `${validator === null ? "full node" : `validator ${validator}`}, version ${status.version}`],
    ["Height", `${status.height}${status.isCatchingUp ? ", catching up" : ""}`],
    [
      "Peers",
      `${connected} of ${validator === null ? validators : `the other ${validators - 1}`} validators, ${peers.length - connected} full nodes`,
    ],
    ...rowIf(
      "Closed",
      own === undefined ? null : `${own.filter(({ isConnected }) => isConnected).length} of ${own.length} own nodes connected`,
    ),
    ["Mempool", `${status.pool.transactions} transactions`],
    ["Sealing", sealing === null ? "off" : sealing.phase === "live" ? "on" : sealing.detail],
    ...rowIf(
      "Finality",
      fastFromHeight === undefined ? null : `fast, from ${fastFromHeight === 0 ? "genesis" : `height ${fastFromHeight}`}`,
    ),
    ...rowIf(
      "Revision",
      revision === undefined ? null : `${revision}${revision < LATEST_REVISION ? `, the latest is ${LATEST_REVISION}` : ""}`,
    ),
    ...rowIf("Signer", status.signer === undefined ? null : describeSigner(status.signer)),
    ...(status.voting === undefined ? [] : describeVoting(status.voting, validator)).map((text) => ["Voting", text]),
    ...rowIf("Clocks", describeClocks(peers)),
    ...rowIf("Waiting", status.whyNotFinal),
    ...rowIf("Links", status.whyNotLinked),
    ...rowIf("Warning", status.whyNoOwnNodes ?? null),
    ...status.unreachable.map((peer) => ["Unreachable", `validator ${peer.validator ?? "of the next set"}: ${peer.reason}`]),
    ...rowIf("Warning", status.hasStoppedSigning ? "this validator has stopped signing" : null),
    ...rowIf("Warning", status.hasDiverged ? "this node's state differs from the certified one" : null),
  ]);
}
