/** Reads an account from the current state, with or without a proof against the current root (L10). */

import type { AccountId } from "../../types/ids.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ACCOUNT } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import { type AccountRecord, accountProofCodec, decodeAccountRecord, type ProvenRecord } from "./account_proof.ts";
import { rootOfMetaSide } from "./state_root.ts";

export interface AccountQueryResult {
  /** Undefined if the account is not open, which the proof then shows. */
  readonly record: AccountRecord | undefined;
  /** Nonce window of the account as a sender: the lowest usable nonce and the used ones above it. Not part of the proof;
   *  undefined unless the account is open in the fee asset. */
  readonly nonces: { readonly base: number; readonly used: readonly number[] } | undefined;
  /** For `verifyAccountProof` against `root`, the ledger's root at the time of the query. */
  readonly proof: Uint8Array;
}

export function queryAccount(
  state: LedgerState,
  query: { readonly account: AccountId; readonly asset: number },
  feeAsset: number,
): AccountQueryResult {
  const key = accountKey(query.account, query.asset);
  const { accounts } = state;
  const slot = accounts.find(key);
  const slots = slot !== 0 ? [slot] : neighbours(state, key);
  const proof = accountProofCodec.encode({
    count: accounts.table.count,
    records: slots.map((each) => prove(state, each)),
    stateSiblings: accountSiblings(state),
  });
  return { ...readAccount(state, query, feeAsset), proof };
}

export function readAccount(
  { accounts, nonces }: LedgerState,
  query: { readonly account: AccountId; readonly asset: number },
  feeAsset: number,
): Omit<AccountQueryResult, "proof"> {
  const slot = accounts.find(accountKey(query.account, query.asset));
  if (slot === 0) return { record: undefined, nonces: undefined };
  const window = query.asset === feeAsset ? nonces.window(accounts.senderOf(slot)) : undefined;
  return { record: decodeAccountRecord(accounts.table.record(slot)), nonces: window };
}

/** The slots around an absent key: the one before, and the one after unless the chain ends. */
function neighbours(state: LedgerState, key: Uint32Array): readonly number[] {
  const { table } = state.accounts;
  const before = state.accounts.predecessor(key);
  const after = table.words(before)[recordOffset(before) + ACCOUNT.next] as number;
  return after === 0 ? [before] : [before, after];
}

function prove(state: LedgerState, slot: number): ProvenRecord {
  const { table } = state.accounts;
  return { slot, record: table.record(slot), siblings: table.siblings(slot) };
}

/** The account table is the container's first field, so its siblings are all to the right. */
function accountSiblings(state: LedgerState): readonly Uint8Array[] {
  const { senders, pendings, assets } = state.fields;
  const { hashPair } = state;
  return [senders, hashPair(pendings, assets), rootOfMetaSide(state.fields, hashPair)];
}
