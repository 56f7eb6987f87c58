/** Parts of a response to `GET /v1/members`, for servers that stand in for a node. */

export const ID = "aa".repeat(32);
export const EPOCH = { epoch: 0, validatorSetHash: ID, startHeight: 0, startTimeMs: 0, seats: [], next: null, convictions: [], own: null };
export const FOUNDER = {
  member: ID,
  owner: ID,
  address: "",
  key: ID,
  store: "0".repeat(32),
  isSeated: true,
  isAdmitted: true,
  admitting: [],
  expelling: [],
  requestedMs: 0,
  leavingMs: null,
  bond: "0",
  unbonding: "0",
  payableMs: null,
  convictedMs: null,
  lostTurns: 0,
  absentMs: null,
};
