/** The RPC routes of chains whose validator set can change. Times are in ms since 1970, and amounts are in the fee asset. */

import { BOUNDARIES_MAX, boundaryCodec } from "../blocks/boundary.ts";
import { VALIDATORS_MAX } from "../limits.ts";
import { defineRoute, parameter } from "../rpc/route.ts";
import { count, height, LIST_MAX, wholeMs } from "../rpc/values.ts";
import { t } from "../schema/index.ts";

const FIXED_SET = { notFound: "the chain's validator set cannot change" };

const member = t.hash.describe("a member, named by the account that registered it");
const key = t.hash.describe("Ed25519 public key");
const store = t.matching(/^[0-9a-f]{32}$/).describe("the id of the store that may sign; zeros: any");
const seats = t.list(t.object({ member, key, store, weight: count }), VALIDATORS_MAX);
const time = t.nullable(wholeMs);

const listedMember = t.object({
  member,
  owner: t.account.describe("the account that acts for it"),
  offeredTo: t.optional(t.account).describe("the account that becomes the owner when it accepts"),
  address: t.string,
  key,
  store,
  isSeated: t.bool.describe("whether it is in the validator set"),
  isAdmitted: t.optional(t.bool).describe("false for a candidate that lacks the votes, and for an expelled member"),
  requestedMs: wholeMs,
  leavingMs: time,
  admitting: t.list(member, LIST_MAX),
  expelling: t.list(member, LIST_MAX),
  bond: t.u128,
  unbonding: t.u128.describe("on its way back to the owner"),
  payableMs: time.describe("when that is paid; null while it backs an active validator"),
  convictedMs: time.describe("when it was slashed; null once it is active again"),
  lostTurns: count.describe("consecutive views that it lost as leader, counted up to 8"),
  absentMs: time.describe("when it was found absent"),
});

const own = t.object({
  key,
  store,
  seat: t.nullable(count).describe("its validator index"),
  mayStop: t.bool.describe(
    "true if it is in neither the current nor the next set, the current set has made a block final, and it keeps no pieces of blobs",
  ),
});

export const membersRoute = defineRoute({
  method: "GET",
  path: "/v1/members",
  summary: "The validator set, the next one, and the candidates",
  response: t
    .object({
      epoch: count,
      validatorSetHash: t.hash.describe("a checkpoint for light clients"),
      startHeight: height.describe("the last height of the previous epoch"),
      startTimeMs: wholeMs,
      seats,
      next: t.nullable(t.object({ seats, readyHeight: t.nullable(height).describe("from which on the next set may take over") })),
      members: t.list(listedMember, LIST_MAX),
      convictions: t
        .list(t.object({ member, key, epoch: count, view: count, height, fine: t.u128 }), LIST_MAX)
        .describe("slash records: the epoch and view of the two signatures, and the height of the evidence"),
      own: t.nullable(own).describe("this node; null: it never signs"),
    })
    .named("Members"),
  errors: FIXED_SET,
});

export const boundariesRoute = defineRoute({
  method: "GET",
  path: "/v1/boundaries",
  summary: "The proofs of how epochs ended, by which light clients follow the validator set",
  parameters: { from: parameter(count.describe("the first epoch"), { default: 0, error: "from must be an epoch" }) },
  advice: "for example ?from=0",
  response: t
    .object({
      epoch: count.describe("the current one"),
      boundaries: t.list(t.hex(boundaryCodec.bytesMax), BOUNDARIES_MAX).describe("in the BoundaryProof encoding"),
    })
    .named("Boundaries"),
  errors: FIXED_SET,
});
