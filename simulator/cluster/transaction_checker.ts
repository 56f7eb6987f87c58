/** Parses transactions and checks their signatures and seals once for the whole cluster, since the results depend only on the bytes. Only
 *  whether a validator has the key for a seal check differs between validators. */

import { RecentMap } from "../../chaos/trace/recent_map.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { createParser } from "../../engine/replica/blocks/parse.ts";
import type { ParseResult, SignatureCheck } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { SealingKey } from "../../types/sealing/sealing.ts";
import { type PlainReader, plainReaderOf } from "../../types/transactions/plain.ts";

type Parsed = Extract<ParseResult, { ok: true }>;

export interface TransactionChecker {
  parse(bytes: Uint8Array): ParseResult;
  readonly plain: Pick<PlainReader, "read" | "signatureOf">;
  /** Is the signature of a parsed transaction valid, if it needs one? */
  isSigned(parsed: Parsed): boolean;
  /** Verifies a signature check that `parse` returned. */
  isSignedBy(check: SignatureCheck): boolean;
  /** Verifies the seal's proof, if there is a seal. `unknownKey`: it cannot be checked with this key. */
  sealResult(parsed: Parsed, key: SealingKey | undefined): "valid" | "invalid" | "unknownKey";
}

const SEALS_KEPT = 4_096;

export function createTransactionChecker(fixture: Fixture): TransactionChecker {
  const { suite } = fixture;
  const { verify } = fixture.ed25519;
  const application = fixture.createApplication();
  const plain = plainReaderOf(application);
  const parse = createParser({
    application,
    keygen: fixture.sealing === undefined ? undefined : fixture.createKeygen(undefined),
  });
  const parsed = new WeakMap<Uint8Array, ParseResult>();
  const signed = new WeakMap<SignatureCheck, boolean>();
  const checks = new WeakMap<Uint8Array, SignatureCheck | undefined>();
  const sealed = new RecentMap<TransactionHash, boolean>(SEALS_KEPT);
  function isSignedBy(check: SignatureCheck): boolean {
    let isValid = signed.get(check);
    if (isValid === undefined) {
      isValid = verify(check.publicKey, check.message, check.signature);
      signed.set(check, isValid);
    }
    return isValid;
  }

  return {
    parse(bytes) {
      let result = parsed.get(bytes);
      if (result === undefined) {
        result = parse(bytes);
        parsed.set(bytes, result);
      }
      return result;
    },
    plain: {
      read: (bytes, start, end, into) => plain.read(bytes, start, end, into),
      signatureOf(bytes, start, end) {
        if (end - start < bytes.length) return plain.signatureOf(bytes, start, end);
        if (!checks.has(bytes)) checks.set(bytes, plain.signatureOf(bytes, start, end));
        return checks.get(bytes);
      },
    },
    isSigned: ({ signature }) => signature === undefined || isSignedBy(signature),
    isSignedBy,
    sealResult({ transaction, seal }, key) {
      if (seal === undefined) return "valid";
      if (key === undefined || key.keyId !== seal.keyId) return "unknownKey";
      let isValid = sealed.get(transaction.hash);
      if (isValid === undefined) {
        isValid = suite.check({ publicKey: key.publicKey, label: seal.label, sealed: seal.sealed });
        sealed.set(transaction.hash, isValid);
      }
      return isValid ? "valid" : "invalid";
    },
  };
}
