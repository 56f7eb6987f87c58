/** Every state that one view's signing rules can reach: the record, with all that was signed on the way. Two hashes and two heights are
 *  enough, since the rules only compare them for equality, and each premise is about two signatures. */

import { createRecords } from "../../consensus/records.ts";
import * as rules from "../../consensus/safety_rules.ts";
import { isWellFormed, recordWithProposal, recordWithVote } from "../../engine/signer/rules.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { emptySafetyRecord } from "../../types/votes/safety_record.ts";
import { rejectionPayload, skipPayload } from "../../types/votes/skip.ts";
import { timeoutPayload, VOTE_KINDS } from "../../types/votes/vote.ts";

export const AT = { epoch: 0, view: 5 };
const BLOCKS = ["aa", "bb"].map((byte) => ({ ...AT, height: 1, blockHash: byte.repeat(32) }));
const SUBJECTS = [...BLOCKS, { ...BLOCKS[0], height: 2 }, { ...AT, height: 0, blockHash: ZERO_HASH }];

export const REQUESTS = [
  ...BLOCKS.map((block) => ({ ...block, kind: "proposal" })),
  ...VOTE_KINDS.flatMap((kind) => SUBJECTS.map((subject) => ({ ...subject, kind }))),
  rejectionPayload(AT, 0),
  skipPayload(AT),
];

const nameOf = ({ kind, height, blockHash }) => `${kind} ${height} ${blockHash.slice(-2)}`;

/** `stepsOf(record)` lists what may be signed, each with the record after it. */
export function reachableStates(stepsOf) {
  const states = new Map([["", { record: emptySafetyRecord(AT.epoch, AT.view), signed: [] }]]);
  for (const state of states.values()) {
    for (const { payload, record } of stepsOf(state.record)) {
      const signed = [...state.signed.filter((each) => nameOf(each) !== nameOf(payload)), payload];
      const key = JSON.stringify([signed.map(nameOf).sort(), record]);
      if (!states.has(key)) states.set(key, { record, signed });
    }
  }
  return [...states.values()];
}

export function signerSteps(before) {
  return REQUESTS.flatMap((payload) => {
    const record =
      payload.kind === "proposal"
        ? recordWithProposal(before, payload.blockHash)
        : isWellFormed(payload) && recordWithVote(before, payload);
    return record ? [{ payload, record }] : [];
  });
}

/** What consensus/signing.ts records for each decision, in any current view and after a restart from the record. */
export const validatorSteps =
  ({ hasOwnNoFcProof = false, finalView = 0, changed = {} }) =>
  (record) => {
    const { validatePropose, validateVote, validateCommit, validateTimeout, validateKeep, payloadOnGivingUp } = { ...rules, ...changed };
    const step = ({ ok }, payload, gain) =>
      ok ? [{ payload, record: createRecords({ epoch: AT.epoch, finalView, recovered: [record] }).add(AT.view, gain) }] : [];
    return [AT.view - 1, AT.view, AT.view + 1].flatMap((currentView) => {
      const state = { record, currentView, finalView };
      return BLOCKS.flatMap((block) => {
        const { blockHash, height } = block;
        const voted = { votedHash: blockHash, votedHeight: height };
        return [
          ...step(validatePropose(state), { ...block, kind: "proposal" }, { proposedHash: blockHash }),
          ...step(validateVote(state), { ...block, kind: "vote" }, voted),
          ...step(validateVote(state), { ...block, kind: "fastVote" }, { ...voted, isVoteFast: true }),
          ...step(validateCommit(state, blockHash), { ...block, kind: "commit" }, { committedHash: blockHash, committedHeight: height }),
          ...step(validateTimeout(state), payloadOnGivingUp({ ...record, hasTimedOut: true }), { hasTimedOut: true }),
          ...step(validateKeep(state, { blockHash, hasOwnNoFcProof }), { ...block, kind: "keep" }, {}),
        ];
      });
    });
  };

export const TIMEOUT = timeoutPayload(AT.epoch, AT.view);
