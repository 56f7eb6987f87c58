/** The choice between the browser's wallets, a passkey and a recovery key. */

import { useStore } from "../../../../client/dashboard/store.ts";
import type { VenueJson } from "../../venue_site.ts";
import type { CustomerSession } from "./customer_session.ts";
import { Dialog } from "./dialog.tsx";
import { hasPasskeys, offersNewPasskeys } from "./passkeys.ts";
import type { LoginChoice } from "./secrets.ts";
import { useAction } from "./use_action.tsx";
import { type Wallet, wallets } from "./wallets.ts";

export function LoginDialog({ session, venue }: { readonly session: CustomerSession; readonly venue: VenueJson }) {
  const { run, outcome } = useAction();
  const choose = (choice: LoginChoice): void => run(() => session.logInWith(choice));
  return (
    <Dialog title={`Log in to ${venue.name}`} onClose={() => session.isLoginOpen.set(false)}>
      <h3>With a wallet</h3>
      <WalletChoice onChoice={choose} />
      {hasPasskeys() && (
        <>
          <h3>With a passkey</h3>
          <div class="choices">
            <button type="button" onClick={() => choose("passkey")}>
              Use my passkey
            </button>
            {offersNewPasskeys(venue) && (
              <button type="button" onClick={() => choose("newPasskey")}>
                Create a passkey for a new account
              </button>
            )}
          </div>
        </>
      )}
      <h3>Without either</h3>
      <div class="choices">
        <button type="button" onClick={() => choose("recoveryKey")}>
          Use my recovery key
        </button>
      </div>
      {outcome}
      <p class="soft">
        Your wallet's signature is the key to your account. Give it only to <strong>{location.host}</strong>. Orders need no further prompt.
      </p>
    </Dialog>
  );
}

export function WalletChoice({ onChoice }: { readonly onChoice: (wallet: Wallet) => void }) {
  const found = useStore(wallets);
  if (found.length === 0) return <p class="soft">This browser has no wallet. Install one, or open this site in your wallet's app.</p>;
  return (
    <div class="choices">
      {found.map((wallet) => (
        <button key={wallet.rdns} type="button" onClick={() => onChoice(wallet)}>
          {wallet.icon !== undefined && <img src={wallet.icon} alt="" width={24} height={24} />}
          {wallet.name}
        </button>
      ))}
    </div>
  );
}
