/** Merlin transcripts (version 1.0): the Fiat-Shamir transform over the three operations that it needs of STROBE-128. */

import { keccakP } from "@noble/hashes/sha3.js";
import { swap32IfBE } from "@noble/hashes/utils.js";
import { uint32Bytes } from "../../../../crypto/sealing/transcript.ts";
import { asciiBytes } from "../../../../types/bytes.ts";
import { encodeScalar, scalarFromBytes, toLittleEndian } from "./scalars.ts";

export class Transcript {
  readonly #words = new Uint32Array(50);
  readonly #state = new Uint8Array(this.#words.buffer);
  #position = 0;
  #operationStart = 0;

  constructor(label: string) {
    this.#state.set([1, RATE + 2, 1, 0, 1, 96, ...asciiBytes("STROBEv1.0.2")]);
    this.#permute();
    this.#begin(META | APPLICATION);
    this.#absorb(asciiBytes("Merlin v1.0"));
    this.append("dom-sep", asciiBytes(label));
  }

  append(label: string, message: Uint8Array): void {
    this.#frame(label, message.length);
    this.#begin(APPLICATION);
    this.#absorb(message);
  }

  /** As 64 bits. */
  appendCount(label: string, count: number): void {
    this.append(label, toLittleEndian(BigInt(count), 8));
  }

  appendScalar(label: string, scalar: bigint): void {
    this.append(label, encodeScalar(scalar));
  }

  challengeBytes(label: string, length: number): Uint8Array {
    this.#frame(label, length);
    this.#begin(INBOUND | APPLICATION | CIPHER);
    if (this.#position !== 0) this.#endBlock();
    const bytes = new Uint8Array(length);
    for (let index = 0; index < length; index++) {
      bytes[index] = this.#state[this.#position] as number;
      this.#state[this.#position] = 0;
      if (++this.#position === RATE) this.#endBlock();
    }
    return bytes;
  }

  challenge(label: string): bigint {
    return scalarFromBytes(this.challengeBytes(label, 64));
  }

  clone(): Transcript {
    const copy = new Transcript("");
    copy.#state.set(this.#state);
    copy.#position = this.#position;
    copy.#operationStart = this.#operationStart;
    return copy;
  }

  /** A prover's nonces. They depend on the statement and the secrets too, so random bytes that repeat never give two challenges for
   *  one nonce. */
  nonces(secrets: readonly bigint[], randomness: Uint8Array): () => bigint {
    const fork = this.clone();
    for (const secret of secrets) fork.appendScalar("witness", secret);
    fork.append("randomness", randomness);
    return () => fork.challenge("nonce");
  }

  #frame(label: string, length: number): void {
    this.#begin(META | APPLICATION);
    this.#absorb(asciiBytes(label));
    this.#absorb(uint32Bytes(length));
  }

  #begin(flags: number): void {
    const previousStart = this.#operationStart;
    this.#operationStart = this.#position + 1;
    this.#absorb(Uint8Array.of(previousStart, flags));
  }

  #absorb(bytes: Uint8Array): void {
    for (const byte of bytes) {
      this.#mix(this.#position, byte);
      if (++this.#position === RATE) this.#endBlock();
    }
  }

  #endBlock(): void {
    this.#mix(this.#position, this.#operationStart);
    this.#mix(this.#position + 1, 0x04);
    this.#mix(RATE + 1, 0x80);
    this.#permute();
    this.#position = 0;
    this.#operationStart = 0;
  }

  #mix(index: number, byte: number): void {
    this.#state[index] = (this.#state[index] as number) ^ byte;
  }

  #permute(): void {
    swap32IfBE(this.#words);
    keccakP(this.#words);
    swap32IfBE(this.#words);
  }
}

const RATE = 166;
/** STROBE's flags. */
const [INBOUND, APPLICATION, CIPHER, META] = [1, 2, 4, 16] as const;
