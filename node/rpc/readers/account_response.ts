/** An account in one asset, with a proof against the newest certified state. */

import type { AccountQueryResult as LedgerAccount } from "../../../ledger/proofs/account_query.ts";
import type { CertifiedState, LedgerReader } from "../../modules/service.ts";
import type { AccountQuery, AccountResponse } from "../core.ts";

/** `waitingNonces` are taken by transactions in the pool. They count as used, so a client that picks a free nonce avoids them. */
export function accountResponseOf(
  { pendingNonce: nonce, pendingIndex: index = 0, ...query }: AccountQuery,
  given: { readonly ledger: LedgerReader; readonly certified: CertifiedState | undefined; readonly waitingNonces: readonly number[] },
): AccountResponse {
  const { ledger, certified } = given;
  const { record, nonces } = ledger.query("account", query);
  // Until a header names a state, the proof leads to the newest root, which nobody has certified.
  const { root, height } = certified?.frozen ?? ledger;
  const { proof } = certified?.frozen.prove(query) ?? ledger.query("accountProof", query);
  return {
    ...query,
    record: record ?? null,
    nonces: nonces === undefined ? null : withWaiting(nonces, given.waitingNonces),
    executedHeight: ledger.height,
    root,
    height,
    proof,
    ...(nonce !== undefined && { pendingProof: certified?.frozen.provePending({ payer: query.account, nonce, index }) ?? null }),
    header: certified?.header ?? null,
    certificate: certified?.certificate ?? null,
  };
}

function withWaiting({ base, used }: NonNullable<LedgerAccount["nonces"]>, waiting: readonly number[]) {
  const taken = new Set([...used, ...waiting.filter((nonce) => nonce >= base)]);
  return { base, used: [...taken].sort((left, right) => left - right) };
}
