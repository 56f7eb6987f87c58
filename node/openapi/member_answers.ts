/** Answers about who has a seat, where the validator set can change. */

import * as z from "zod";
import { amount, count, flag, hash, height, hex, ms, sentence } from "./values.ts";

const member = () => hash("a member, named by the account that registered it");
const store = () => hex("the store that may sign, 16 bytes; zeros: any");
const key = () => hash("Ed25519 public key");
const seats = z.array(z.object({ member: member(), key: key(), store: store(), weight: count("of its votes") }));

export const membersAnswer = z
  .object({
    ...{ epoch: count("of the validator set"), validatorSetHash: hash("over the seats; a checkpoint for clients") },
    ...{ startHeight: height("with which the epoch before ended"), startTimeMs: ms("since 1970") },
    seats,
    next: z
      .object({ seats, readyHeight: height("from which on it may take over").nullable() })
      .nullable()
      .meta({ description: "the set that comes next" }),
    members: z.array(
      z.object({
        ...{
          member: member(),
          owner: hash("the account that speaks for it"),
          address: sentence("where it can be reached"),
          key: key(),
          store: store(),
        },
        ...{ isSeated: flag("has it a seat?"), requestedMs: ms("since 1970"), leavingMs: ms("since 1970").nullable() },
        ...{ admitting: z.array(member()), expelling: z.array(member()) },
        ...{ bond: amount("of the fee asset"), unbonding: amount("on its way back to the owner") },
        payableMs: ms("since 1970, when that is paid; null while a seat rests on it").nullable(),
        convictedMs: ms("since 1970; null once it sits again").nullable(),
        ...{ lostTurns: count("as a leader, in a row, counted up to 8"), absentMs: ms("since 1970, when it was found absent").nullable() },
      }),
    ),
    convictions: z.array(
      z.object({
        ...{ member: member(), key: key(), epoch: count("of the two signatures"), view: count("of the two signatures") },
        ...{ height: height("of the block with the evidence"), fine: amount("of the fee asset") },
      }),
    ),
    own: z
      .object({
        key: key(),
        store: store(),
        seat: count("its place among the seats").nullable(),
        mayStop: flag("has it no seat now or next, and has the present set made a block final?"),
      })
      .nullable()
      .meta({ description: "this node; null: it never signs" }),
  })
  .meta({ id: "Members" });

export const boundariesAnswer = z
  .object({ epoch: count("the present one"), boundaries: z.array(hex("BoundaryProof encoding")) })
  .meta({ id: "Boundaries" });
