/** The network splits into groups. A validator in no group is isolated, and groups may overlap: [[0,1,2],[2,3,4]] is a bridge. */

import { compactIndices, namesOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { groups } from "./fields.ts";
import { UNTIL_HEAL } from "./texts.ts";

const allOf = (count: number): readonly number[] => [...Array(count).keys()];

export const partition = declareFault({
  name: "partition",
  about: "Only validators that share a group reach each other.",
  fields: { groups },
  command: {
    example: "0,1/2,3",
    details: `Blocks become final only in a group with a quorum, which is more than two thirds of the validators. A new partition replaces the last one. ${UNTIL_HEAL}`,
  },
  layer: "messages",
  duration: "lasting",
  unit: "messages dropped",
  canEndQuorum: true,
  isHarmless: (action, validators) => action.groups.some((group) => allOf(validators).every((each) => group.includes(each))),
  describe: (action) => `the network is split into ${action.groups.map((group) => `{${namesOf(group)}}`).join(" and ")}`,
  label: (action) => `partition ${action.groups.map(compactIndices).join(" | ")}`,
  // Every validator that loses a peer.
  shades: (action, count) =>
    allOf(count).filter((validator) => {
      const reached = new Set(action.groups.filter((group) => group.includes(validator)).flat());
      return allOf(count).some((other) => other !== validator && !reached.has(other));
    }),
  compact: (action) => `partition(${action.groups.map((group) => group.join(",")).join("|")})`,
});
