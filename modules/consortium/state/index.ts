/** The handlers by which a member invites candidates and names its writers (OG4). The kernel decides from them who may send (OG2). */

import { decoded, implement, type ModuleContext, type ModuleState } from "../../../ledger/modules/interface.ts";
import type { AccountAccess } from "../../../ledger/modules/membership.ts";
import { fromHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { LONG_KINDS } from "../../../types/modules/long_operation.ts";
import { consortium, INVITATIONS_MAX, WRITERS_MAX, writerConsentBytes } from "../api.ts";

const SIGNATURE_BYTES = 64;
const ZERO_ACCOUNT = "0".repeat(64);
const LIMITS = { writers: WRITERS_MAX, invitations: INVITATIONS_MAX } as const;

const handlers = implement(consortium, (context: ModuleContext<typeof consortium> & { readonly accounts: AccountAccess }) => {
  const { tables, sender, members, accounts, block, emit } = context;
  const ownMember = (): AccountId | undefined => members.list().find(({ owner }) => owner === sender.id)?.id;

  /** OG5: opens the account, and counts its row against the member's limit. */
  function add(table: keyof typeof LIMITS, row: { readonly member: AccountId; readonly account: AccountId }) {
    const { member, account } = row;
    if (account === ZERO_ACCOUNT) return "badAccount";
    const added = tables.added.get({ member }) ?? { writers: 0, invitations: 0 };
    if (added[table] >= LIMITS[table]) return "limitReached";
    if (!accounts.open(account)) return "accountTableFull";
    tables.added.put({ member }, { ...added, [table]: added[table] + 1 });
    tables[table].put({ account }, { member, owner: sender.id });
    emit[table === "writers" ? "writerAdded" : "invited"](row);
    return "ok";
  }

  return {
    activate({ fromVersion }) {
      if (!fromVersion && block.height > 0) throw new RangeError("only a genesis can make a chain a consortium");
    },
    // OG1: the bank's operations would open accounts and register assets for nothing.
    admit: ({ kind }) => kind === LONG_KINDS.head,
    operations: {
      invite: decoded(context, "invite", ({ account }) => {
        const member = ownMember();
        if (member === undefined) return "notOwner";
        // OG3: a member that is about to be removed must not take another one's invitation with it.
        const row = tables.invitations.get({ account });
        const isInvited = members.list().some(({ id, owner }) => id === row?.member && owner === row.owner);
        return isInvited ? "ok" : add("invitations", { member, account });
      }),
      addWriter: decoded(context, "addWriter", ({ account, consent }) => {
        const member = ownMember();
        if (member === undefined) return "notOwner";
        const hasConsent =
          consent.length === SIGNATURE_BYTES && context.verifyEd25519(fromHex(account), writerConsentBytes(member), consent);
        if (!hasConsent) return "noConsent";
        const row = tables.writers.get({ account });
        if (row !== undefined && row.member !== member) return "taken";
        return row?.owner === sender.id ? "ok" : add("writers", { member, account });
      }),
      removeWriter: decoded(context, "removeWriter", ({ account }) => {
        const member = ownMember();
        if (member === undefined) return "notOwner";
        if (tables.writers.get({ account })?.member !== member) return "notWriter";
        tables.writers.delete({ account });
        emit.writerRemoved({ member, account });
        return "ok";
      }),
    },
  };
});

export const state: ModuleState = { ...handlers, opensAccounts: true };
