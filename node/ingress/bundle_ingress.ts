/** The way of a searcher's bundle to the builder: every transaction is parsed here, its signature is checked on workers, for itself or for its group (B10),
 *  and only then does the builder see it. Private: nothing of a bundle goes to the pool, to peers or into the log.
 *
 *  Bounded: bundles whose signatures are being checked, and bundles a second. A searcher always gets an answer. */

import { groupChecksOf } from "../../crypto/group.ts";
import type { BundleId } from "../../engine/builder/bundle.ts";
import type { BlockBuilder } from "../../engine/builder/interface.ts";
import type { RateLimiter } from "../../p2p/rate_limiter.ts";
import type { ParsedTransaction, ParseResult, Refusal, SignatureCheck } from "../../types/application.ts";
import type { Height } from "../../types/ids.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import type { SignatureWorkers } from "./signature_workers.ts";

export interface BundleRequest {
  readonly transactions: readonly Uint8Array[];
  readonly from: Height;
  readonly to: Height;
  readonly tip: bigint;
}

/** `position`: of the transaction that the refusal is about; undefined when it is about the bundle. */
export type SubmitBundleResult =
  | { readonly ok: true; readonly id: BundleId }
  | { readonly ok: false; readonly refusal: Refusal; readonly position: number | undefined };

export interface BundleIngress {
  /** Never rejects. */
  submit(request: BundleRequest): Promise<SubmitBundleResult>;
}

const BUSY: Refusal = {
  code: "busy",
  canRetry: true,
  advice: "This builder has more bundles to check than it can. Send it again in a moment.",
};
const BAD_SIGNATURE: Refusal = {
  code: "badSignature",
  canRetry: false,
  advice:
    "The Ed25519 signature fits neither the transaction by itself nor this group. Sign tag and encoded payload with the sender's key, or sign it for the group as it is sent.",
};
const TOO_EARLY: Refusal = {
  code: "groupsNotKnown",
  canRetry: true,
  advice:
    "The transaction is signed for its group, which this chain knows from rules 2 on. Sign it for any place: prepareBundle({ …, rules: 1 }).",
};
const NOT_OPEN: Refusal = {
  code: "notOpen",
  canRetry: false,
  advice: "A bundle holds signed open transactions only. Leave out sealed ones and messages of the key generation.",
};

export function createBundleIngress(options: {
  readonly parse: (bytes: Uint8Array) => ParseResult;
  /** Why it can never run here, whatever stands before it and however long it waits. */
  readonly lastingRefusal: (transaction: ParsedTransaction) => Refusal | undefined;
  readonly workers: Pick<SignatureWorkers, "verify">;
  /** Of the block that comes next. */
  readonly rules: () => ProtocolRules;
  readonly builder: Pick<BlockBuilder, "submit">;
  /** The builder took one. */
  readonly onTaken: () => void;
  readonly limiter: RateLimiter;
  readonly elapsedMs: () => number;
  /** Bundles under way. */
  readonly checkingMax: number;
}): BundleIngress {
  let checking = 0;

  /** Why not, and of which transaction; undefined: each is signed, for itself or for its group. */
  function verify(checks: readonly SignatureCheck[]): Promise<{ readonly refusal: Refusal; readonly position?: number } | undefined> {
    return new Promise((resolve) => {
      const isTaken = options.workers.verify([...checks, ...groupChecksOf(checks)], (verdicts) => {
        const isValid = (index: number): boolean => verdicts[index]?.isValid === true;
        const apart = checks.findIndex((_, index) => !isValid(index));
        const wrong = checks.findIndex((_, index) => !isValid(index) && !isValid(checks.length + index));
        if (wrong >= 0) resolve({ refusal: BAD_SIGNATURE, position: wrong });
        else resolve(apart >= 0 && options.rules() === 1 ? { refusal: TOO_EARLY, position: apart } : undefined);
      });
      if (!isTaken) resolve({ refusal: BUSY });
    });
  }

  async function submit({ transactions, from, to, tip }: BundleRequest): Promise<SubmitBundleResult> {
    if (checking >= options.checkingMax || !options.limiter.take(1, options.elapsedMs()))
      return { ok: false, refusal: BUSY, position: undefined };
    const parsed: ParsedTransaction[] = [];
    const checks: SignatureCheck[] = [];
    for (const [position, bytes] of transactions.entries()) {
      const result = options.parse(bytes);
      if (!result.ok) return { ok: false, refusal: result.refusal, position };
      if (result.signature === undefined || result.seal !== undefined) return { ok: false, refusal: NOT_OPEN, position };
      const lasting = options.lastingRefusal(result.transaction);
      if (lasting !== undefined) return { ok: false, refusal: lasting, position };
      parsed.push(result.transaction);
      checks.push(result.signature);
    }
    checking += 1;
    const wrong = await verify(checks);
    checking -= 1;
    if (wrong !== undefined) return { ok: false, refusal: wrong.refusal, position: wrong.position };
    const added = options.builder.submit({ from, to, tip, transactions: parsed });
    if (!added.ok) return { ok: false, refusal: added.refusal, position: undefined };
    options.onTaken();
    return { ok: true, id: added.id };
  }

  return { submit };
}
