/** An independent model of the handlers, written from OG1 and OG3 to OG5. Who may send is modelled with the kernel (OG2). */

import { decoded, implement, type ModuleContext } from "../../../ledger/modules/interface.ts";
import { asciiBytes, concatBytes, fromHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { consortium } from "../api.ts";

type Context = ModuleContext<typeof consortium> & { readonly accounts: { open(account: AccountId): boolean } };

const TAG = concatBytes([asciiBytes("sls/writer/1"), new Uint8Array(4)]);
const LONG_OPERATION = 128;

export const model = {
  ...implement(consortium, (context: Context) => {
    const { tables, emit } = context;
    const memberOfSender = (): AccountId | undefined => context.members.list().find(({ owner }) => owner === context.sender.id)?.id;
    const addedBy = (member: AccountId) => tables.added.get({ member }) ?? { writers: 0, invitations: 0 };
    return {
      admit: ({ kind }) => kind === LONG_OPERATION,
      operations: {
        invite: decoded(context, "invite", ({ account }) => {
          const member = memberOfSender();
          if (member === undefined) return "notOwner";
          const owners = new Map(context.members.list().map(({ id, owner }) => [id, owner]));
          const row = tables.invitations.get({ account });
          if (row !== undefined && owners.get(row.member) === row.owner) return "ok";
          if (/^0+$/.test(account)) return "badAccount";
          const { writers, invitations } = addedBy(member);
          if (invitations === 32) return "limitReached";
          context.accounts.open(account);
          tables.added.put({ member }, { writers, invitations: invitations + 1 });
          tables.invitations.put({ account }, { member, owner: context.sender.id });
          emit.invited({ member, account });
          return "ok";
        }),
        addWriter: decoded(context, "addWriter", ({ account, consent }) => {
          const member = memberOfSender();
          if (member === undefined) return "notOwner";
          if (consent.length !== 64 || !context.verifyEd25519(fromHex(account), concatBytes([TAG, fromHex(member)]), consent))
            return "noConsent";
          const row = tables.writers.get({ account });
          if (row !== undefined && row.member !== member) return "taken";
          if (row?.owner === context.sender.id) return "ok";
          const { writers, invitations } = addedBy(member);
          if (writers === 4_096) return "limitReached";
          context.accounts.open(account);
          tables.added.put({ member }, { writers: writers + 1, invitations });
          tables.writers.put({ account }, { member, owner: context.sender.id });
          emit.writerAdded({ member, account });
          return "ok";
        }),
        removeWriter: decoded(context, "removeWriter", ({ account }) => {
          const member = memberOfSender();
          if (member === undefined) return "notOwner";
          if (tables.writers.get({ account })?.member !== member) return "notWriter";
          tables.writers.delete({ account });
          emit.writerRemoved({ member, account });
          return "ok";
        }),
      },
    };
  }),
  opensAccounts: true,
};
