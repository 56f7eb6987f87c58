/** LG8: gives the customer the account's recovery key, as the file that the commands read. It is in memory only while this is shown. */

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
  const confirm = (): void => {
    setSeed(undefined);
    void session.note({ mustSaveSeed: false });
  };
  const { account = "", signingKey = account } = session.login.value ?? {};
  if (seed !== undefined) return <RecoveryKey seed={seed} publicKey={signingKey} next="Continue" onSaved={confirm} />;
  return (
    <div>
      <button type="button" onClick={() => run(() => session.withSeed("Show the recovery key", show))}>
        Save the recovery key
      </button>
      {outcome}
    </div>
  );
}

interface KeyProps {
  readonly seed: string;
  /** It names the file, so that a new key does not replace the old one. */
  readonly publicKey: string;
  /** The label of the button that goes on. */
  readonly next: string;
  readonly onSaved: () => void;
}

export function RecoveryKey({ seed, publicKey, next, onSaved }: KeyProps) {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    onSaved();
  };
  return (
    <form class="seed" onSubmit={submit}>
      <p>
        Whoever has this recovery key can take all your money. Keep it offline or in a password manager, and enter it only at{" "}
        {location.host}.
      </p>
      <code>{seed}</code>
      <button type="button" onClick={() => download(seed, `${location.hostname}-${publicKey.slice(0, 8)}.seed`)}>
        Download it as a file
      </button>
      <label>
        <input type="checkbox" required /> I have saved it
      </label>
      <button type="submit" class="main">
        {next}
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
