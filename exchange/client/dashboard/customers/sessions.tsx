/** LG5: all that can trade for the account without its key, and the way to end it all. */

import { loadJson, usePolled } from "../../../../client/dashboard/use_polled.ts";
import { dateText } from "../../../../client/dashboard/words.ts";
import { agentsRoute } from "../../../types/markets/history_routes.ts";
import { sessionsOf } from "./agent_terms.ts";
import type { CustomerSession } from "./customer_session.ts";
import { Dialog } from "./dialog.tsx";
import type { Login } from "./stored_login.ts";
import { useAction } from "./use_action.tsx";

interface SessionsProps {
  readonly node: string;
  readonly session: CustomerSession;
  readonly login: Login;
}

const EVERY_MS = 3_000;

export function Sessions({ node, session, login }: SessionsProps) {
  const { account, agents } = login;
  const { run, isBusy, outcome } = useAction();
  const { value, staleSinceMs } = usePolled(
    account,
    loadJson(`${node}/v1/accounts/${account}/agents`, agentsRoute.response.read),
    EVERY_MS,
  );
  const sessions = value ? sessionsOf(value.agents, { own: agents.map(({ id }) => id), nowMs: value.timeMs }) : undefined;
  return (
    <>
      {sessions === undefined && staleSinceMs === undefined && <p class="soft">Loading…</p>}
      {staleSinceMs !== undefined && <p class="warn">No node lists your sessions at present.</p>}
      {sessions?.length === 0 && <p class="soft">Nothing can trade without you.</p>}
      <ul class="sessions" aria-label="Sessions">
        {sessions?.map(({ key, isOwn, tillMs }) => (
          <li key={key}>
            <span>{isOwn ? "This browser" : `Other browser or bot ${key.slice(0, 6)}`}</span>
            <small>{tillMs === 0 ? "without an end" : `until ${dateText(tillMs)}`}</small>
          </li>
        ))}
      </ul>
      <div>
        <button type="button" aria-disabled={isBusy} onClick={() => run(() => session.endAllSessions(login))}>
          End all sessions
        </button>
        {outcome}
      </div>
    </>
  );
}

export function UnfinishedLogout(props: SessionsProps) {
  return (
    <Dialog title="Your session may still trade" onClose={() => props.session.unfinishedLogout.set(undefined)}>
      <p>This browser's keys are deleted, but their rights could not be ended. A copy of them could still trade for you.</p>
      <Sessions {...props} />
    </Dialog>
  );
}
