/** CU21: the guardian or one witness stops credits at once. No quorum can lift a stop, since its keys may be the stolen ones. */

import { isStopped } from "../wire/books.ts";
import { NOBODY } from "../wire/terms.ts";
import { hasPosition, resumeSequenceOf, stopSequenceOf } from "../wire/votes.ts";
import { booksOf, type CustodyContext, positionOf, store } from "./context.ts";

export function stop(context: CustodyContext): "ok" | "mayNotStop" | "nothingNew" {
  const { sender, issuing, emit } = context;
  const isGuardian = issuing.isGuardian();
  if (!mayStop(context)) return isGuardian ? "nothingNew" : "mayNotStop";
  const books = booksOf(context);
  const position = positionOf(context, sender.id);
  if (position >= 0) books.usedStops |= 1 << position;
  if (isGuardian) books.stoppingGuardian = sender.id;
  else books.stoppingWitnesses |= 1 << position;
  store(context, books);
  emit.stopped({ by: sender.id });
  return "ok";
}

export function resume(context: CustodyContext): "ok" | "notStopped" {
  const { sender, issuing, emit } = context;
  const books = booksOf(context);
  const position = positionOf(context, sender.id);
  if (issuing.isGuardian() && isStopped(books)) {
    books.stoppingGuardian = NOBODY;
    books.stoppingWitnesses = 0;
  } else if (hasPosition(books.stoppingWitnesses, position)) books.stoppingWitnesses &= ~(1 << position);
  else return "notStopped";
  store(context, books);
  emit.resumed({ by: sender.id });
  return "ok";
}

export const mayStop = (context: CustodyContext): boolean =>
  context.issuing.isGuardian() ? booksOf(context).stoppingGuardian === NOBODY : hasStopLeft(context);

export const freeStop = (context: CustodyContext): number | undefined =>
  hasStopLeft(context) && mayStop(context) ? stopSequenceOf(booksOf(context).round) : undefined;

/** CU5: a witness that could stop without money can also take that back. */
export function freeResume(context: CustodyContext): number | undefined {
  const { stoppingWitnesses, round } = booksOf(context);
  return hasPosition(stoppingWitnesses, positionOf(context, context.sender.id)) ? resumeSequenceOf(round) : undefined;
}

function hasStopLeft(context: CustodyContext): boolean {
  const position = positionOf(context, context.sender.id);
  return position >= 0 && !hasPosition(booksOf(context).usedStops, position);
}
