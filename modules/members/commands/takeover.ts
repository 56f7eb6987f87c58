/** OG10: in a consortium, `validator rotate` to other keys returns only once the old machine may be stopped. */

import { EXIT_CODES } from "../../../command/failure.ts";
import { poll, warn } from "../../../command/sdk/outcome.ts";
import { ACTIVE_VALIDATORS_MIN } from "../../../engine/replica/epochs/choose_set.ts";
import { type Members, memberOf } from "./hints.ts";

/** Two minutes cover a consortium's shortest epoch and two void selections (E2). */
export const TAKEOVER_POLLING = { countMax: 480, pauseMs: 250 };

const WAITING = "Waiting for this node to take over. Keep the old machine running.";
const DONE = "This node has taken over. You can stop the old machine.";
const NOT_YET =
  "This node has not taken over yet, so keep the old machine running. The request stands: stop the old machine once `sealstone consortium members` calls this node a validator.";

/** Waits while the owner's member is a validator with another key than the node's. `ask` asks that node. Returns the exit code. */
export async function awaitTakeover(
  { owner, before, ask }: { readonly owner: string; readonly before: Members; readonly ask: () => Promise<Members> },
  polling: typeof TAKEOVER_POLLING,
): Promise<number> {
  const id = memberOf(owner, before)?.member;
  const hasTakenOver = ({ seats, own }: Members): boolean => seats.some(({ key }) => key === own?.key);
  if (hasTakenOver(before) || !before.seats.some(({ member }) => member === id)) return EXIT_CODES.ok;
  const canRotate = before.seats.length >= ACTIVE_VALIDATORS_MIN;
  if (canRotate) warn(WAITING);
  const isDone = canRotate && hasTakenOver(await poll(ask, { isDone: hasTakenOver, ...polling }));
  warn(isDone ? DONE : NOT_YET);
  return isDone ? EXIT_CODES.ok : EXIT_CODES.liveness;
}
