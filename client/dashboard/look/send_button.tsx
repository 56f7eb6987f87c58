/** LG16: the button of a form that sends a transaction, and the line that says why it is off. */

import type { ComponentChildren } from "preact";
import { SENDING_IS_OFF, useMaySend } from "../sending.ts";

interface SendButtonProps {
  /** The form has a reason of its own not to send. */
  readonly isDisabled?: boolean;
  /** The class. */
  readonly look?: string;
  /** Tells the buttons of one form apart, as its field `act`. */
  readonly act?: string;
  readonly children: ComponentChildren;
}

export function SendButton({ isDisabled = false, look, act, children }: SendButtonProps) {
  const maySend = useMaySend();
  return (
    <button type="submit" class={look} name={act && "act"} value={act} aria-disabled={isDisabled || !maySend}>
      {children}
    </button>
  );
}

export const SendingNote = () => (useMaySend() ? null : <p class="warn">{SENDING_IS_OFF}</p>);
