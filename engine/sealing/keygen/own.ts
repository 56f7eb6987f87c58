/** Our own role in a DKG: the message to send in a given state, and our final share. Both are derived from our secret keys and the state,
 *  so nothing is stored and a restarted node sends the same bytes. */

import { assert } from "../../../types/assert.ts";
import { compareBytes, toHex } from "../../../types/bytes.ts";
import type { ValidatorIndex } from "../../../types/ids.ts";
import type { Pieces } from "../../../types/pieces.ts";
import {
  handoverMessageCodec,
  type KeygenBody,
  type KeygenMessage,
  keygenSigningBytes,
  type SignedKeygenMessage,
  signedKeygenMessageCodec,
} from "../../../types/sealing/keygen.ts";
import type { KeyDeal, SealingBackend } from "../../../types/sealing/sealing.ts";
import type { DueMessage, KeygenSelf } from "./interface.ts";
import type { KeygenSession } from "./session.ts";
import { type DealEntry, type KeygenState, unrevealedDeals } from "./state.ts";

export interface OwnPart {
  /** KG10: decrypts the shares that `due` or `secretShareOf` need in this state. */
  prepare(state: KeygenState): Pieces<void>;
  due(state: KeygenState): DueMessage | undefined;
  /** Our share x_i of a live key; undefined if we take no part, or a counted deal gave us no valid share. */
  secretShareOf(state: KeygenState): Uint8Array | undefined;
}

export function createOwnPart(session: KeygenSession, self: KeygenSelf): OwnPart {
  assertKeysFit(session, self);
  const { suite, domain, threshold } = session.options;
  const { sealingSecretKey } = self;
  const dealerIndex = session.previousKey === undefined ? self.index : self.holder?.index;
  const received = new WeakMap<KeyDeal, { readonly share: Uint8Array | undefined }>();
  /** Caches the last message, which is requested repeatedly until it is final. */
  let made: { readonly round: number; readonly phase: KeygenState["phase"]; readonly due: DueMessage } | undefined;

  const contextOf = (dealtRound: number, dealer: ValidatorIndex): Uint8Array => session.contextOf({ round: dealtRound, validator: dealer });

  function receive(dealtRound: number, { dealer, deal }: DealEntry, recipient: ValidatorIndex): Uint8Array | undefined {
    let known = received.get(deal);
    if (known === undefined) {
      const context = contextOf(dealtRound, dealer);
      known = { share: suite.receiveShare({ deal, recipient, secretKey: sealingSecretKey, context }) };
      received.set(deal, known);
    }
    return known.share;
  }

  /** The deterministic inputs of our deal for a round. */
  function dealtFrom(dealtRound: number, dealer: ValidatorIndex): Parameters<SealingBackend["deal"]>[0] {
    const constant = session.previousKey === undefined ? undefined : self.holder?.secretShare;
    return { seed: sealingSecretKey, constant, threshold, recipients: session.recipients, context: contextOf(dealtRound, dealer) };
  }

  function revealBody({ dealtRound, silent }: KeygenState, dealer: ValidatorIndex): KeygenBody {
    const dealt = dealtFrom(dealtRound, dealer);
    return { kind: "reveal", shares: silent.map((recipient) => ({ recipient, share: suite.dealtShareOf({ ...dealt, recipient }) })) };
  }

  /** Complains about every deal of the round that gave us no valid share. Dealers barred in the meantime are included, so that the bytes
   *  stay the same. */
  function responseBody({ dealtRound, deals }: KeygenState, recipient: ValidatorIndex): KeygenBody {
    const bad = deals
      .filter((entry) => receive(dealtRound, entry, recipient) === undefined)
      .sort((left, right) => left.dealer - right.dealer);
    if (bad.length === 0) return { kind: "ack" };
    const complaints = bad.map(({ dealer, deal }) => {
      const context = contextOf(dealtRound, dealer);
      return { dealer, disclosure: suite.discloseShare({ deal, recipient, secretKey: sealingSecretKey, context }) };
    });
    return { kind: "complaint", complaints };
  }

  function signed(round: number, validator: ValidatorIndex, body: KeygenBody): DueMessage {
    const { chainId, epoch } = domain;
    const message: KeygenMessage = { chainId, epoch, previousKeyId: session.previousKeyId, round, validator, body };
    if (self.sign !== undefined) return encoded(session, { message, signature: self.sign(keygenSigningBytes(domain, message)) });
    const complete = (signature: Uint8Array): void => {
      if (made?.due.message.message === message) made = { ...made, due: encoded(session, { message, signature }) };
    };
    return { ...encoded(session, { message, signature: new Uint8Array(64) }), unsigned: { session: domain.validatorSetHash, complete } };
  }

  /** Our author index in the message that this phase expects. */
  function authorOf(state: KeygenState): ValidatorIndex | undefined {
    const { phase, deals, barred, answered } = state;
    switch (phase) {
      case "dealing":
        return deals.some(({ dealer }) => dealer === dealerIndex) || barred.some((index) => index === dealerIndex)
          ? undefined
          : dealerIndex;
      case "answering":
        return answered.some((index) => index === self.index) ? undefined : self.index;
      case "revealing":
        return unrevealedDeals(state).some(({ dealer }) => dealer === dealerIndex) ? dealerIndex : undefined;
      case "live":
        return undefined;
    }
  }

  function bodyFor(state: KeygenState, author: ValidatorIndex): KeygenBody {
    if (state.phase === "dealing") return { kind: "deal", deal: suite.deal(dealtFrom(state.round, author)) };
    return state.phase === "answering" ? responseBody(state, author) : revealBody(state, author);
  }

  return {
    *prepare(state) {
      const { index } = self;
      if (index === undefined) return;
      const isNeeded = state.phase === "live" ? !state.silent.includes(index) : state.phase === "answering" && authorOf(state) === index;
      for (const entry of isNeeded ? state.deals : []) {
        if (received.has(entry.deal)) continue;
        receive(state.dealtRound, entry, index);
        yield threshold;
      }
    },
    due(state) {
      const author = authorOf(state);
      if (author === undefined) return undefined;
      const { round, phase } = state;
      if (made?.round !== round || made.phase !== phase) {
        made = { round, phase, due: signed(round, author, bodyFor(state, author)) };
      }
      return made.due;
    },
    secretShareOf({ dealtRound, deals, silent }) {
      const { index } = self;
      if (index === undefined) return undefined;
      const position = silent.indexOf(index);
      const shares: Uint8Array[] = [];
      for (const entry of deals) {
        const share = position < 0 ? receive(dealtRound, entry, index) : entry.revealed[position];
        if (share === undefined) return undefined;
        shares.push(share);
      }
      const dealers = deals.map(({ dealer }) => dealer);
      return suite.combineReceived({ shares, dealers, isResharing: session.previousKey !== undefined });
    },
  };
}

