/** BR19, BR20: fetches the movements of a watched account from untrusted nodes, newest first. Each must have the digest that the one after
 *  it names, so what one node has sent stays valid when the next one goes on. */

import { malformed } from "../../../../client/http.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import { type Failure, fail, unanswered } from "../../../../client/modules/failures.ts";
import type { Node } from "../../../../client/modules/nodes.ts";
import type { Session } from "../../../../client/modules/session.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { eventsRouteOf, FILTER_PREFIX } from "../../../../types/rpc/module_routes.ts";
import { MOVEMENTS_MAX, type Moved, statements } from "../api.ts";
import { digestOfMovement } from "../crypto/movement_digest.ts";

/** Names a movement: its number, digest and time. */
export interface Link {
  readonly count: number;
  readonly digest: string;
  readonly lastMs: number;
}

export interface Wanted {
  readonly account: AccountId;
  readonly asset: number;
  /** The newest movement, as it is proven after the block `height`. */
  readonly head: Link;
  readonly height: number;
  /** Whether the movements before this one are not needed. */
  readonly isEnough: (oldest: Moved) => boolean;
  /** The caller has the movements up to this number. */
  readonly knownCount: number;
  readonly signal: AbortSignal | undefined;
}

const { moved } = statements.events;
const ROUTE = eventsRouteOf(statements, moved);
const PAGE_EVENTS = 100;
/** Events are found by account, so a node also sends those of its other assets. It could invent them without end. */
const SKIPPED_MAX = 4 * MOVEMENTS_MAX;

/** Returns the movements, oldest first, and the link to the one before them. They may be fewer than wanted if the nodes have pruned their
 *  history. Throws ClientError. */
export async function fetchMovements(session: Session, wanted: Wanted): Promise<{ readonly movements: Moved[]; readonly before: Link }> {
  const found: Moved[] = [];
  const seen = { isPruned: false, error: undefined as string | undefined };
  const result = await session.nodes.ask(async (node) => {
    const outcome = await readFrom(node, wanted, found);
    if (typeof outcome === "object") return outcome;
    if (outcome === "pruned") seen.isPruned = true;
    else seen.error = outcome;
    return unanswered(malformed(outcome).failure);
  }, wanted.signal);
  if (!result.ok && (!seen.isPruned || wanted.signal?.aborted === true)) {
    const what = "The movements cannot be proven";
    if (seen.error === undefined) orThrow(result, { what });
    const advice = `The node sent invalid data: ${seen.error}. Use another node.`;
    throw new ClientError(`${what} (wrongMovements). ${advice}`, { type: "read", reason: "wrongMovements", advice });
  }
  const before = nextOf(wanted, found);
  return { movements: found.reverse(), before };
}

function nextOf({ head }: Wanted, found: readonly Moved[]): Link {
  const oldest = found.at(-1);
  return oldest === undefined ? head : { count: oldest.sequence - 1, digest: oldest.previous, lastMs: oldest.previousMs };
}

function isDone(wanted: Wanted, found: readonly Moved[]): boolean {
  const oldest = found.at(-1);
  if (nextOf(wanted, found).count <= wanted.knownCount || found.length >= MOVEMENTS_MAX) return true;
  return oldest !== undefined && wanted.isEnough(oldest);
}

/** Appends to `found`. Text other than "pruned" says what is wrong with the node's response. */
async function readFrom(node: Node, wanted: Wanted, found: Moved[]): Promise<{ readonly ok: true } | Failure | string> {
  const { account, asset, height, signal } = wanted;
  let before: string | null = `${(found.at(-1)?.height ?? height) + 1}-0`;
  let skipped = 0;
  while (!isDone(wanted, found)) {
    if (before === null) return "pruned";
    const input: object = { [`${FILTER_PREFIX}account`]: account, before, count: PAGE_EVENTS };
    const answer = await node.call(ROUTE, input as Parameters<typeof node.call<typeof ROUTE>>[1], { signal });
    if (!answer.ok) return unanswered(answer.failure);
    const page: { readonly height: number; readonly next: string | null; readonly events: readonly { readonly fields: unknown }[] } =
      answer.value;
    if (page.height < height) return fail("behind");
    const countBefore = found.length;
    for (const { fields } of page.events) {
      const [movement, next] = [moved.schema.read(fields) as Moved | undefined, nextOf(wanted, found)];
      if (movement === undefined) return "an event is no movement";
      if (movement.asset !== asset || movement.sequence > next.count || isDone(wanted, found)) continue;
      if (digestOfMovement(movement) !== next.digest) return `movement ${next.count} is left out or changed`;
      found.push(movement);
    }
    skipped += PAGE_EVENTS - (found.length - countBefore);
    if (skipped > SKIPPED_MAX) return "its pages have no end";
    before = page.next;
  }
  return { ok: true };
}
