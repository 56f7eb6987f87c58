/** The response of `GET /v1/members` for people. */

import { formatTable } from "../../../command/result.ts";
import { membersRoute } from "../../../types/members/routes.ts";
import { type Infer, select } from "../../../types/schema/index.ts";

const statusSchema = select(membersRoute.response, [
  "epoch",
  { seats: ["member"], next: [{ seats: ["member"] }], own: ["key", "seat", "mayStop"] },
  { members: ["member", "offeredTo", "address", "isAdmitted", "bond", "leavingMs", "convictedMs", "absentMs", "admitting", "expelling"] },
]);
type Status = Infer<typeof statusSchema>;

/** `validator approve` accepts an id of this length. */
const ID_DIGITS = 12;

/** Undefined if the response has another shape. */
export function describeMembers(json: unknown): string | undefined {
  const status = statusSchema.read(json);
  if (status === undefined) return undefined;
  const { epoch, seats, next, members, own } = status;
  const hasBonds = members.some(({ bond }) => bond > 0n);
  const rows = members.map((each) => [
    each.member.slice(0, ID_DIGITS),
    stateOf(each, status),
    String(each.admitting.length),
    String(each.expelling.length),
    ...(hasBonds ? [String(each.bond)] : []),
    each.address === "" ? "-" : each.address.replace(/\/p2p\/[^/]*$/, ""),
  ]);
  const table = formatTable([["Member", "State", "Votes to admit", "Votes to expel", ...(hasBonds ? ["Bond"] : []), "Address"], ...rows], {
    right: hasBonds ? [2, 3, 4] : [2, 3],
  });
  const heading = `Epoch ${epoch} has ${seats.length} validators${next === null ? "" : `, and the next one has ${next.seats.length}`}.`;
  if (own === null) return `${heading}\n\n${table}`;
  // An admitted newcomer becomes a validator only if its node runs.
  const isAwaited = members.some((each) => each.member === own.key && stateOf(each, status) === "candidate, admitted");
  const advice = own.mayStop && !isAwaited ? "and may be stopped" : "but must keep running";
  const role = own.seat === null ? `no validator, ${advice}` : `validator ${own.seat}`;
  return `${heading} This node is ${role}.\n\n${table}`;
}

function stateOf(
  { member, offeredTo, isAdmitted, leavingMs, convictedMs, absentMs }: Status["members"][number],
  { seats, next }: Status,
): string {
  const index = seats.findIndex((seat) => seat.member === member);
  const isNext = next?.seats.some((seat) => seat.member === member) === true;
  const role = index >= 0 ? `validator ${index}` : isNext ? "joining" : "candidate";
  // Only for a validator does the table tell an expulsion from missing votes.
  const admission = index >= 0 ? isAdmitted === false && "expelled" : isAdmitted === true && !isNext && "admitted";
  const marks = Object.entries({ leaving: leavingMs, slashed: convictedMs, absent: absentMs }).filter(([, sinceMs]) => sinceMs !== null);
  const offer = offeredTo === undefined ? [] : [`offered to ${offeredTo.slice(0, ID_DIGITS)}`];
  return [role, ...(admission === false ? [] : [admission]), ...marks.map(([mark]) => mark), ...offer].join(", ");
}
