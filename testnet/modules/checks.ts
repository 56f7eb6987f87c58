/** TV4 The checks of a module's workload. Lost money violates one. A chain that cannot be read leaves it unchecked. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Check, type Counted, checkOf } from "../../chaos/verdict/verdict.ts";
import { ClientError } from "../../client/modules/errors.ts";
import { CommandFailure } from "../../command/failure.ts";

/** What a check compares. Its name is such as `margin.conserved`. */
export type Subject = Counted & { readonly name: string };

/** The chain gave no response, or none that is of one state. */
export class Unreadable extends CommandFailure {
  constructor(message: string) {
    super("liveness", message);
  }
}

const READINGS_MAX = 10;
const EQUAL_READINGS = 3;
const PAUSE_MS = 500;

export const isUnreadable = (error: unknown): error is Error => error instanceof Unreadable || error instanceof ClientError;

const LATE_REASONS: readonly string[] = ["unanswered", "behind", "stale", "notCertified"];

/** CF19: a read has failed because the nodes are busy, late or catching up. */
export const isLateRead = (error: unknown): boolean =>
  error instanceof Unreadable || (error instanceof ClientError && error.type === "read" && LATE_REASONS.includes(error.reason));

/** `error` says what is wrong. `unread` says why the check could not be completed, which makes the run inconclusive. */
export function moduleCheckOf(
  subject: Subject,
  { error, unread }: { readonly error?: string | undefined; readonly unread?: string | undefined },
): Check {
  const violation = error === undefined ? undefined : ({ kind: "safety", detail: error } as const);
  return checkOf({ ...subject, violation, incomplete: unread, isRequired: unread !== undefined });
}

/** `findError` makes several requests, and a late transaction may be executed between them. So an error counts only if it stays the same. */
export async function checkBooks(subject: Subject, findError: () => Promise<string | undefined>): Promise<Check> {
  const errors: string[] = [];
  try {
    for (; errors.length < READINGS_MAX; await sleep(PAUSE_MS)) {
      const error = await findError();
      if (error === undefined) return moduleCheckOf(subject, {});
      errors.push(error);
      const isSteady = errors.length >= EQUAL_READINGS && errors.slice(-EQUAL_READINGS).every((each) => each === error);
      if (isSteady) return moduleCheckOf(subject, { error });
    }
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    return moduleCheckOf(subject, { unread: error.message });
  }
  return moduleCheckOf(subject, { unread: `the books did not stop changing; at last, ${errors.at(-1)}` });
}

export const isHeld = ({ outcome }: Check): boolean => outcome === "held";

/** For a module's line in the summary. */
export const describeMoney = (check: Check): string =>
  check.outcome === "held"
    ? "money conserved"
    : `money NOT ${check.outcome === "violated" ? "" : "SHOWN TO BE "}CONSERVED: ${check.detail}`;
