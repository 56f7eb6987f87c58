/** SC7 Draws a seed's validator set changes, and faults triggered by epoch boundaries. A boundary lasts only a few views, so other faults
 *  would seldom hit it. */

import type { Stream } from "../trace/streams.ts";
import { DEFAULT_MEMBERS } from "./defaults.ts";
import type { Fault, FaultAction, MemberChange, MembersPlan, MessageKind, Protocol } from "./manifest.ts";

const WISHES = ["replace", "replace", "add", "leave", "expel", "newKeys", "newStore"] as const;
/** Changes are requested by this time, which is within the shortest fault phase. */
const ASKED_MS_MAX = 3_000;
/** The message kinds that end an epoch or announce its end. */
const BOUNDARY_KINDS: readonly MessageKind[] = [
  "proposal",
  "vote",
  "commit",
  "certificate",
  "boundary",
  "status",
  "response",
  "signatures",
];

/** `validators` includes those that are not active at genesis. */
export function sampleMembers(stream: Stream): { readonly members: MembersPlan; readonly validators: number } {
  const seats = stream.pick([4, 4, 4, 4, 5, 5, 6, 7, 7, 8]);
  const holders = stream.shuffled(Array.from({ length: seats }, (_, index) => index));
  let validators = seats;
  const changes = holders.slice(0, stream.between(1, 3)).flatMap((validator): MemberChange[] => {
    const atMs = stream.below(ASKED_MS_MAX);
    const wish = stream.pick(WISHES);
    if (wish === "newStore") return [{ type: "rotate", atMs, validator, to: validator }];
    if (wish === "newKeys") return [{ type: "rotate", atMs, validator, to: validators++ }];
    if (wish === "add") return [{ type: "join", atMs, validator: validators++ }];
    const going = { type: wish === "expel" ? "expel" : "leave", atMs, validator } as const;
    if (wish !== "replace" && seats > 4) return [going];
    return [going, { type: "join", atMs: stream.below(ASKED_MS_MAX), validator: validators++ }];
  });
  const answerMs = stream.between(1_500, 4_000);
  const parameters = { ...DEFAULT_MEMBERS, epochMsMin: stream.pick([1, 300, 1_000, 2_000]), answerMs, absentMs: 2 * answerMs };
  const beginning = stream.chance(0.1) ? { fromHeight: stream.between(2, 20) } : {};
  return { members: { seats, ...beginning, parameters, changes }, validators };
}

/** A height that no run reaches. */
const NEVER_HEIGHT = 1_000_000;

/** E41, E43: some chains switch to epoch rules 2 while they run, and some never do. Under those rules some have silent candidates. */
export function sampleEpochRules(stream: Stream, members: MembersPlan): MembersPlan {
  const epochRules2FromHeight = stream.pick([1, 1, 1, 1, 1, 1, stream.between(2, 20), stream.between(20, 60), NEVER_HEIGHT]);
  const plan = { ...members, parameters: { ...members.parameters, epochRules2FromHeight } };
  const idle = [...new Array(members.seats).keys()].filter((index) => !members.changes.some(({ validator }) => validator === index));
  if (epochRules2FromHeight > 20 || !stream.chance(0.3)) return plan;
  return { ...plan, silent: stream.shuffled(idle).slice(0, stream.between(1, 3)) };
}

/** On some chains a validator that is far behind uses state sync (E30), on half of those with a checkpoint above or below the snapshot
 *  (E25). */
export function sampleStateSync(stream: Stream): Pick<Protocol, "commonHeightsApart" | "joiningLead" | "checkpointDepth"> {
  if (!stream.chance(0.2)) return {};
  const commonHeightsApart = stream.pick([4, 8, 16]);
  const checkpoints = stream.chance(0.5) ? { checkpointDepth: stream.below(2 * commonHeightsApart) } : {};
  return { commonHeightsApart, joiningLead: 2 * commonHeightsApart, ...checkpoints };
}

export function sampleBoundaryFaults(stream: Stream, validators: number): readonly Fault[] {
  const all = Array.from({ length: validators }, (_, index) => index);
  const some = (): number[] =>
    stream
      .shuffled(all)
      .slice(0, stream.between(2, validators))
      .sort((left, right) => left - right);
  const crashOf = (validator: number): FaultAction => ({ type: "crash", validator, unsynced: stream.pick(["kept", "lost", "torn"]) });
  return Array.from({ length: stream.below(5) }, (): Fault => {
    const [validator, forMs, nth] = [stream.below(validators), stream.between(20, 2_000), stream.pick([1, 1, 1, 2])];
    const when = { on: "closing", nth } as const;
    switch (stream.below(6)) {
      case 0: {
        const edge = stream.pick(["before", "after"] as const);
        return { when: { on: "save", validator, content: "boundary", edge, nth }, action: crashOf(validator), forMs };
      }
      case 1:
        return { when, action: stream.chance(0.5) ? crashOf(validator) : { type: "pause", validator }, forMs };
      case 2:
        return { when, action: { type: stream.pick(["cut", "stall"] as const), from: some(), to: some() }, forMs };
      default: {
        const kinds = BOUNDARY_KINDS.filter((kind) => stream.chance(kind === "commit" ? 0.8 : 0.4));
        const harm = { loss: stream.pick([1, 1, 0.6]), duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0] } as const;
        return { when, action: { type: "link", from: all, to: some(), kinds, ...harm }, forMs };
      }
    }
  });
}
