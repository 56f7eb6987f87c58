/** On-chain distributed key generation (DKG), and resharing of a key to other holders. The state machine reads only final blocks, in
 *  order, so every validator and observer reaches the same state. It never learns the secret x, and ignores who relayed or checked a
 *  message.
 *  KG1 Validity depends on the chain alone: a known validator; this session, round and phase; the author's first deal or answer in chain
 *  order; a valid signature (checked here too, since a leader may order unchecked messages); a valid deal or complaint. Phases advance at
 *  the end of a block, by its timestamp.
 *  KG2 Dealing ends when every dealer that is not barred has dealt, or when enough have and the window since the first deal has passed.
 *  KG3 Answering ends when every validator has answered, or when n − f have and the window has passed. With fewer holders the key could
 *  decrypt nothing.
 *  KG4 A signed invalid deal or a proven complaint bars the dealer for the session. A groundless complaint ends the processing of its
 *  message and bars nobody.
 *  KG5 The key is built from as many deals as needed: the first in chain order whose dealers are not barred. It is live from the next
 *  height. With too few deals a new round begins. Each lost round bars a dealer, so there are at most as many rounds as dealers.
 *  KG6 In a resharing a deal counts only if it shares the holder's own share (A_0 = Y_i). The public key Y stays.
 *  From rules 2 on, a key becomes live only if every honest validator has its share (the key is `whole`):
 *  KG7 Validators that did not answer may have been cheated, so dealers publish what they dealt to them: at most f shares. A deal that is
 *  not revealed in time is left out, and a wrong reveal bars the dealer. Validators that were offline find their shares in the chain.
 *  KG8 A key generated under rules 1 may not be whole. The first block under rules 2 suspends it, and its deals are answered and revealed
 *  again. Then it comes back unchanged, or a new key replaces it.
 *  KG10 A block is computed in pieces on a copy of the machine, and takes effect at once. */

import { keyIdOf } from "../../../crypto/sealing/key_id.ts";
import { assert } from "../../../types/assert.ts";
import { compareBytes, toHex } from "../../../types/bytes.ts";
import { Height, TimestampMs, type ValidatorIndex } from "../../../types/ids.ts";
import { type Pieces, runAll } from "../../../types/pieces.ts";
import { hasLateComplaints, needsWholeKey } from "../../../types/protocol_rules.ts";
import {
  complaintsOf,
  type KeyComplaint,
  type KeygenBody,
  keygenSigningBytes,
  type RevealedShare,
  type SignedKeygenMessage,
} from "../../../types/sealing/keygen.ts";
import type { KeyDeal } from "../../../types/sealing/sealing.ts";
import {
  type DueMessage,
  KEYGEN_BLOCK_MESSAGES_MAX,
  type Keygen,
  type KeygenBlock,
  type KeygenOptions,
  type KeygenResult,
  type KeygenStatus,
  type LiveSealingKey,
  type StateSource,
} from "./interface.ts";
import { createOwnPart, type OwnPart } from "./own.ts";
import { createKeygenSession, indicesOf, type KeygenSession } from "./session.ts";
import {
  decodeState,
  decodeTrustedState,
  encodeState,
  INITIAL_STATE,
  type KeygenState,
  uncaughtDeals,
  unrevealedDeals,
  withIndex,
} from "./state.ts";

export function createKeygen(options: KeygenOptions): Keygen {
  const session = createKeygenSession(options);
  return new ChainKeygen(session, options.self === undefined ? undefined : createOwnPart(session, options.self));
}

/** What a block does to the machine. */
interface Outcome {
  readonly height: Height;
  readonly results: readonly KeygenResult[];
  readonly state: KeygenState;
  readonly live: LiveSealingKey | undefined;
}

class ChainKeygen implements Keygen {
  readonly #session: KeygenSession;
  readonly #own: OwnPart | undefined;
  #state: KeygenState = INITIAL_STATE;
  #live: LiveSealingKey | undefined;
  #height: Height | undefined;
  /** Our share of the live key, computed on first use. */
  #ownShare: { readonly share: Uint8Array | undefined } | undefined;
  #encoded: { readonly state: KeygenState; readonly bytes: Uint8Array } | undefined;
  #prepared: Outcome | undefined;

  constructor(session: KeygenSession, own: OwnPart | undefined) {
    this.#session = session;
    this.#own = own;
  }

  get live(): LiveSealingKey | undefined {
    return this.#live;
  }

