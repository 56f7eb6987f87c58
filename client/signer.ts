/** Signing with a key that lives elsewhere, such as in a wallet, a KMS or WebCrypto. */

import "./codecs.ts";

import { hashTransaction } from "../crypto/hashes.ts";
import { assert } from "../types/assert.ts";
import type { AccountId } from "../types/ids.ts";
import { sealedEnvelopeCodec } from "../types/sealing/envelope.ts";
import { signedTransactionCodec } from "../types/transactions/transaction.ts";
import { type Account, withRandomSignatures } from "./keys.ts";
import type { PrepareResult } from "./open.ts";
import { laterFormOf } from "./runtime_ed25519.ts";

/** An Ed25519 key that may sign asynchronously. An `Account` is one. */
export interface Signer {
  /** The account's id, which is its first public key, as 64 hex digits. */
  readonly id: string;
  /** The key that signs, if the account has changed it. */
  readonly signingKey?: AccountId | undefined;
  /** Keys that the account has had before. They only derive the view keys of private accounts that were opened with them. */
  readonly earlierKeys?: readonly Signer[] | undefined;
  /** Returns the 64-byte Ed25519 signature (RFC 8032, no prehash) of `message`. It is called once for each transaction. */
  sign(message: Uint8Array<ArrayBuffer>): Signature | Promise<Signature>;
  /** As in `Account`. Without it, encryption relies on the random number generator alone. */
  readonly hedge?: Account["hedge"];
}

type Signature = Uint8Array | ArrayBuffer;

const SIGNATURE_BYTES = 64;

/** CL27: a key of `accountFromSeed` signs with WebCrypto where that is the runtime's only Ed25519. */
export const signatureOf = (signer: Signer, message: Uint8Array<ArrayBuffer>): Signature | Promise<Signature> =>
  laterFormOf(signer.sign)?.(message) ?? signer.sign(message);

/** Runs `signOpen` or `sealTransaction` with a signer. Those are synchronous, so a signature that comes later replaces a blank one. Rejects
 *  if the signer does, or if it returns no signature. */
export async function signWith<Reason extends string>(
  signer: Signer & { readonly id: AccountId },
  build: (account: Account) => PrepareResult<Reason>,
): Promise<PrepareResult<Reason>> {
  let awaited: Promise<Signature> | undefined;
  const built = build({
    id: signer.id,
    signingKey: signer.signingKey,
    hedge: signer.hedge,
    sign(message) {
      const signature = signatureOf(signer, new Uint8Array(message));
      if (signature instanceof Uint8Array) return checked(signature);
      awaited = Promise.resolve(signature);
      return new Uint8Array(SIGNATURE_BYTES);
    },
  });
  if (awaited === undefined || !built.ok) return built;
  const bytes = withSignature(built.transaction.bytes, checked(await awaited));
  return { ok: true, transaction: { hash: hashTransaction(bytes), bytes } };
}

function checked(signature: Signature): Uint8Array {
  if (signature?.byteLength === SIGNATURE_BYTES) return new Uint8Array(signature);
  throw new TypeError(`sign() must return an Ed25519 signature of ${SIGNATURE_BYTES} bytes, as a Uint8Array or an ArrayBuffer`);
}

function withSignature(bytes: Uint8Array, signature: Uint8Array): Uint8Array {
  const sealed = sealedEnvelopeCodec.decode(bytes);
  if (sealed.ok) return sealedEnvelopeCodec.encode({ ...sealed.value, signature });
  const open = signedTransactionCodec.decode(bytes);
  assert(open.ok, "a transaction that we built is open or sealed");
  return signedTransactionCodec.encode({ ...open.value, signature });
}

/** CL20: makes equal open transactions differ, by their signatures if the SDK holds the key, and otherwise by their offers. */
export function distinctly(account: Signer & Pick<Account, "id">): { readonly account: typeof account; readonly isSpread: boolean } {
  const random = withRandomSignatures(account);
  return { account: random ?? account, isSpread: random === undefined };
}
