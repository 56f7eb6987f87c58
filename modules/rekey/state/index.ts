/** The handler that gives an account a new key. The account stays as it is: the kernel reads the table `keys` for each transaction (AK1). */

import type { SenderAccess } from "../../../ledger/modules/account_keys.ts";
import { decoded, implement, type ModuleContext, type ModuleState } from "../../../ledger/modules/interface.ts";
import { fromHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { keyChangeSigningBytes, rekey } from "../api.ts";

const SIGNATURE_BYTES = 64;
/** AK8: longer than a proposed block waits for its execution. */
const RETIRED_PAYS_MS = 10_000;

const handlers = implement(rekey, (context: ModuleContext<typeof rekey> & { readonly senders: SenderAccess }) => {
  const { tables, sender, senders, chainId, block, changes, emit } = context;
  const keyOf = (account: AccountId): AccountId => tables.accounts.get({ account })?.key ?? account;
  return {
    operations: {
      change: decoded(context, "change", ({ account, key, consent, approval }) => {
        const isOwn = sender.id === account;
        const message = keyChangeSigningBytes({ chainId, account, key });
        const isSignedBy = (signer: AccountId, signature: Uint8Array): boolean =>
          signature.length === SIGNATURE_BYTES && context.verifyEd25519(fromHex(signer), message, signature);
        // AK5: a key would get around the code that controls such an account.
        if (sender.isInCall || !senders.hasNonceWindow(sender.id)) return "keylessSender";
        if (!isSignedBy(key, consent)) return "noConsent";
        if (tables.keys.has({ key }) || senders.hasNonceWindow(key)) return "keyInUse";
        const secondKey = senders.secondKeyOf(account);
        if (key === secondKey) return "keyInUse";
        // AK19: a rescue could no longer pay the safe account.
        if (changes.keysAreNoPayees && key === senders.safeAccountOf(account)) return "keyInUse";
        // AK4, AK8: one of the two keys sends, and the other approves.
        if (!isOwn && sender.id !== secondKey) return "noApproval";
        const approver = isOwn ? secondKey : account;
        if (approver !== undefined && !isSignedBy(keyOf(approver), approval)) return "noApproval";
        // AK4, AK10: what a thief has set up for the account must not outlive its key.
        senders.strikeWaitingChange(account);
        tables.keys.put({ key: keyOf(account) }, { account, isRetired: true, paysUntilMs: isOwn ? 0 : block.timeMs + RETIRED_PAYS_MS });
        tables.keys.put({ key }, { account, isRetired: false, paysUntilMs: 0 });
        tables.accounts.put({ account }, { key });
        if (changes.keysAreNoPayees) senders.takeOverBalances({ key, account });
        senders.onKeyChange(account);
        emit.changed({ account, key });
        return "ok";
      }),
    },
  };
});

export const state: ModuleState = { ...handlers, changesKeys: true };
