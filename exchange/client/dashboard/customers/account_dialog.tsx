/** The customer's account: its id, its sessions, its recovery key, a new key, and logging out. */

import { useState } from "preact/hooks";
import { dateText } from "../../../../client/dashboard/words.ts";
import type { VenueJson } from "../../venue_site.ts";
import { type CustomerSession, canTrade } from "./customer_session.ts";
import { Dialog } from "./dialog.tsx";
import { MoveDialog } from "./move_dialog.tsx";
import { SaveSeed } from "./save_seed.tsx";
import { Sessions } from "./sessions.tsx";
import type { Login } from "./stored_login.ts";
import { useAction } from "./use_action.tsx";

interface AccountProps {
  readonly venue: VenueJson;
  readonly node: string;
  readonly session: CustomerSession;
  readonly login: Login;
  readonly onClose: () => void;
}

export function AccountDialog({ venue, node, session, login, onClose }: AccountProps) {
  const { account, method, tillMs } = login;
  const { run, isBusy, outcome } = useAction();
  const [isMoving, setMoving] = useState(false);
  const logOut = (): void => {
    onClose();
    void session.logOut();
  };
  if (isMoving) return <MoveDialog venue={venue} session={session} login={login} onClose={onClose} />;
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
        <p>{method.type === "passkey" ? "Passkey" : "Recovery key"}</p>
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
      <h3>Sessions</h3>
      <Sessions node={node} session={session} login={login} />
      <h3>Your key</h3>
      <p class="soft">The recovery key opens your account without a wallet or a passkey, and also without this site.</p>
      <SaveSeed session={session} />
      {venue.modules.includes("rekey") && (
        <div>
          <button type="button" onClick={() => setMoving(true)}>
            Move to a new key
          </button>
        </div>
      )}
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
