/** E2, E42: readiness proofs, by which a validator of the next set shows that it is running and in sync. They pay no fee, so they have a
 *  pool of their own that keeps only those that would count in the next block, one per validator. */

import { hashTransaction } from "../../../crypto/hashes.ts";
import type { ParsedTransaction, ParseResult, Refusal } from "../../../types/application.ts";
import { fromHex } from "../../../types/bytes.ts";
import { type ChainId, Height } from "../../../types/ids.ts";
import { readinessProofSigningBytes, type SignedReadinessProof, signedReadinessProofCodec } from "../../../types/members/member_request.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../../types/members/members.ts";
import type { ValidatorSet } from "../../../types/votes/validator_set.ts";
import type { Carried } from "../blocks/pending_work.ts";
import { armTimer, type Context, isPassedByClaims } from "../context.ts";
import { requestSignature } from "../lease/requests.ts";
import { newcomersOf } from "./choose_set.ts";
import { type Epochs, isOwnValidator } from "./epochs.ts";
import { hasLinkedQuorum } from "./linked_quorum.ts";
import { advanceReports, reportsFor } from "./report_flow.ts";

const NEVER = Height.of(Number.MAX_SAFE_INTEGER);

/** A node more than this many heights behind its peers' claims is out of sync. */
const LAG_MAX = 8;

const NOT_AWAITED: Refusal = {
  code: "answerNotAwaited",
  canRetry: false,
  advice: "Validators send their readiness proofs automatically; there is no need to send one again.",
};

export function parseReadinessProof(bytes: Uint8Array, chainId: ChainId): ParseResult {
  const decoded = signedReadinessProofCodec.decode(bytes);
  if (!decoded.ok || decoded.value.answer.chainId !== chainId) return { ok: false, refusal: NOT_AWAITED };
  const { answer, signature } = decoded.value;
  return {
    ok: true,
    transaction: {
      hash: hashTransaction(bytes),
      bytes: bytes.slice(),
      sender: "",
      nonce: 0,
      // Its validity depends on the state of the epoch machine, not on height.
      expiryHeight: NEVER,
      operationCount: 1,
      readinessProof: decoded.value,
    },
    signature: { publicKey: fromHex(answer.key), message: readinessProofSigningBytes(answer), signature },
  };
}

/** Undefined: it is kept until it is ordered. */
export function admitReadinessProof({ epochs }: Context, transaction: ParsedTransaction): Refusal | undefined {
  const { readinessProof } = transaction;
  if (epochs === undefined || readinessProof === undefined || !epochs.machine.isAwaited(readinessProof)) return NOT_AWAITED;
  const isHeld = [...epochs.answers.values()].some((other) => other.readinessProof?.answer.key === readinessProof.answer.key);
  if (!isHeld) epochs.answers.set(transaction.hash, transaction);
  return undefined;
}

/** The readiness proofs and reports for a block that we propose. */
export function responsesFor(context: Context, carried: Carried): readonly ParsedTransaction[] {
  const { epochs } = context;
  const awaited = [...(epochs?.answers.values() ?? [])].filter(({ hash, readinessProof }) => {
    return !carried.has(hash) && readinessProof !== undefined && epochs?.machine.isAwaited(readinessProof) === true;
  });
  return [...awaited, ...reportsFor(context, carried)].slice(0, MEMBER_BLOCK_TRANSACTIONS_MAX);
}

/** After each executed block. */
export function advanceReadinessProofs(context: Context): void {
  const { epochs } = context;
  if (epochs === undefined) return;
  const { machine, own, answers } = epochs;
  for (const [hash, { readinessProof }] of answers)
    if (readinessProof !== undefined && !machine.isAwaited(readinessProof)) answers.delete(hash);
  advanceReports(context, { isInStep: !isOutOfStep(context) });
  const cutMs = machine.state.selection?.timeMs;
  if (own === undefined || cutMs === undefined || machine.next === undefined || isOutOfStep(context)) return;
  const { set, hash: nextSetHash } = machine.next;
  if (!set.validators.some((validator) => isOwnValidator(own, validator))) return;
  const isStaying = staysIn(context, set);
  // E42: a store that has stopped signing (R17) signs again only in an epoch that newly names it (E24).
  if (isStaying && context.consensus.status.hasStoppedSigning) return;
  // E43 has to learn who is up even if the next set has no quorum, so a validator that stays is held against the present one.
  const validators = isStaying ? machine.validators.set.validators : withoutUnlinkedNewcomers(set, epochs);
  if (!hasLinkedQuorum(validators, { ownKey: own.ed25519PublicKey, linked: epochs.linked })) return;
  const answer = { chainId: context.application.chainId, epoch: set.epoch, nextSetHash, cutMs, key: own.ed25519PublicKey };
  const isAnswered = [...answers.values()].some(({ readinessProof }) => readinessProof?.answer.key === own.ed25519PublicKey);
  if (isAnswered || !machine.isAwaited({ answer, signature: NOTHING })) return;
  if (own.sign !== undefined) return submit(context, { answer, signature: own.sign(readinessProofSigningBytes(answer)) });
  requestSignature(context, {
    subject: "readiness",
    request: { kind: "readiness", proof: answer },
    onAnswer: (signature) => signature && submit(context, { answer, signature }),
  });
}

function submit(context: Context, proof: SignedReadinessProof): void {
  const { outbox, republisher, nowMs, config } = context;
  const bytes = signedReadinessProofCodec.encode(proof);
  const parsed = context.parse(bytes);
  if (!parsed.ok || admitReadinessProof(context, parsed.transaction) !== undefined) return;
  outbox.effects.push({ type: "gossipTransactions", transactions: [bytes] });
  republisher.note(parsed.transaction.hash, nowMs);
  armTimer(context, "republish", config.republishMs);
}

const NOTHING = new Uint8Array(0);

/** E2: silent candidates must not count against a newcomer. The set takes over only if they all prove readiness, each with a quorum of its own. */
function withoutUnlinkedNewcomers({ validators }: ValidatorSet, { machine, own, linked }: Epochs): ValidatorSet["validators"] {
  const newcomers = newcomersOf(validators, machine.validators.set.validators);
  return validators.filter(
    ({ ed25519PublicKey: key }, index) => !newcomers.includes(index) || key === own?.ed25519PublicKey || linked.has(key),
  );
}

/** Is this node a validator now, and one of the next set with the same keys and store? */
function staysIn({ epochContext: { self, validators } }: Context, next: ValidatorSet): boolean {
  const present = self === undefined ? undefined : validators.set.validators[self];
  return present !== undefined && newcomersOf([present], next.validators).length === 0;
}

function isOutOfStep(context: Context): boolean {
  const { execution, finalQueue } = context.blocks;
  return finalQueue.length > LAG_MAX || isPassedByClaims(context, Height.plus(execution.final.height, LAG_MAX));
}
