/** The customer's account: its id, the state of its agents, its seed, and logging out. */

import { dateText } from "../words.ts";
import { type CustomerSession, canTrade } from "./customer_session.ts";
import { Dialog } from "./dialog.tsx";
import { SaveSeed } from "./save_seed.tsx";
import type { Login } from "./stored_login.ts";
import { useAction } from "./use_action.tsx";

interface AccountProps {
  readonly session: CustomerSession;
  readonly login: Login;
  readonly onClose: () => void;
}

export function AccountDialog({ session, login, onClose }: AccountProps) {
  const { account, method, tillMs } = login;
  const { run, isBusy, outcome } = useAction();
  const logOut = (): void => {
    onClose();
    void session.logOut();
  };
  return (
    <Dialog title="Your account" onClose={onClose}>
      <h3>Account id</h3>
      <code class="account-id">{account}</code>
      <h3>Login</h3>
      {method.type === "wallet" ? (
        <p>
          {method.name} <code>{method.address}</code>
        </p>
      ) : (
        <p>Passkey</p>
      )}
      <h3>Trading</h3>
      <p class="soft">
        {canTrade(login)
          ? `This browser can trade without a prompt until ${dateText(tillMs)}. It cannot withdraw without you.`
          : "After your first deposit, one prompt lets this browser trade for seven days."}
      </p>
      <div>
        <button type="button" aria-disabled={isBusy} onClick={() => run(session.enableTrading)}>
          {canTrade(login) ? "Renew for seven days" : "Enable trading"}
        </button>
        {outcome}
      </div>
      <h3>Backup</h3>
      <p class="soft">The seed opens your account without your {method.type}, and without this site.</p>
      <SaveSeed session={session} />
      <h3>Log out</h3>
      <p class="soft">This destroys this browser's trading keys. Your orders and positions stay.</p>
      <div>
        <button type="button" onClick={logOut}>
          Log out
        </button>
      </div>
    </Dialog>
  );
}
