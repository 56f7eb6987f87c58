/** A form for each operation of a module. It sends as a test account, or with a seed that the user enters. */

import { useState } from "preact/hooks";
import type { Layout } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { useResponse } from "../explorer/use_response.ts";
import { Icon } from "../look/icon.tsx";
import { SendButton, SendingNote } from "../look/send_button.tsx";
import { sendTask } from "../sending.ts";
import { shortHash } from "../words.ts";
import { ACCOUNTS_LIST, Inputs, typedIn } from "./inputs.tsx";
import type { OperationTask, Sent } from "./send_operation.ts";
import type { ShownModule } from "./shown_module.ts";
import { valuesOf } from "./typed_values.ts";
import { Fields } from "./values.tsx";

const ACCOUNTS_MAX = 64;
/** With more operations, only the first form starts open. */
const OPEN_FORMS_MAX = 3;
const OWN = "own";
const testAccounts = t.object({ accounts: t.list(t.object({ id: t.account, seed: t.hash }), ACCOUNTS_MAX) });

export function Operations({ module, hasTestAccounts }: { readonly module: ShownModule; readonly hasTestAccounts: boolean }) {
  const operations = Object.values(module.api.operations);
  const response = useResponse(hasTestAccounts && operations.length > 0 ? "accounts" : undefined, testAccounts.read);
  const [chosen, choose] = useState("0");
  const [ownSeed, setOwnSeed] = useState("");
  if (operations.length === 0) return null;
  const accounts = response?.accounts ?? [];
  const isLoading = hasTestAccounts && response === undefined;
  const seed = isLoading ? undefined : (accounts[Number(chosen)]?.seed ?? ownSeed.trim().toLowerCase());
  return (
    <section class="panel" aria-label="Operations">
      <h2>Operations</h2>
      <div class="fields">
        {accounts.length > 0 && (
          <label>
            Send as
            <select value={chosen} onChange={(event) => choose(event.currentTarget.value)}>
              {accounts.map(({ id }, index) => (
                <option key={id} value={index}>
                  Test account {index} ({shortHash(id)})
                </option>
              ))}
              <option value={OWN}>Another account</option>
            </select>
          </label>
        )}
        {!isLoading && accounts[Number(chosen)] === undefined && <SeedInput seed={ownSeed} setSeed={setOwnSeed} />}
      </div>
      <datalist id={ACCOUNTS_LIST}>
        {accounts.map(({ id }, index) => (
          <option key={id} value={id} label={`Test account ${index}`} />
        ))}
      </datalist>
      <SendingNote />
      {operations.map((operation, index) => (
        <details key={operation.name} class="member" open={index === 0 || operations.length <= OPEN_FORMS_MAX}>
          <summary>{operation.name}</summary>
          <OperationForm module={module} operation={operation} seed={seed} />
        </details>
      ))}
    </section>
  );
}

function SeedInput({ seed, setSeed }: { readonly seed: string; readonly setSeed: (seed: string) => void }) {
  return (
    <label class="account">
      Seed of your account
      <input
        type="password"
        value={seed}
        onInput={(event) => setSeed(event.currentTarget.value)}
        placeholder="64 hex digits"
        autocomplete="off"
      />
      The seed stays in this tab's memory. The node serves this page and could change it, so enter a seed only at a node that you run.
    </label>
  );
}

interface FormProps {
  readonly module: ShownModule;
  readonly operation: Layout;
  /** Undefined until the test accounts are known. */
  readonly seed: string | undefined;
}

function OperationForm({ module: { node, declaration, api }, operation: { name, fields }, seed }: FormProps) {
  const [outcome, setOutcome] = useState<Sent | "sending" | undefined>(undefined);
  const onSubmit = (event: SubmitEvent): void => {
    const read = valuesOf(fields, typedIn(event));
    if (outcome === "sending" || seed === undefined) return;
    if ("error" in read) return setOutcome({ isDone: false, text: read.error });
    setOutcome("sending");
    const task: OperationTask = { type: "operation", declaration, name, values: read.values, seed };
    void sendTask<Sent>(node, task, { check: "the tables" }).then(setOutcome);
  };
  return (
    <form aria-label={name} onSubmit={onSubmit}>
      <div class="fields">
        <Inputs fields={fields} />
        <SendButton look="main" isDisabled={outcome === "sending" || seed === undefined}>
          Send
        </SendButton>
      </div>
      <div role="status">
        {outcome === "sending" ? "Sending…" : outcome && <Result sent={outcome} />}
        {typeof outcome === "object" && outcome.reply && <Fields schemas={api.replies?.[name]} json={outcome.reply} />}
      </div>
    </form>
  );
}

function Result({ sent: { isDone, isPending, isProven, text, hash } }: { readonly sent: Sent }) {
  return (
    <p>
      <span class={isDone ? "succeeded" : isPending ? "warn" : "failed"}>{text}</span>{" "}
      {hash !== undefined && <a href={`#/transaction/${hash}`}>Transaction {shortHash(hash)}</a>}{" "}
      {isProven && (
        <span class="seal proven">
          <Icon name="proven" /> verified in your browser
        </span>
      )}
    </p>
  );
}
