/** Passes a searcher's bundle to the builder. Every transaction is parsed here first, and workers verify that it is signed, alone or for
 *  its group (B10). Bundles are private: nothing of them reaches the pool, peers or the log.
 *
 *  The number of bundles in verification and the number per second are bounded. A searcher always gets a response.
 *
 *  A *searcher* is a client that pays a block builder a tip to include a *bundle*: transactions that stay together and in order. A
 *  transaction that is signed for its *group* is valid only together with the others, so nobody can take it out of the bundle. */

import { groupChecksOf } from "../../crypto/group.ts";
import type { BundleId } from "../../engine/builder/bundle.ts";
import type { BlockBuilder } from "../../engine/builder/interface.ts";
import type { RateLimiter } from "../../p2p/rate_limiter.ts";
import type { ParsedTransaction, ParseResult, Refusal, SignatureCheck } from "../../types/application.ts";
import type { Height } from "../../types/ids.ts";
import { bindsGroups, type ProtocolRules } from "../../types/protocol_rules.ts";

export interface BundleRequest {
  readonly transactions: readonly Uint8Array[];
  readonly from: Height;
  readonly to: Height;
  readonly tip: bigint;
}

/** `position` is the index of the rejected transaction; undefined if the bundle as a whole is rejected. */
export type SubmitBundleResult =
  { readonly ok: true; readonly id: BundleId } | { readonly ok: false; readonly refusal: Refusal; readonly position: number | undefined };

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
    "The transaction is signed for its group, which this chain knows from rules 2 on. Sign it without the group: prepareBundle({ …, rules: 1 }).",
};
const NOT_OPEN: Refusal = {
  code: "notOpen",
  canRetry: false,
  advice: "A bundle holds signed open transactions only. Leave out sealed ones and messages of the key generation.",
};

type Verdict =
  | { readonly ok: true; readonly areSignedAlone: readonly boolean[] }
  | { readonly ok: false; readonly refusal: Refusal; readonly position: number | undefined };

export function createBundleIngress(options: {
  readonly parse: (bytes: Uint8Array) => ParseResult;
  /** Why the transaction can never execute, whatever precedes it and however long it waits. */
  readonly lastingRefusal: (transaction: ParsedTransaction) => Refusal | undefined;
  /** Without room, it returns false or reports no results. */
  readonly workers: {
    verify(checks: readonly SignatureCheck[], done: (results?: readonly { readonly isValid: boolean }[]) => void): boolean;
  };
  /** The protocol rules of the next block. */
  readonly rules: () => ProtocolRules;
  readonly builder: Pick<BlockBuilder, "submit">;
  /** Called when the builder has accepted a bundle. */
  readonly onTaken: () => void;
  readonly limiter: RateLimiter;
  readonly elapsedMs: () => number;
  /** The maximum number of bundles being verified at once. */
  readonly checkingMax: number;
}): BundleIngress {
  let checking = 0;

  /** Finds out how each transaction is signed: alone or for its group. */
  function verify(checks: readonly SignatureCheck[]): Promise<Verdict> {
    return new Promise((resolve) => {
      // Each signature is checked twice: results[i] as signed alone, and results[checks.length + i] as signed for the group.
      const isTaken = options.workers.verify([...checks, ...groupChecksOf(checks)], (results) => {
        if (results === undefined) return resolve({ ok: false, refusal: BUSY, position: undefined });
        const isValid = (index: number): boolean => results[index]?.isValid === true;
        const areSignedAlone = checks.map((_, index) => isValid(index));
        const firstNotSignedAlone = areSignedAlone.indexOf(false);
        const wrong = checks.findIndex((_, index) => !isValid(index) && !isValid(checks.length + index));
        if (wrong >= 0) resolve({ ok: false, refusal: BAD_SIGNATURE, position: wrong });
        else if (firstNotSignedAlone >= 0 && !bindsGroups(options.rules()))
          resolve({ ok: false, refusal: TOO_EARLY, position: firstNotSignedAlone });
        else resolve({ ok: true, areSignedAlone });
      });
      if (!isTaken) resolve({ ok: false, refusal: BUSY, position: undefined });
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
      // The application cannot check a readiness proof. The builder's pool refuses the other kinds that are not open.
      const isOtherKind = result.seal !== undefined || result.transaction.readinessProof !== undefined;
      if (result.signature === undefined || isOtherKind) return { ok: false, refusal: NOT_OPEN, position };
      const lasting = options.lastingRefusal(result.transaction);
      if (lasting !== undefined) return { ok: false, refusal: lasting, position };
      parsed.push(result.transaction);
      checks.push(result.signature);
    }
    checking += 1;
    const verdict = await verify(checks);
    checking -= 1;
    if (!verdict.ok) return verdict;
    const marked = parsed.map((transaction, index) => ({ ...transaction, isSignedForGroup: !verdict.areSignedAlone[index] }));
    const added = options.builder.submit({ from, to, tip, transactions: marked });
    if (!added.ok) return { ok: false, refusal: added.refusal, position: undefined };
    options.onTaken();
    return { ok: true, id: added.id };
  }

  return { submit };
}
