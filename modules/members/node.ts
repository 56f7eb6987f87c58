/** `GET /v1/members`: who has seats, who is to get one, and who asks for one (E13). `GET /v1/boundaries`: the proofs by which clients follow the sets (E25). */

import type { Hono } from "hono";
import * as z from "zod";
import { validatorIndexOf } from "../../engine/replica/epochs/choose_set.ts";
import type { EpochMachine } from "../../engine/replica/epochs/epoch_machine.ts";
import { isOwnValidator, type OwnKeys } from "../../engine/replica/epochs/epochs.ts";
import type { NodeCore } from "../../node/rpc/core.ts";
import { failureResponse, notFound } from "../../node/rpc/http/errors.ts";
import { readParameters, wholeNumber } from "../../node/rpc/http/parameters.ts";
import { BOUNDARIES_MAX, type BoundaryProof, boundaryCodec } from "../../types/blocks/boundary.ts";
import { toHex } from "../../types/bytes.ts";
import { Epoch } from "../../types/ids.ts";
import type { SlashRecord } from "../../types/members/member_table.ts";
import type { Member, Standing } from "../../types/members/members.ts";
import type { Validator } from "../../types/votes/validator_set.ts";

export interface MembersCore {
  readonly machine: Pick<EpochMachine, "state" | "next" | "validators">;
  /** After the last executed block. */
  readonly members: readonly Member[];
  readonly convictions: readonly SlashRecord[];
  /** Undefined: this node follows the chain and never signs. */
  readonly own: Omit<OwnKeys, "sign"> | undefined;
  boundary(epoch: Epoch): BoundaryProof | undefined;
}

type Progress = Pick<NodeCore["replica"], "executedHeight" | "isCatchingUp">;

const FROM = "from must be an epoch";
export const boundariesParameters = {
  query: z.object({ from: wholeNumber({ min: 0, max: Number.MAX_SAFE_INTEGER, error: FROM }).default(0) }),
};

const ONE_SET = notFound("this chain has one validator set for good", "GET /v1/genesis tells its validators");

export function addMemberRoutes(app: Hono, core: NodeCore): void {
  app.get("/v1/members", (context) => {
    return core.members === undefined ? failureResponse(ONE_SET) : context.json(membersJson(core.members, core.replica));
  });
  app.get("/v1/boundaries", (context) => {
    const { members } = core;
    if (members === undefined) return failureResponse(ONE_SET);
    const asked = readParameters(context, boundariesParameters, "for example ?from=0");
    if (asked instanceof Response) return asked;
    const proofs: string[] = [];
    for (let epoch = Epoch.of(asked.from); proofs.length < BOUNDARIES_MAX; epoch = Epoch.next(epoch)) {
      const proof = members.boundary(epoch);
      if (proof === undefined) break;
      proofs.push(toHex(boundaryCodec.encode(proof)));
    }
    return context.json({ epoch: members.machine.state.set.epoch, boundaries: proofs });
  });
}

export function membersJson({ machine: { state, next, validators }, members, convictions, own }: MembersCore, replica: Progress) {
  const seats = state.set.validators.map(validatorJson);
  const seat = state.set.validators.findIndex((validator) => isOwnValidator(own, validator));
  const isNeeded = seat >= 0 || next?.set.validators.some((validator) => isOwnValidator(own, validator)) === true;
  // E9: until a block of this epoch is final, it may be the only one that can prove how the last one ended.
  const mayStop = !isNeeded && replica.executedHeight > state.startHeight && !replica.isCatchingUp;
  return {
    epoch: state.set.epoch,
    validatorSetHash: validators.hash,
    startHeight: state.startHeight,
    startTimeMs: state.startMs,
    seats,
    next: next === undefined ? null : { seats: next.set.validators.map(validatorJson), readyHeight: state.cut?.readyHeight ?? null },
    members: members.map(({ id, owner, address, keys, store, requestedMs, leavingMs, isSeated, admitting, expelling, ...standing }) => ({
      ...{ member: id, owner, address, key: keys.ed25519PublicKey, store, isSeated, requestedMs },
      leavingMs: leavingMs === 0 ? null : leavingMs,
      admitting: admitting.map(({ member }) => member),
      expelling: expelling.map(({ member }) => member),
      ...standingJson(standing),
    })),
    convictions: convictions.map(({ member, ed25519PublicKey: key, epoch, view, height, fine }) => ({
      ...{ member, key, epoch, view, height, fine: fine.toString() },
    })),
    own: own === undefined ? null : { key: own.ed25519PublicKey, store: own.store, seat: seat < 0 ? null : seat, mayStop },
  };
}

function validatorJson(validator: Validator) {
  const { member, store } = validatorIndexOf(validator);
  return { member, key: validator.ed25519PublicKey, store, weight: validator.weight };
}

function standingJson({ bond, unbonding, payableMs, convictedMs, lostTurns, absentMs }: Standing) {
  const when = (timeMs: number): number | null => (timeMs === 0 ? null : timeMs);
  return {
    ...{ bond: bond.toString(), unbonding: unbonding.toString(), payableMs: when(payableMs) },
    ...{ convictedMs: when(convictedMs), lostTurns, absentMs: when(absentMs) },
  };
}
