/** The open prompt: the wait for a wallet or a passkey, or the form for a recovery key (LG8). */

import { useEffect, useRef, useState } from "preact/hooks";
import { Dialog } from "./dialog.tsx";
import { textOfFile } from "./file_text.ts";
import type { Prompt } from "./prompts.ts";

const KEY_FILE_BYTES_MAX = 1_024;

export function PromptDialog({ prompt: { purpose, text, cancel, onKey } }: { readonly prompt: Prompt }) {
  return (
    <Dialog title={purpose} closing="Cancel" onClose={cancel}>
      <p role="status" class="waiting">
        {text}
      </p>
      {onKey !== undefined && <KeyForm onKey={onKey} />}
    </Dialog>
  );
}

function KeyForm({ onKey }: { readonly onKey: (text: string) => void }) {
  const [text, setText] = useState("");
  const field = useRef<HTMLInputElement>(null);
  // The dialog may have opened before this form, with the focus on Cancel.
  useEffect(() => field.current?.focus(), []);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    onKey(text);
  };
  const read = (file: File | undefined): void => void (file && textOfFile(file.slice(0, KEY_FILE_BYTES_MAX)).then(onKey, () => onKey("")));
  return (
    <form class="key-form" onSubmit={submit}>
      <label>
        Recovery key
        <input
          ref={field}
          type="password"
          required
          autocomplete="current-password"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
      <label>
        Or its file
        <input type="file" onChange={(event) => read(event.currentTarget.files?.[0])} />
      </label>
      <button type="submit" class="main">
        Confirm
      </button>
    </form>
  );
}
