/** LG3: gives the customer the account's seed, as the file that the commands read. It is in memory only while this is shown. */

import { useState } from "preact/hooks";
import type { CustomerSession } from "./customer_session.ts";
import { useAction } from "./use_action.tsx";

export function SaveSeed({ session }: { readonly session: CustomerSession }) {
  const [seed, setSeed] = useState<string | undefined>(undefined);
  const { run, outcome } = useAction();
  const show = async (derived: string) => {
    setSeed(derived);
    return { isDone: true, text: "" };
  };
  const confirm = (event: SubmitEvent): void => {
    event.preventDefault();
    setSeed(undefined);
    void session.noteSeedSaved();
  };
  if (seed === undefined)
    return (
      <div>
        <button type="button" onClick={() => run(() => session.withSeed("Show the seed", show))}>
          Save the seed
        </button>
        {outcome}
      </div>
    );
  return (
    <form class="seed" onSubmit={confirm}>
      <p>Whoever has this seed can take all your money. Keep it offline or in a password manager. The venue never asks for it.</p>
      <code>{seed}</code>
      <button type="button" onClick={() => download(seed, `${location.hostname}-${session.account.value?.slice(0, 8)}.seed`)}>
        Download it as a file
      </button>
      <label>
        <input type="checkbox" required /> I have saved it
      </label>
      <button type="submit" class="main">
        Continue
      </button>
    </form>
  );
}

/** A data URL would put the seed into the browser's list of downloads. */
function download(seed: string, name: string): void {
  const href = URL.createObjectURL(new Blob([`${seed}\n`], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}
