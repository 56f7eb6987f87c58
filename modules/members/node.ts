/** The members in a node. `GET /v1/members` lists the validator set, the next one and the candidates (E13). `GET /v1/boundaries` has the proofs by which
 *  light clients follow the set (E25). */

import { memberBindingOf } from "../../engine/replica/epochs/choose_set.ts";
import { isOwnValidator } from "../../engine/replica/epochs/epochs.ts";
import type { EpochsCore } from "../../node/machine/epochs.ts";
import type { NodeModule } from "../../node/modules/interface.ts";
import type { ModuleService, ServiceContext } from "../../node/modules/service.ts";
import type { NodeCore } from "../../node/rpc/core.ts";
import { absent, failureResponse } from "../../node/rpc/http/errors.ts";
import { serve } from "../../node/rpc/http/serve.ts";
import { servePolled } from "../../node/rpc/http/serve_polled.ts";
import { BOUNDARIES_MAX, boundaryCodec } from "../../types/blocks/boundary.ts";
import { Epoch, Height } from "../../types/ids.ts";
import type { Member } from "../../types/members/members.ts";
import { boundariesRoute, membersRoute } from "../../types/members/routes.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import type { Validator } from "../../types/votes/validator_set.ts";
import { type MembersSwitch, markOfSwitch } from "../compat/members_switch.ts";

type Progress = Pick<NodeCore["replica"], "executedHeight" | "isCatchingUp">;

const ONE_SET = absent("members", "the validator set of this chain is fixed", "GET /v1/genesis tells its validators");

const RULES_1_WARNING =
  'this chain follows epoch rules 1, under which silent candidates can block validator set changes; an upgrade plan that names "members" with unchanged parameters starts epoch rules 2';

export const node: NodeModule = {
  start: logConfiguration,
  routes: ({ core }) => [
    servePolled(core, membersRoute, () =>
      core.epochs === undefined ? failureResponse(ONE_SET) : membersOf(core.epochs, core.replica, core.isNeededByModule),
    ),
    serve(boundariesRoute, ({ from }) => (core.epochs === undefined ? failureResponse(ONE_SET) : boundariesOf(core.epochs, from))),
  ],
};

/** E38, E41: logs what operators must compare between their nodes. The routes need no service, since the engine keeps the epochs. */
function logConfiguration({ genesis, ledger, log, ...context }: ServiceContext): ModuleService | undefined {
  const configured = context.configured as MembersSwitch | undefined;
  if (configured !== undefined) {
    const mark = markOfSwitch(genesis, configured).toString(16);
    log.info({ fromHeight: configured.fromHeight, mark }, "this chain gets members; all nodes must say the same");
  }
  const parameters = configured?.parameters ?? genesis.members;
  if (parameters === undefined) return undefined;
  const fromHeight = parameters.epochRules2FromHeight;
  if (fromHeight !== undefined)
    return void log.info({ fromHeight }, "this chain follows epoch rules 2; all nodes must name the same height");
  // UP10: only the state knows whether a plan has started epoch rules 2, and it is not loaded yet.
  let isChecked = false;
  return {
    onFinal() {
      if (!isChecked && ledger.query("candidates").activation?.parameters.epochRules2FromHeight === undefined) log.warn(RULES_1_WARNING);
      isChecked = true;
    },
  };
}

function boundariesOf(epochs: EpochsCore, from: number): ResponseOf<typeof boundariesRoute> {
  const boundaries: Uint8Array[] = [];
  for (let epoch = Epoch.of(from); boundaries.length < BOUNDARIES_MAX; epoch = Epoch.next(epoch)) {
    const proof = epochs.boundary(epoch);
    if (proof === undefined) break;
    boundaries.push(boundaryCodec.encode(proof));
  }
  return { epoch: epochs.machine.state.set.epoch, boundaries };
}

export function membersOf(
  { machine: { state, next, validators }, members, convictions, own }: EpochsCore,
  replica: Progress,
  isNeededByModule?: () => boolean,
): ResponseOf<typeof membersRoute> {
  const seats = state.set.validators.map(validatorJson);
  const seat = state.set.validators.findIndex((validator) => isOwnValidator(own, validator));
  const isNeeded = seat >= 0 || next?.set.validators.some((validator) => isOwnValidator(own, validator)) === true;
  // E9: until a block of this epoch is final, it may be the only one that can prove how the last one ended.
  const mayStop = !isNeeded && isNeededByModule?.() !== true && replica.executedHeight > state.startHeight && !replica.isCatchingUp;
  return {
    epoch: state.set.epoch,
    validatorSetHash: validators.hash,
    startHeight: state.startHeight,
    startTimeMs: state.startMs,
    seats,
    next: next === undefined ? null : { seats: next.set.validators.map(validatorJson), readyHeight: state.selection?.readyHeight ?? null },
    members: members.map(memberJson),
    convictions: convictions.map(({ member, ed25519PublicKey: key, epoch, view, height, fine }) => ({
      member,
      key,
      epoch,
      view,
      height: Height.of(height),
      fine,
    })),
    own: own === undefined ? null : { key: own.ed25519PublicKey, store: own.store, seat: seat < 0 ? null : seat, mayStop },
  };
}

function validatorJson(validator: Validator) {
  const { member, store } = memberBindingOf(validator);
  return { member, key: validator.ed25519PublicKey, store, weight: validator.weight };
}

function memberJson(member: Member) {
  const when = (timeMs: number): number | null => (timeMs === 0 ? null : timeMs);
  const { id, owner, address, keys, store, isSeated, requestedMs, bond, unbonding, lostTurns } = member;
  return {
    member: id,
    owner,
    ...(member.offeredTo !== undefined && { offeredTo: member.offeredTo }),
    address,
    key: keys.ed25519PublicKey,
    store,
    isSeated,
    isAdmitted: member.isAdmitted,
    requestedMs,
    leavingMs: when(member.leavingMs),
    admitting: member.admitting.map((vote) => vote.member),
    expelling: member.expelling.map((vote) => vote.member),
    bond,
    unbonding,
    payableMs: when(member.payableMs),
    convictedMs: when(member.convictedMs),
    lostTurns,
    absentMs: when(member.absentMs),
  };
}