function encoded({ options, dealerKeys, validatorKeys }: KeygenSession, signed: SignedKeygenMessage): DueMessage {
  if (options.handover === undefined) return { message: signed, bytes: signedKeygenMessageCodec.encode(signed) };
  const { body, validator } = signed.message;
  const keys = body.kind === "deal" || body.kind === "reveal" ? dealerKeys : validatorKeys;
  const named = { ...signed, author: { key: toHex(keys[validator] as Uint8Array), session: options.domain.validatorSetHash } };
  return { message: named, bytes: handoverMessageCodec.encode(named) };
}

/** Refuses to start with a wrong secret key, which would make every deal look invalid and our complaints groundless. */
function assertKeysFit({ options, previousKey, recipients }: KeygenSession, self: KeygenSelf): void {
  const { suite } = options;
  if (self.index !== undefined) {
    const recipientKey = recipients[self.index];
    assert(recipientKey !== undefined, "we are one of the validators");
    assert(
      compareBytes(suite.publicKeyOf(self.sealingSecretKey), recipientKey) === 0,
      "our sealing key is the one that the validator set names",
    );
  }
  if (previousKey === undefined || self.holder === undefined) return;
  const shareKey = previousKey.shareKeys[self.holder.index];
  assert(shareKey !== undefined, "we are one of the holders");
  assert(
    compareBytes(suite.publicKeyOf(self.holder.secretShare), shareKey) === 0,
    "our share of the previous key is the one that it names",
  );
}
