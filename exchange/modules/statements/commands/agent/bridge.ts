/** BR14: compares the two ends of a bridge by packet number. Each end's record has a hash over all packets that it has sent, and one over all
 *  that it has run, so two proofs cover any number of packets with their amounts and payees. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow } from "../../../../../client/modules/errors.ts";
import { formatDuration } from "../../../../../command/duration.ts";
import { type BridgeRecord, bridges } from "../../../bridges/api.ts";
import { isBridgeName } from "../../../bridges/wire/terms.ts";
import { BREAK_CLASSES, type BreakClass } from "../../books/compare.ts";
import { plural, type Report, type ReportedBook, type ReportedDifference } from "../books/report_data.ts";

export interface EndState {
  readonly record: BridgeRecord;
  readonly chainId: string;
  /** The block whose state is proven, and the time of the header that names it. */
  readonly height: number;
  readonly timeMs: number;
}

/** Returns only what is proven, and throws ClientError. */
export interface BridgeEnd {
  state(): Promise<EndState>;
  /** Undefined once it is settled. */
  packet(number: number): Promise<{ readonly previous: string; readonly deadlineMs: number } | undefined>;
}

type Direction = { readonly matched: number; readonly differences: readonly ReportedDifference[] };
type Request = { readonly name: string; readonly graceMs: number; readonly signal: AbortSignal | undefined };

const ATTEMPTS = { countMax: 60, pauseMs: 250 } as const;
const READ = { what: "The bridge cannot be proven" };
const unreadable = (advice: string): ClientError => new ClientError(advice, { type: "read", reason: "bridgeUnreadable", advice });

export function endOf(client: Client, { name: bridge, signal }: Request): BridgeEnd {
  if (!isBridgeName(bridge)) throw inputError("Name a bridge as bridge:NAME, such as bridge:venue.");
  const tables = client.use(bridges).bridges;
  return {
    async state() {
      const { value: record, height, header } = orThrow(await tables.bridges.prove({ bridge }, { signal }), READ);
      const { chainId } = await client.chain();
      if (record === undefined) throw unreadable(`The chain ${chainId} has no bridge "${bridge}".`);
      return { record, chainId, height, timeMs: header.timeMs };
    },
    async packet(packet) {
      const proven = await tables.outbox.prove({ bridge, packet }, { signal });
      return !proven.ok && proven.reason === "absenceUnprovable" ? undefined : orThrow(proven, READ).value;
    },
  };
}

export async function reconcileBridge(here: BridgeEnd, peer: BridgeEnd, request: Request): Promise<Report> {
  const subject = { account: `bridge:${request.name}`, asset: "packets", grace: formatDuration(request.graceMs), omitted: 0 };
  try {
    for (let attempt = 1; attempt <= ATTEMPTS.countMax && request.signal?.aborted !== true; attempt++) {
      const [ours, theirs] = await Promise.all([here.state(), peer.state()]);
      if (ours.record.peerChain !== theirs.chainId || theirs.record.peerChain !== ours.chainId)
        throw unreadable(`The two ends do not name each other. This one leads to the chain ${ours.record.peerChain}.`);
      const out = await compareDirection(here, { from: ours, to: theirs, words: "to the peer" }, request);
      const back = await compareDirection(peer, { from: theirs, to: ours, words: "from the peer" }, request);
      if (out !== undefined && back !== undefined) {
        const both = { matched: out.matched + back.matched, differences: [...out.differences, ...back.differences] };
        return { ...subject, ...verdictOf(both), books: { chain: bookOf(ours), outside: bookOf(theirs) } };
      }
      await sleep(ATTEMPTS.pauseMs);
    }
    throw unreadable("The node of one end stays behind what the other end has seen of its chain. Use another node.");
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const book = { status: "unknown", name: subject.account, notes: [] } as const;
    const books = { chain: { ...book, reason: error.message }, outside: book };
    const summary = "Nothing was compared: an end of the bridge is unknown.";
    return { ...subject, ...verdictOf({ matched: 0, differences: [] }), status: "unknown", summary, books };
  }
}

/** Undefined if one state is too old to be compared with the other. */
async function compareDirection(
  sender: BridgeEnd,
  { from, to, words }: { readonly from: EndState; readonly to: EndState; readonly words: string },
  { graceMs }: Request,
): Promise<Direction | undefined> {
  const [{ sent, settled, sentHead }, { received, receivedHead }] = [from.record, to.record];
  const differs = (name: BreakClass | "timing", [first, end]: readonly [number, number], what: string, matched = 0): Direction => {
    const explanation = `${end - first === 1 ? `packet ${first}` : `packets ${first} to ${end - 1}`} ${words}: ${what}`;
    return { matched, differences: [{ class: name, becomes: name === "timing" ? "missing" : undefined, explanation, repair: undefined }] };
  };
  if (received > sent) return from.timeMs < to.record.headerMs ? undefined : differs("unexpected", [sent, received], "run, but never sent");
  if (settled > received)
    return to.timeMs < from.record.headerMs ? undefined : differs("unexplained", [received, settled], "settled, but never run");
  const next = received === sent ? { previous: sentHead, deadlineMs: Infinity } : await sender.packet(received);
  if (next === undefined) return undefined;
  if (next.previous !== receivedHead) return differs("amount", [0, received], "what was run is not what was sent");
  if (received === sent) return { matched: received, differences: [] };
  // Packets run in order, so the oldest one holds up all others.
  if (to.timeMs <= next.deadlineMs + graceMs) return differs("timing", [received, sent], "sent, and not run yet", received);
  return differs("missing", [received, sent], "sent, and not run although the oldest is past its deadline; start a relayer", received);
}

function verdictOf({ matched, differences }: Direction): Pick<Report, "status" | "summary" | "counts" | "differences"> {
  const [breaks, timing] = [false, true].map((isTiming) => differences.filter((each) => (each.class === "timing") === isTiming));
  const byClass = BREAK_CLASSES.map((name) => [name, differences.filter((each) => each.class === name).length]);
  const classes = Object.fromEntries(byClass) as Record<BreakClass, number>;
  const status = breaks?.length ? "breaks" : matched > 0 ? "reconciled" : "inconclusive";
  const results = { breaks: plural(breaks?.length ?? 0, "break"), reconciled: "No breaks", inconclusive: "Inconclusive" };
  return {
    status,
    summary: `${results[status]}, ${plural(matched, "packet")} matched.`,
    counts: { matched, ...classes, timing: timing?.length ?? 0, reversed: 0, earlier: 0, repaired: 0 },
    differences: [...(breaks ?? []), ...(timing ?? [])],
  };
}

const bookOf = ({ record: { sent, settled, received }, chainId, height, timeMs }: EndState): ReportedBook => ({
  status: "known",
  name: `chain ${chainId}`,
  entries: sent + received,
  cutOff: new Date(timeMs).toISOString(),
  notes: [`After block ${height} it has sent ${plural(sent, "packet")}, settled ${settled} of them, and run ${received}.`],
});
