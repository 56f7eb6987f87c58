/** A chain of four validators with fast keys, its proofs, and a signer for validator 0. */

import { hashHeader, sha256, validatorSetContext } from "../../../crypto/hashes.ts";
import type { SignerEffect, SignerOptions, SignerState } from "../../../engine/signer/interface.ts";
import { createSignerMachine } from "../../../engine/signer/signer.ts";
import { applyChange, newSignerState } from "../../../engine/signer/state.ts";
import { asciiBytes, toHex } from "../../../types/bytes.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import type { ChainProof, FromSigner, NodeReport, SignRequest, ToSigner } from "../../../types/signer/messages.ts";
import { domainOf, voteSigningBytes } from "../../../types/votes/signing.ts";
import { Signers, type ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { Certificate, VoteKind, VotePayload } from "../../../types/votes/vote.ts";
import { CHAIN_ID } from "../../support/chain.ts";
import { headerOver } from "../../support/consensus_fixture.ts";
import { createFastBls, createFastEd25519 } from "../../support/fast_bls.ts";

export { CHAIN_ID };
export const bls = createFastBls();
export const ed25519 = createFastEd25519();
export const [STORE, OTHER_STORE] = ["11".repeat(16), "22".repeat(16)];
export const [A, B] = ["aa".repeat(32), "bb".repeat(32)];

const KEYS = [0, 1, 2, 3].map((index) => ({
  bls: bls.deriveSecretKey(sha256(asciiBytes(`bls ${index}`))),
  ed25519: sha256(asciiBytes(`ed25519 ${index}`)),
}));
const VALIDATORS = KEYS.map((keys) => ({
  blsPublicKey: bls.publicKeyOf(keys.bls),
  blsPossession: bls.provePossession(keys.bls),
  sealingPublicKey: new Uint8Array(32),
  ed25519PublicKey: toHex(ed25519.publicKeyOf(keys.ed25519)),
  weight: 1,
}));

export const OWN = VALIDATORS[0];
export const GENESIS = validatorSetContext({ epoch: 0, validators: VALIDATORS });

/** A later set, which names `store` for validator 0. */
export const setOf = (epoch: number, store = ANY_STORE): ValidatorSetContext =>
  validatorSetContext({
    epoch,
    validators: VALIDATORS.map((each, index) => ({
      ...each,
      seat: { member: each.ed25519PublicKey, store: index === 0 ? store : ANY_STORE },
    })),
  });

export const ballotOf = (kind: VoteKind, view: number, change = {}): VotePayload => ({
  ...(kind === "timeout" ? { height: 0, blockHash: ZERO_HASH } : { height: 1, blockHash: A }),
  kind,
  epoch: 0,
  view,
  ...change,
});

export const vote = (kind: VoteKind, view: number, change = {}): SignRequest => ({
  kind: "vote",
  ballot: ballotOf(kind, view, change),
  admittedBy: undefined,
});

export const proposal = (view: number, change = {}): SignRequest => ({
  kind: "proposal",
  header: headerOver(undefined, view, { count: 1, change }),
  admittedBy: undefined,
});

export function certify(ballot: VotePayload, set = GENESIS, signers = [1, 2, 3]): Certificate {
  const message = voteSigningBytes(domainOf(CHAIN_ID, set), ballot);
  return { ballot, signers: Signers.of(signers), signature: bls.aggregate(signers.map((index) => bls.sign(KEYS[index].bls, message))) };
}

export const certified = (kind: VoteKind, view: number, set = GENESIS): ChainProof => ({
  type: "certificate",
  certificate: certify(ballotOf(kind, view, { epoch: set.set.epoch }), set),
});

export function boundaryOf(set: ValidatorSetContext, next: ValidatorSetContext, view: number, signers = [1, 2, 3]): ChainProof {
  const { epoch } = set.set;
  const closing = headerOver(undefined, view, { count: 4, change: { epoch, end: { nextSetHash: next.hash, closingHash: ZERO_HASH } } });
  const certificate = certify(ballotOf("commit", view, { epoch, blockHash: hashHeader(closing) }), set, signers);
  return { type: "boundary", proof: { closing, tail: undefined, nextSet: next.set, certificate } };
}

export const freshState = ({ store = STORE, isStopped = false } = {}): SignerState =>
  newSignerState({ genesis: GENESIS, store, isStopped });

export const optionsOf = (state: SignerState, change: Partial<SignerOptions> = {}): SignerOptions => ({
  chainId: CHAIN_ID,
  genesis: GENESIS,
  own: OWN,
  bls,
  signEd25519: (message) => ed25519.sign(KEYS[0].ed25519, message),
  signBls: (message) => bls.sign(KEYS[0].bls, message),
  nodes: ["first", "second"],
  leaseMs: 1_500,
  wallMs: () => 1_700_000_000_000,
  state,
  blocks: [],
  ...change,
});

export const REPORT: NodeReport = { epoch: 0, finalHeight: 10, hasQuorum: true, canWork: true };

/** A signer whose every change is synced at once. Node n uses connection n unless a call names another. */
export function createHarness(state = freshState(), change: Partial<SignerOptions> = {}) {
  const machine = createSignerMachine(optionsOf(state, change));
  const harness = {
    state,
    nowMs: 0,
    writes: 0,
    effects: [] as SignerEffect[],
    step(input): readonly FromSigner[] {
      const { change, effects } = machine.step(input, harness.nowMs);
      if (change !== undefined) {
        harness.state = applyChange(harness.state, change);
        harness.writes += 1;
      }
      harness.effects.push(...effects);
      return effects.flatMap((effect) => (effect.type === "send" ? [effect.message] : []));
    },
    send: (message: ToSigner, node = 0, connection = node) => harness.step({ type: "message", connection, node, message }),
    report: (node = 0, report = {}, connection = node) =>
      harness.send({ type: "report", id: 0, report: { ...REPORT, ...report } }, node, connection),
    show: (proof: ChainProof, node = 0) => harness.send({ type: "show", proof }, node),
    /** "signed", or the refusal. */
    ask(request: SignRequest, { lease = 1, node = 0, connection = node } = {}): string | undefined {
      const result = harness.send({ type: "sign", id: 0, lease, request }, node, connection)[0]?.result;
      return result?.ok ? "signed" : result?.refusal;
    },
  };
  return harness;
}

/** The first node holds lease 1. */
export function holding(state?: SignerState, change?: Partial<SignerOptions>) {
  const harness = createHarness(state, change);
  harness.report();
  return harness;
}
