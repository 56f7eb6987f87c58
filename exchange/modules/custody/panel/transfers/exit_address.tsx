/** LG11: the address to which a wind-down pays the account's money. */

import { useState } from "preact/hooks";
import { sendTask } from "../../../../../client/dashboard/sending.ts";
import type { Done } from "../../../../../client/dashboard/session.ts";
import type { OwnerUpkeep } from "../../../../client/dashboard/customers/customer_session.ts";
import { useAction } from "../../../../client/dashboard/customers/use_action.tsx";
import { checksummed } from "../../crypto/address.ts";
import { recipientOf, type TransfersContext } from "./context.ts";
import type { Exit, ExitTask, SetExitTask } from "./tasks.ts";
import { useOwnTask } from "./use_own_task.ts";

const EVERY_MS = 8_000;

/** LG11: an account without an exit address gets its wallet's. A move replaces it, since the old wallet or key may be a thief's. */
export const keepExitAddress: OwnerUpkeep = async ({ venue, node, login: { method, payer }, seed, hasMoved }) => {
  if (venue.custody === undefined) return { isDone: true, text: "" };
  const task: SetExitTask = { type: "setExit", seed, address: method.type === "wallet" ? method.address : payer, mayReplace: hasMoved };
  const done = await sendTask(node, task, { mayRunLate: true });
  return done.isDone ? done : { isDone: false, text: "Your exit address could not be changed. Check it under Transfers." };
};

export function ExitAddress({ context }: { readonly context: TransfersContext }) {
  const { node, session, login, payer } = context;
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const { run, isBusy, outcome } = useAction();
  const question: ExitTask = { type: "exit", account: login.account };
  const exit = useOwnTask<Exit>(node, question, { everyMs: EVERY_MS });
  const text = typed ?? (exit?.address === undefined ? payer?.address : undefined) ?? "";

  async function set(): Promise<Done> {
    const address = recipientOf(context, text);
    return await session.withSeed(`Make ${address} your exit address`, (seed) => {
      const task: SetExitTask = { type: "setExit", seed, address, mayReplace: true };
      return sendTask(node, task, { mayRunLate: true });
    });
  }

  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    run(set);
  };
  if (exit === undefined) return null;
  return (
    <section class="panel transfer-form" aria-label="Exit address">
      <h2>Exit address</h2>
      {exit.address === undefined ? (
        <p class="warn">
          You have none yet. If the venue closes for good, you would need your recovery key and the command line to claim your money.
        </p>
      ) : (
        <p>
          If the venue closes for good, your money goes to <code>{checksummed(exit.address)}</code>
        </p>
      )}
      <details open={exit.address === undefined}>
        <summary>{exit.address === undefined ? "Set it" : "Change it"}</summary>
        <form onSubmit={submit}>
          <label>
            An address of your own
            <input
              required
              autocomplete="off"
              spellcheck={false}
              placeholder="0x…"
              value={text}
              onInput={(event) => setTyped(event.currentTarget.value)}
            />
          </label>
          <button type="submit" aria-disabled={isBusy}>
            Set the exit address
          </button>
        </form>
      </details>
      {outcome}
    </section>
  );
}
