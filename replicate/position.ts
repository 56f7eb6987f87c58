/** A replica's position in its log, which the machine stores as the cursor (SM2), and the comparison of digests (SM8). Pure. */

import type { NamespaceEntry } from "../modules/namespaces/client/follow.ts";
import type { Frame } from "../modules/namespaces/wire/frames.ts";
import { t } from "../types/schema/index.ts";

export interface Position {
  /** The follower's cursor. */
  readonly after: string | undefined;
  readonly height: number;
  /** How many entries the namespace has had, and how many the machine. */
  readonly frames: number;
  readonly entries: number;
  readonly checkpoint: Checkpoint | undefined;
  /** The chain on which `height` counts. A cursor need not name it. */
  readonly chainId?: string | undefined;
  /** The hash of the `writers` whose entries the machine has got. Cursors of release 0.7.0 lack it. */
  readonly writersHash?: string | undefined;
}

/** The latest point at which replicas compare their states. */
export interface Checkpoint {
  /** The index of the frame that it follows. */
  readonly frame: number;
  readonly period: number;
  readonly entries: number;
  /** Null until the machine has been asked, which it is before it gets a further entry. */
  readonly own: string | null;
  /** The named replicas whose last report has the same digest, and another one. */
  readonly same: readonly string[];
  readonly other: readonly string[];
  /** The number of entries at the last checkpoint at which a majority has reported this replica's digest. */
  readonly agreed: number;
}

export interface Digests {
  readonly replicas: ReadonlySet<string>;
  readonly everyMs: number;
}

export const START: Position = { after: undefined, height: 0, frames: 0, entries: 0, checkpoint: undefined };
export const NAMED_REPLICAS_MAX = 128;

const CURSOR_PREFIX = "sm1:";
/** The list of named replicas may have been replaced since a report was counted. */
const reporters = t.list(t.account, 8 * NAMED_REPLICAS_MAX);
const stored = t.object({
  after: t.matching(/^\d{1,15}-[1-9]\d{0,14}-[0-9a-f]{64}$/),
  height: t.u64,
  frames: t.u64,
  entries: t.u64,
  checkpoint: t.nullable(
    t.object({ frame: t.u64, period: t.u64, entries: t.u64, own: t.nullable(t.hash), same: reporters, other: reporters, agreed: t.u64 }),
  ),
  chainId: t.optional(t.hash),
  writersHash: t.optional(t.hash),
});

export const cursorOf = (position: Position): string =>
  CURSOR_PREFIX + JSON.stringify({ ...position, checkpoint: position.checkpoint ?? null });

/** Undefined if `cursorOf` has not made it. */
export function positionOf(cursor: unknown): Position | undefined {
  if (typeof cursor !== "string" || !cursor.startsWith(CURSOR_PREFIX)) return undefined;
  try {
    const position = stored.read(JSON.parse(cursor.slice(CURSOR_PREFIX.length)));
    return position && { ...position, checkpoint: position.checkpoint ?? undefined };
  } catch {
    return undefined;
  }
}

/** The position after one entry of the namespace. `frame` is undefined if the entry is skipped. */
export function advance(before: Position, entry: NamespaceEntry, frame: Frame | undefined, digests: Digests | undefined): Position {
  const entries = before.entries + (frame?.type === "entries" ? frame.entries.length : 0);
  const position = { after: entry.cursor, height: entry.height, frames: entry.index + 1, entries, checkpoint: before.checkpoint };
  if (digests === undefined || frame === undefined) return position;
  const { checkpoint } = before;
  if (frame.type === "entries") {
    const period = Math.floor(entry.timeMs / digests.everyMs);
    if (period === checkpoint?.period) return position;
    const agreed = checkpoint?.agreed ?? 0;
    return { ...position, checkpoint: { frame: entry.index, period, entries, own: null, same: [], other: [], agreed } };
  }
  const { sender } = entry;
  if (frame.checkpoint !== checkpoint?.frame || !digests.replicas.has(sender)) return position;
  const same = checkpoint.same.filter((each) => each !== sender);
  const other = checkpoint.other.filter((each) => each !== sender);
  (frame.digest === checkpoint.own ? same : other).push(sender);
  const agreed = 2 * namedOf(same, digests).length > digests.replicas.size ? checkpoint.entries : checkpoint.agreed;
  return { ...position, checkpoint: { ...checkpoint, same, other, agreed } };
}

/** The replicas that contradict this one, if they are at least half of the named ones. A tie stops both sides, since neither is known to
 *  be right. The reports need not agree with each other, or a machine that is not deterministic would go unnoticed (SM8). */
export function findContradiction({ other }: Checkpoint, digests: Digests): readonly string[] | undefined {
  const named = namedOf(other, digests);
  return 2 * named.length >= digests.replicas.size ? named : undefined;
}

const namedOf = (accounts: readonly string[], { replicas }: Digests): readonly string[] => accounts.filter((each) => replicas.has(each));
