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
type Listed = Status["members"][number];

/** `validator approve` accepts an id of this length. */
const ID_DIGITS = 12;

/** The addresses that a consortium's founders began with, by member. The chain does not have them. */
interface Founders {
  readonly addresses: ReadonlyMap<string, string>;
}

/** With `consortium`, the text has the words of its commands. Undefined if the response has another shape. */
export function describeMembers(json: unknown, consortium?: Founders): string | undefined {
  const status = statusSchema.read(json);
  if (status === undefined) return undefined;
  const { epoch, seats, next, members, own } = status;
  const hasBonds = members.some(({ bond }) => bond > 0n);
  function firstAddressOf(member: string): string {
    if (consortium === undefined) return "-";
    return member === own?.key ? "(this node)" : (consortium.addresses.get(member) ?? "-");
  }
  const against = consortium === undefined ? "Votes to expel" : "Votes to remove";
  const rows = members.map((each) => [
    each.member.slice(0, ID_DIGITS),
    stateOf(each, status, consortium === undefined ? roleOf : consortiumRoleOf),
    String(each.admitting.length),
    String(each.expelling.length),
    ...(hasBonds ? [String(each.bond)] : []),
    (each.address || firstAddressOf(each.member)).replace(/\/p2p\/[^/]*$/, ""),
  ]);
  const table = formatTable([["Member", "State", "Votes to admit", against, ...(hasBonds ? ["Bond"] : []), "Address"], ...rows], {
    right: hasBonds ? [2, 3, 4] : [2, 3],
  });
  const heading = `Epoch ${epoch} has ${seats.length} validators${next === null ? "" : `, and the next one has ${next.seats.length}`}.`;
  if (own === null) return `${heading}\n\n${table}`;
  // An admitted newcomer becomes a validator only if its node runs.
  const isAwaited = members.some((each) => each.member === own.key && stateOf(each, status, roleOf) === "candidate, admitted");
  const advice = own.mayStop && !isAwaited ? "and may be stopped" : "but must keep running";
  const role = own.seat === null ? `no validator, ${advice}` : `validator ${own.seat}`;
  return `${heading} This node is ${role}.\n\n${table}`;
}

/** `index` is the validator index, or -1. `isNext`: the next set has the member. */
type RoleOf = (listed: Listed, position: { readonly index: number; readonly isNext: boolean }) => string;

function stateOf(listed: Listed, { seats, next }: Status, describeRole: RoleOf): string {
  const { member, offeredTo, leavingMs, convictedMs, absentMs } = listed;
  const index = seats.findIndex((seat) => seat.member === member);
  const isNext = next?.seats.some((seat) => seat.member === member) === true;
  const marks = Object.entries({ leaving: leavingMs, slashed: convictedMs, absent: absentMs }).filter(([, sinceMs]) => sinceMs !== null);
  const offer = offeredTo === undefined ? [] : [`offered to ${offeredTo.slice(0, ID_DIGITS)}`];
  return [describeRole(listed, { index, isNext }), ...marks.map(([mark]) => mark), ...offer].join(", ");
}

/** Only for a validator does the table tell an expulsion from missing votes. */
const roleOf: RoleOf = ({ isAdmitted }, { index, isNext }) => {
  if (index >= 0) return isAdmitted === false ? `validator ${index}, expelled` : `validator ${index}`;
  if (isNext) return "joining";
  return isAdmitted === true ? "candidate, admitted" : "candidate";
};

/** A candidate comes with a vote (OG3). Without one it was removed, or its admission has lapsed, which the table does not tell apart. */
const consortiumRoleOf: RoleOf = (listed, position) => {
  const { isAdmitted, admitting } = listed;
  if (position.index >= 0 && isAdmitted === false) return `validator ${position.index}, removed`;
  if (position.index >= 0 || position.isNext || admitting.length > 0) return roleOf(listed, position);
  return isAdmitted === true ? "member" : "not a member";
};
