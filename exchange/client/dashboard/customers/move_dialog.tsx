/** LG9: moves the account to a new key. The customer chooses the new login, saves its recovery key, and confirms with the old login. */

import { useState } from "preact/hooks";
import type { Done } from "../../../../client/dashboard/session.ts";
import type { VenueJson } from "../../venue_site.ts";
import type { CustomerSession } from "./customer_session.ts";
import { Dialog } from "./dialog.tsx";
import { WalletChoice } from "./login_dialog.tsx";
import { LoginError } from "./login_error.ts";
import { offersNewPasskeys } from "./passkeys.ts";
import { RecoveryKey } from "./save_seed.tsx";
import type { LoginChoice, Secret } from "./secrets.ts";
import type { Login } from "./stored_login.ts";
import { useAction } from "./use_action.tsx";

interface MoveProps {
  readonly venue: VenueJson;
  readonly session: CustomerSession;
  readonly login: Login;
  readonly onClose: () => void;
}

export function MoveDialog({ venue, session, login, onClose }: MoveProps) {
  const [next, setNext] = useState<Secret | undefined>(undefined);
  const { run, isBusy, outcome } = useAction();
  async function obtain(choice: LoginChoice): Promise<Done> {
    const secret = await session.chooseKey(login, choice);
    if (secret instanceof LoginError) return { isDone: false, text: secret.message };
    setNext(secret);
    return { isDone: true, text: "" };
  }
  const choose = (choice: LoginChoice): void => run(() => obtain(choice));
  const [isRefused, setRefused] = useState(false);
  async function move(secret: Secret, force = false): Promise<Done> {
    const done = await session.moveTo(secret, { force });
    if (done.canForce === true) setRefused(true);
    return done;
  }
  const hasMoved = next !== undefined && next.signingKey === login.signingKey;
  return (
    <Dialog title="Move to a new key" onClose={onClose}>
      {next === undefined && (
        <>
          <p>Your account keeps its id, money, positions and orders. Your present login, its recovery key and all sessions stop working.</p>
          {venue.custody !== undefined && <p>Your exit address becomes that of the new wallet. Without a wallet, it is removed.</p>}
          <h3>To another address of a wallet</h3>
          <p class="soft">Select that address in the wallet first.</p>
          <WalletChoice onChoice={choose} />
          <h3>Without a wallet</h3>
          <div class="choices">
            {offersNewPasskeys(venue) && (
              <button type="button" onClick={() => choose("newPasskey")}>
                A new passkey
              </button>
            )}
            <button type="button" onClick={() => choose("newRecoveryKey")}>
              A recovery key alone
            </button>
          </div>
        </>
      )}
      {next !== undefined && !hasMoved && (
        <RecoveryKey
          seed={next.seed}
          publicKey={next.signingKey}
          next={isBusy ? "Moving…" : "Move my account"}
          onSaved={() => run(() => move(next))}
        />
      )}
      {outcome}
      {next !== undefined && isRefused && !hasMoved && (
        <button type="button" disabled={isBusy} onClick={() => run(() => move(next, true))}>
          Move anyway
        </button>
      )}
      {hasMoved && <p class="soft">If somebody else had the old key, check your open orders and withdrawals.</p>}
    </Dialog>
  );
}
