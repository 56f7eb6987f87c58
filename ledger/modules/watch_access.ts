/** MK27: what the module that records movements gets from the kernel. */

import type { AccountId } from "../../types/ids.ts";
import { accountKey } from "../genesis_state.ts";
import { decodeAccountRecord } from "../proofs/account_proof.ts";
import { ACCOUNT, ACCOUNT_FLAG_WATCHED } from "../tables/record_layout.ts";
import type { KernelState } from "./kernel_state.ts";

type Key = { readonly account: AccountId; readonly asset: number };

/** `watching` of that module's context. Nothing here counts work. */
export interface WatchAccess {
  /** The posted totals; undefined if the account is not open. */
  totalsOf(key: Key): { readonly debits: bigint; readonly credits: bigint } | undefined;
  /** The account must be open. */
  mark(key: Key & { readonly isWatched: boolean }): void;
}

export function watchAccessOf({ accounts }: KernelState): WatchAccess {
  return {
    totalsOf({ account, asset }) {
      const slot = accounts.find(accountKey(account, asset));
      const record = slot === 0 ? undefined : decodeAccountRecord(accounts.table.record(slot));
      return record && { debits: record.debitsPosted, credits: record.creditsPosted };
    },
    mark({ account, asset, isWatched }) {
      const slot = accounts.find(accountKey(account, asset));
      const flags = accounts.table.word(slot, ACCOUNT.flags) & ~ACCOUNT_FLAG_WATCHED;
      accounts.setWord(slot, ACCOUNT.flags, isWatched ? flags | ACCOUNT_FLAG_WATCHED : flags);
    },
  };
}
