/** Who the chain's members are (MK90), and in a consortium who may send (OG2). It reads the tables of the module `consortium` itself, so
 *  rollbacks and restores need no care. */

import { isConsortiumEntry } from "../../crypto/planned_consortium.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import type { AccountId } from "../../types/ids.ts";
import type { Member } from "../../types/members/members.ts";
import { consortium } from "../../types/modules/consortium.ts";
import { copyWords } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ID_WORDS, idText, idWords } from "../tables/record_layout.ts";
import { PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import type { Work } from "../work/interface.ts";
import type { Members, Organisation } from "./context.ts";
import type { EntryStore } from "./entry_store.ts";
import type { Frame } from "./frame.ts";
import type { StoredModule } from "./module_tree.ts";

/** `accounts` of the context of `consortium`. */
export interface AccountAccess {
  /** Opens the account unless it is open. Returns false if the ledger has no room for it. */
  open(account: AccountId): boolean;
}

type Standing = Pick<Member, "id" | "owner" | "isSeated" | "isAdmitted">;

interface Roll {
  readonly source: readonly Standing[];
  readonly members: readonly Organisation[];
  /** Every candidate too. */
  readonly byOwner: ReadonlyMap<AccountId, Standing>;
}

export class Membership {
  /** The member table after the transactions of the last block. Empty before the first block with members. */
  settled: () => readonly Standing[] | undefined = () => undefined;
  readonly #founders: readonly Standing[];
  readonly #key = new Uint32Array(ID_WORDS);
  /** A member and its owner. */
  readonly #value = new Uint32Array(2 * ID_WORDS);
  #roll: Roll | undefined;
  #writers: EntryStore | undefined;
  #invitations: EntryStore | undefined;

  constructor({ options: { genesis } }: LedgerState) {
    const ids = genesis.validators.map(({ ed25519PublicKey }) => ed25519PublicKey as AccountId).sort();
    this.#founders = ids.map((id) => ({ id, owner: id, isSeated: true, isAdmitted: true }));
  }

  install(active: readonly { readonly stored: StoredModule }[]): void {
    const stores = active.find(({ stored }) => isConsortiumEntry(stored.planned))?.stored.stores;
    this.#writers = stores?.[consortium.tables.writers.number];
    this.#invitations = stores?.[consortium.tables.invitations.number];
  }

  /** `members` of a module's context. */
  contextFor(work: Pick<Work, "charge">): Members {
    return {
      list: () => {
        const { members } = this.#current;
        work.charge(members.length);
        return members.map((member) => ({ ...member }));
      },
      of: (account) => {
        if (!/^[0-9a-f]{64}$/.test(account)) throw new TypeError("members.of takes an account: 64 lower-case hex digits");
        work.charge(1);
        return this.#memberOf(account, idWords(account), 0);
      },
    };
  }

  /** OG4: the member for which this account is a writer. */
  writesFor(account: AccountId): AccountId | undefined {
    return this.#sponsorOf(this.#writers, idWords(account), 0);
  }

  /** OG2: whether the sender of the transaction in the reader may not send it. */
  refusesLoaded(reader: Pick<TransactionReader, "words" | "kind" | "nonce">): boolean {
    if (this.#writers === undefined) return false;
    if (reader.kind !== TRANSACTION_KINDS.member) return this.refuses(reader.words, PAYLOAD.sender, "other");
    return this.refuses(reader.words, PAYLOAD.sender, reader.nonce === 0 ? "firstRequest" : "laterRequest");
  }

  /** OG2: whether the account at word `at` may not send. A request about members has other senders than any other transaction. */
  refuses(words: Uint32Array, at: number, kind: "firstRequest" | "laterRequest" | "other" | "any"): boolean {
    if (this.#writers === undefined) return false;
    const account = idText<AccountId>(words, at);
    const isRequest = kind === "firstRequest" || kind === "laterRequest";
    if (!isRequest && this.#memberOf(account, words, at) !== undefined) return false;
    if (kind === "other") return true;
    const own = this.#current.byOwner.get(account);
    if (own !== undefined && (own.isAdmitted || own.isSeated)) return !own.isAdmitted;
    // OG3: an invitation is good for one request, so it gives nothing to a candidate that was rejected or a member that was removed.
    return kind === "laterRequest" || this.#sponsorOf(this.#invitations, words, at) === undefined;
  }

  #memberOf(account: AccountId, words: Uint32Array, at: number): AccountId | undefined {
    return this.#ownedBy(account) ?? this.#sponsorOf(this.#writers, words, at);
  }

  #ownedBy(account: AccountId): AccountId | undefined {
    const own = this.#current.byOwner.get(account);
    return own?.isSeated === true && own.isAdmitted ? own.id : undefined;
  }

  /** The member in the account's row, as long as it is one and has the owner that added the row (OG4). */
  #sponsorOf(table: EntryStore | undefined, words: Uint32Array, at: number): AccountId | undefined {
    copyWords(this.#key, 0, words, at, ID_WORDS);
    const slot = table?.find(this.#key) ?? 0;
    if (slot === 0) return undefined;
    table?.readValue(slot, this.#value, 0);
    const member = idText<AccountId>(this.#value, 0);
    return this.#ownedBy(idText<AccountId>(this.#value, ID_WORDS)) === member ? member : undefined;
  }

  get #current(): Roll {
    const settled = this.settled();
    const source = settled === undefined || settled.length === 0 ? this.#founders : settled;
    if (this.#roll?.source !== source) this.#roll = rollOf(source);
    return this.#roll;
  }
}

function rollOf(source: readonly Standing[]): Roll {
  const members = source.filter(({ isSeated, isAdmitted }) => isSeated && isAdmitted).map(({ id, owner }) => ({ id, owner }));
  return { source, members, byOwner: new Map(source.map((each) => [each.owner, each])) };
}

export function accountAccessOf(state: LedgerState, frame: Frame): AccountAccess {
  return {
    open(account) {
      frame.spendToWrite(0);
      const key = accountKey(account, state.options.genesis.parameters.feeAsset);
      if (state.accounts.find(key) !== 0) return true;
      if (state.isAccountTableFull || state.isSenderTableFull) return false;
      state.openAccount(key, { isIssuer: false, sender: state.nonces.find(key) });
      return true;
    },
  };
}
