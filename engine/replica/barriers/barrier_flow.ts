/** Finds an executed height that includes every final block, without making a block. Each validator names the highest block that it may
 *  have helped to make final, and the barrier ends once a quorum has named heights that we have executed. That quorum shares an honest
 *  validator with the voters of every final block, so a lie can neither shorten nor prolong the wait (CL75). */

import type { ValidatorIndex } from "../../../types/ids.ts";
import type { BarrierRequest, BarrierResponse } from "../../../types/votes/barrier.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import { armTimer, type Context, isBelowCheckpoint } from "../context.ts";
import { requestSignature } from "../lease/requests.ts";
import type { BarrierInput, Barriers, Round } from "./interface.ts";

const LEASE_CHECK = "barrier";

export function acceptBarrierInput(context: Context, input: BarrierInput): void {
  const { barriers, epochContext } = context;
  if (input.type === "barrier") barriers.wantedId = input.id;
  else if (input.from.type !== "validator" || input.epoch !== epochContext.domain.epoch) return;
  else if (input.type === "barrierRequest") barriers.requests.set(input.from.validator, input);
  else noteResponse(barriers, input.from.validator, input);
}

/** Call it at the end of each step. */
export function advanceBarriers(context: Context): void {
  const { barriers, outbox, blocks } = context;
  for (;;) {
    const round = askIfDue(context);
    respondIfAble(context);
    if (round === undefined || !hasPassed(context, round)) break;
    outbox.effects.push({ type: "barrierEnded", id: round.id, height: blocks.execution.final.height });
    barriers.round = undefined;
    // A barrier that began during the round needs the next one, since a response may be older than it.
    if (barriers.wantedId === round.id) barriers.wantedId = undefined;
  }
}

/** Begins or repeats the round, and returns it. Responses count only in their epoch, so the next epoch begins a new round. */
function askIfDue(context: Context): Round | undefined {
  const { barriers, epochContext, application, blocks, outbox, nowMs } = context;
  const { wantedId } = barriers;
  if (wantedId === undefined) return undefined;
  const { self, domain } = epochContext;
  // Only validators have links with each other, and a release before revision 5 closes the link on this message.
  if (self === undefined || !application.query("changesAt", blocks.execution.final.height).barriersWithoutBlocks) {
    outbox.effects.push({ type: "barrierEnded", id: wantedId, height: undefined });
    barriers.wantedId = barriers.round = undefined;
    return undefined;
  }
  if (barriers.round?.epoch !== domain.epoch) barriers.round = { id: wantedId, epoch: domain.epoch, heights: new Map(), sendAtMs: nowMs };
  const { round } = barriers;
  if (nowMs >= round.sendAtMs) {
    // The repetition also replaces a height whose block was abandoned.
    round.sendAtMs = nowMs + context.config.consensus.resendMs;
    const request = { type: "barrierRequest", epoch: round.epoch, id: round.id } as const;
    outbox.effects.push({ type: "sendDirect", to: undefined, message: request });
    barriers.requests.set(self, request);
  }
  armTimer(context, "barrier", Math.ceil(round.sendAtMs - nowMs));
  return round;
}

function respondIfAble(context: Context): void {
  const { barriers, consensus, lease, epochContext } = context;
  const { requests } = barriers;
  if (requests.size === 0 || consensus.finalizingHeight === undefined || lease?.pending.has(LEASE_CHECK) === true) return;
  barriers.requests = new Map();
  if (lease === undefined) return respond(context, requests);
  // A standby may have voted without our knowledge. The signer signs only for the lease's holder, so any signature shows that it has not.
  const key = epochContext.validators.set.validators[epochContext.self ?? -1]?.ed25519PublicKey ?? "";
  requestSignature(context, {
    subject: LEASE_CHECK,
    request: { kind: "report", report: { chainId: epochContext.domain.chainId, key, content: { type: "back", absentMs: 0 } } },
    onAnswer: (signature) => (signature === undefined ? undefined : respond(context, requests)),
  });
}

function respond({ barriers, consensus, epochContext, outbox }: Context, requests: ReadonlyMap<ValidatorIndex, BarrierRequest>): void {
  const height = consensus.finalizingHeight;
  for (const [to, { epoch, id }] of requests) {
    if (height === undefined || epoch !== epochContext.domain.epoch) continue;
    const message = { type: "barrierResponse", epoch, id, height } as const;
    if (to === epochContext.self) noteResponse(barriers, to, message);
    else outbox.effects.push({ type: "sendDirect", to, message });
  }
}

/** Every response is later than the round's start, so the lowest counts. With the latest, a node that lags steadily would never catch up. */
function noteResponse({ round }: Barriers, from: ValidatorIndex, { epoch, id, height }: BarrierResponse): void {
  if (round?.id !== id || round.epoch !== epoch) return;
  if (height < (round.heights.get(from) ?? Number.POSITIVE_INFINITY)) round.heights.set(from, height);
}

/** After its closing block, an epoch's validators know nothing of the newest blocks. Below a checkpoint their keys may be retired (E25). */
function hasPassed(context: Context, { heights }: Round): boolean {
  const { validators } = context.epochContext;
  let weight = 0;
  for (const [index, height] of heights) {
    if (height <= context.blocks.execution.final.height) weight += validators.set.validators[index]?.weight ?? 0;
  }
  return isQuorum(weight, validators.totalWeight) && !context.consensus.hasEnded && !isBelowCheckpoint(context);
}
