/** The commands that this page sent to the testnet, as they would be typed in a terminal, with their results. */

import { useEffect } from "preact/hooks";
import type { CommandResult, TestnetControl } from "../feed/testnet.ts";
import { createStore, useStore } from "../store.ts";
import { clockText } from "../words.ts";

interface TranscriptEntry {
  readonly id: number;
  readonly atMs: number;
  readonly command: string;
  /** Undefined while the command runs. */
  readonly result: CommandResult | undefined;
}

const TOLD_MAX = 50;
/** Module state, so that it survives navigation to another panel. */
const reported = createStore<readonly TranscriptEntry[]>([]);
/** The latest command, if it has failed and the user has not dismissed that. */
const refused = createStore<{ readonly command: string; readonly text: string } | undefined>(undefined);
let count = 0;

/** Resolves to false if the command has failed. */
export async function tell(control: TestnetControl, command: string): Promise<boolean> {
  const id = count++;
  refused.set(undefined);
  reported.set([{ id, atMs: Date.now(), command, result: undefined }, ...reported.value].slice(0, TOLD_MAX));
  const result = await control.tell(command);
  reported.set(reported.value.map((each) => (each.id === id ? { ...each, result } : each)));
  if (!result.isDone) refused.set({ command, text: result.text });
  return result.isDone;
}

/** It floats over the page, since the transcript may be out of view. */
export function Refusal() {
  const latest = useStore(refused);
  useEffect(() => () => refused.set(undefined), []);
  if (latest === undefined) return null;
  return (
    <div class="refusal" role="alert">
      <p>
        <code>{latest.command}</code> failed: {latest.text}
      </p>
      <button type="button" onClick={() => refused.set(undefined)}>
        Close
      </button>
    </div>
  );
}

/** `name` is the testnet's name. The default name needs no flag. */
export const inTerminal = (command: string, name: string | undefined): string =>
  `npx sealstone testnet ${command}${name === undefined || name === "local" ? "" : ` --name ${name}`}`;

export function Transcript({ name }: { readonly name: string | undefined }) {
  const all = useStore(reported);
  return (
    <section class="panel transcript" aria-labelledby="transcript-title">
      <h2 id="transcript-title">Commands</h2>
      {all.length === 0 && <p class="soft">Each click appears here as the command that does the same from any terminal.</p>}
      <ol aria-live="polite">
        {all.map(({ id, atMs, command, result }) => (
          <li key={id}>
            <code class="command">{inTerminal(command.replace(/^help\b *(.*)/, "$1 --help").trim(), name)}</code>
            <Result result={result} />
            <time class="soft">{clockText(atMs).slice(0, 8)}</time>
          </li>
        ))}
      </ol>
    </section>
  );
}

function Result({ result }: { readonly result: CommandResult | undefined }) {
  if (result?.isDone === true && result.text.includes("\n")) return <pre>{result.text}</pre>;
  return <p class={result?.isDone === false ? "warn" : "soft"}>{result?.text ?? "…"}</p>;
}