  get secretShare(): Uint8Array | undefined {
    if (this.#live === undefined || this.#own === undefined) return undefined;
    this.#ownShare ??= { share: this.#own.secretShareOf(this.#state) };
    return this.#ownShare.share;
  }

  get status(): KeygenStatus {
    const { options, dealerKeys, validatorKeys, dealsNeeded } = this.#session;
    const { phase, round, deals, barred, answered, silent, isWhole } = this.#state;
    const isInDeal = (index: ValidatorIndex): boolean => barred.includes(index) || deals.some(({ dealer }) => dealer === index);
    const missing = {
      dealing: () => indicesOf(dealerKeys.length, (index) => !isInDeal(index)),
      answering: () => indicesOf(validatorKeys.length, (index) => !answered.includes(index)),
      revealing: () => unrevealedDeals(this.#state).map(({ dealer }) => dealer),
      live: () => [],
    }[phase]();
    return {
      phase,
      round,
      deals: uncaughtDeals(this.#state).length,
      dealsNeeded,
      answers: answered.length,
      answersNeeded: options.threshold,
      missing,
      barred,
      revealed: silent,
      isWhole,
      ownShare: this.#ownShareStatus(),
    };
  }

  #ownShareStatus(): KeygenStatus["ownShare"] {
    if (this.#live === undefined || this.#session.options.self?.index === undefined) return "none";
    return this.secretShare === undefined ? "lost" : "held";
  }

  due(): DueMessage | undefined {
    return this.#own?.due(this.#state);
  }

  encode(): Uint8Array {
    if (this.#encoded?.state !== this.#state) this.#encoded = { state: this.#state, bytes: encodeState(this.#session, this.#state) };
    return this.#encoded.bytes.slice();
  }

  restore(bytes: Uint8Array): boolean {
    return runAll(this.restoreInPieces(bytes, "untrusted"));
  }

  *restoreInPieces(bytes: Uint8Array, source: StateSource): Pieces<boolean> {
    const state = (source === "trusted" ? decodeTrustedState : decodeState)(this.#session, bytes);
    if (state === undefined) return false;
    const live = state.phase === "live" ? yield* liveKeyOf(this.#session, state) : undefined;
    if (this.#own !== undefined) yield* this.#own.prepare(state);
    this.#prepared = undefined;
    this.#state = state;
    this.#height = undefined;
    this.#ownShare = undefined;
    this.#live = live;
    return true;
  }

  *prepare(block: KeygenBlock): Pieces<void> {
    const outcome = yield* this.#outcomeOf(block);
    if (this.#own !== undefined && outcome.state !== this.#state) yield* this.#own.prepare(outcome.state);
    this.#prepared = outcome;
  }

  apply(block: KeygenBlock): readonly KeygenResult[] {
    const { height } = block;
    assert(this.#height === undefined || height > this.#height, "final blocks come in order, each once");
    const { results, state, live } = this.#prepared?.height === height ? this.#prepared : runAll(this.#outcomeOf(block));
    if (live !== this.#live) this.#ownShare = undefined;
    this.#prepared = undefined;
    this.#height = height;
    this.#state = state;
    this.#live = live;
    return results;
  }

  *#outcomeOf({ height, timeMs, rules, messages }: KeygenBlock): Pieces<Outcome> {
    const copy = new ChainKeygen(this.#session, undefined);
    copy.#state = this.#state;
    const results: KeygenResult[] = [];
    for (const given of messages) {
      const signed = hasLateComplaints(rules) ? given : withoutReveal(given);
      const result = results.length >= KEYGEN_BLOCK_MESSAGES_MAX ? "overLimit" : copy.check(signed);
      results.push(result === "counted" ? copy.#take(signed, timeMs) : result);
      if (result === "counted") yield pointsOf(signed.message.body, this.#session.options.threshold);
    }
    copy.#endPhase({ height, timeMs, rules });
    const state = copy.#state;
    const live = state.phase === "live" ? (this.#live ?? (yield* liveKeyOf(this.#session, state))) : undefined;
    return { height, results, state, live };
  }

  /** The cheap checks of KG1. */
  check({ message, author }: SignedKeygenMessage): KeygenResult {
    const { phase, round, deals, barred, answered } = this.#state;
    const { validator, body } = message;
    const { handover, domain } = this.#session.options;
    if (!this.#isOfSession(message) || author?.session !== (handover && domain.validatorSetHash)) return "wrongSession";
    if (phase === "live") return "wrongPhase";
    if (message.round !== round) return "wrongRound";
    if (phase !== PHASE_OF[body.kind]) return "wrongPhase";
    const key = this.#keyOf(message);
    if (key === undefined || (author !== undefined && author.key !== toHex(key))) return "unknownValidator";
    if (phase === "answering") return answered.includes(validator) ? "duplicate" : "counted";
    if (barred.includes(validator)) return "barred";
    const dealt = deals.find(({ dealer }) => dealer === validator);
    if (phase === "dealing") return dealt === undefined ? "counted" : "duplicate";
    if (dealt === undefined) return "unknownValidator";
    return dealt.revealed.length === 0 ? "counted" : "duplicate";
  }

  signatureCheckOf({ message, signature }: SignedKeygenMessage): ReturnType<Keygen["signatureCheckOf"]> {
    const publicKey = this.#isOfSession(message) ? this.#keyOf(message) : undefined;
    if (publicKey === undefined) return undefined;
    return { publicKey, message: keygenSigningBytes(this.#session.options.domain, message), signature };
  }

  #isOfSession({ chainId, epoch, previousKeyId }: SignedKeygenMessage["message"]): boolean {
    const { domain } = this.#session.options;
    return chainId === domain.chainId && epoch === domain.epoch && previousKeyId === this.#session.previousKeyId;
  }

  #keyOf({ validator, body }: SignedKeygenMessage["message"]): Uint8Array | undefined {
    const { dealerKeys, validatorKeys } = this.#session;
    return (PHASE_OF[body.kind] === "answering" ? validatorKeys : dealerKeys)[validator];
  }

  /** Validates in full a message that has passed `check`, and applies it (KG1). */
  #take(signed: SignedKeygenMessage, timeMs: TimestampMs): KeygenResult {
    const signature = this.signatureCheckOf(signed);
    assert(signature !== undefined, "a message that may count has an author");
    if (!this.#session.options.verify(signature.publicKey, signature.message, signature.signature)) return "badSignature";
    const { validator, body } = signed.message;
    switch (body.kind) {
      case "deal":
        return this.#takeDeal(validator, body.deal, timeMs);
      case "ack":
        return this.#takeResponse(validator, []);
      case "complaint":
        return this.#takeResponse(validator, body.complaints);
      case "reveal":
        return this.#takeReveal(validator, body.shares);
    }
  }

  /** Accepts a valid deal, or bars its dealer (KG4, KG6). */
  #takeDeal(dealer: ValidatorIndex, deal: KeyDeal, timeMs: TimestampMs): KeygenResult {
    const state = this.#state;
    if (!this.#session.isDealGood({ round: state.round, validator: dealer }, deal)) {
      this.#state = { ...state, barred: withIndex(state.barred, dealer) };
      return "badDeal";
    }
    const windowFromMs = state.deals.length === 0 ? timeMs : state.windowFromMs;
    this.#state = { ...state, deals: [...state.deals, { dealer, deal, revealed: [] }], windowFromMs };
    return "counted";
  }

  /** Accepts correctly revealed shares, or bars their dealer (KG7). */
  #takeReveal(dealer: ValidatorIndex, shares: readonly RevealedShare[]): KeygenResult {
    const state = this.#state;
    const { silent } = state;
    const revealed = shares.map(({ share }) => share);
    const areForSilent = shares.every(({ recipient }, index) => recipient === silent[index]);
    const deals = state.deals.map((entry) => (entry.dealer === dealer ? { ...entry, revealed } : entry));
    const isGood = deals.some((entry) => entry.dealer === dealer && this.#session.isRevealGood(entry.deal, silent, revealed));
    if (areForSilent && isGood) {
      this.#state = { ...state, deals };
      return "counted";
    }
    this.#state = { ...state, barred: withIndex(state.barred, dealer) };
    return "badReveal";
  }

  /** Records a response and bars the dealers that its complaints prove wrong (KG4). */
  #takeResponse(recipient: ValidatorIndex, complaints: readonly KeyComplaint[]): KeygenResult {
    let { barred } = this.#state;
    let result: KeygenResult = "counted";
    for (const complaint of complaints) {
      if (barred.includes(complaint.dealer)) continue;
      if (!this.#isProven(recipient, complaint)) {
        result = "groundless";
        break;
      }
      barred = withIndex(barred, complaint.dealer);
    }
    this.#state = { ...this.#state, barred, answered: withIndex(this.#state.answered, recipient) };
    return result;
  }

  #isProven(recipient: ValidatorIndex, { dealer, disclosure }: KeyComplaint): boolean {
    const { dealtRound, deals } = this.#state;
    const deal = deals.find((entry) => entry.dealer === dealer)?.deal;
    const recipientKey = this.#session.recipients[recipient];
    if (deal === undefined || recipientKey === undefined) return false;
    const context = this.#session.contextOf({ round: dealtRound, validator: dealer });
    return this.#session.options.suite.validateDisclosure({ deal, recipient, recipientKey, disclosure, context }) === "dealerCheated";
  }

  /** At most one change of phase per block. */
  #endPhase(block: EndOfBlock): void {
    const state = this.#state;
    const { timeMs, rules } = block;
    const { options, dealerKeys, validatorKeys, dealsNeeded, revealsNeeded } = this.#session;
    const hasWindowPassed = timeMs - state.windowFromMs >= options.windowMs;
    switch (state.phase) {
      case "dealing": {
        const count = state.deals.length;
        const isComplete = count === dealerKeys.length - state.barred.length;
        if (count >= dealsNeeded && (isComplete || hasWindowPassed)) {
          this.#state = { ...state, phase: "answering", windowFromMs: timeMs };
        }
        return;
      }
      case "answering": {
        // Answering cannot end until every new validator has answered (E18).
        if (options.handover?.newcomers.some((index) => !state.answered.includes(index)) === true) return;
        const count = state.answered.length;
        const isComplete = count === validatorKeys.length;
        if (isComplete || (count >= options.threshold && hasWindowPassed)) this.#closeResponses(block);
        return;
      }
      case "revealing": {
        const missing = unrevealedDeals(state).length;
        const count = uncaughtDeals(state).length - missing;
        if (missing === 0 || (count >= revealsNeeded && hasWindowPassed)) this.#settle(block, revealsNeeded);
        return;
      }
      case "live":
        if (needsWholeKey(rules) && !state.isWhole) this.#lookAgain(state, timeMs);
        return;
    }
  }

  /** Ends the answering phase. A validator that did not answer may have received no valid share (KG7). */
  #closeResponses(block: EndOfBlock): void {
    const state = this.#state;
    const { validatorKeys, dealsNeeded } = this.#session;
    const silent = hasLateComplaints(block.rules) ? indicesOf(validatorKeys.length, (index) => !state.answered.includes(index)) : [];
    if (silent.length === 0 || uncaughtDeals(state).length < dealsNeeded) this.#settle(block, dealsNeeded);
    else this.#state = { ...state, phase: "revealing", windowFromMs: block.timeMs, silent };
  }

  /** Builds the key from the deals that have no reveal outstanding (KG5). */
  #settle({ height, rules }: EndOfBlock, dealsMin: number): void {
    const state = this.#state;
    const missing = unrevealedDeals(state);
    const deals = uncaughtDeals(state)
      .filter((entry) => !missing.includes(entry))
      .slice(0, this.#session.dealsNeeded);
    const rest = { windowFromMs: TimestampMs.of(0), answered: [] };
    if (deals.length < dealsMin) {
      const round = state.round + 1;
      this.#state = { ...INITIAL_STATE, barred: state.barred, round, dealtRound: round };
      assert(round <= state.barred.length + 1, "each lost round bars a dealer, and one at most looks at an old key again");
      return;
    }
    this.#state = { ...state, ...rest, phase: "live", deals, activationHeight: Height.next(height), isWhole: needsWholeKey(rules) };
  }

  /** Reopens the answering phase for an old key (KG8). The round number is new, so earlier responses do not count. */
  #lookAgain(state: KeygenState, windowFromMs: TimestampMs): void {
    this.#state = { ...state, phase: "answering", round: state.round + 1, windowFromMs, activationHeight: Height.ZERO };
  }
}

type EndOfBlock = Omit<KeygenBlock, "messages">;

/** The phase in which a message counts. */
const PHASE_OF = { deal: "dealing", ack: "answering", complaint: "answering", reveal: "revealing" } as const;

/** Reads a message as the first release does, since rules 1 have no reveals. */
function withoutReveal(signed: SignedKeygenMessage): SignedKeygenMessage {
  const { body } = signed.message;
  if (body.kind !== "reveal") return signed;
  return { ...signed, message: { ...signed.message, body: { kind: "complaint", complaints: complaintsOf(body) } } };
}

/** The most points that the check of a message reads. Its signature counts as one. */
function pointsOf(body: KeygenBody, threshold: number): number {
  if (body.kind === "ack") return 1;
  return threshold * (body.kind === "complaint" ? body.complaints.length : 1);
}

function* liveKeyOf({ options, previousKey, recipients }: KeygenSession, state: KeygenState): Pieces<LiveSealingKey> {
  const { deals, activationHeight, isWhole } = state;
  const { suite, threshold } = options;
  const { publicKey, shareKeys } = yield* suite.combineDealsInPieces({
    deals: deals.map(({ deal }) => deal),
    dealers: deals.map(({ dealer }) => dealer),
    isResharing: previousKey !== undefined,
    recipients: recipients.length,
  });
  assert(previousKey === undefined || compareBytes(publicKey, previousKey.publicKey) === 0, "KG6: Y stays");
  return {
    key: { keyId: keyIdOf({ suite: suite.suite, threshold, publicKey, shareKeys }), threshold, publicKey, shareKeys },
    isWhole,
    activationHeight,
  };
}
