/** LG15: the question before an order that is far from the market. */

import { useState } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../../client/dashboard/look/send_button.tsx";
import { Dialog } from "./controls.tsx";

/** `ask` sends at once if there is no question. The focus starts on the dialog's way out, so a second Enter sends nothing. */
export function useConfirmation() {
  const [asked, setAsked] = useState<Readonly<{ question: string; send: () => void }> | undefined>(undefined);
  const ask = (question: string | undefined, send: () => void): void => (question === undefined ? send() : setAsked({ question, send }));
  const close = (): void => setAsked(undefined);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    close();
    asked?.send();
  };
  const dialog = asked && (
    <Dialog title="Check the price" close={close}>
      <form onSubmit={submit}>
        <p>{asked.question}</p>
        <button type="button" class="main" onClick={close}>
          Go back
        </button>
        <SendButton>Send anyway</SendButton>
        <SendingNote />
      </form>
    </Dialog>
  );
  return { ask, dialog };
}
