/** A modal dialog that is open while it is rendered. The browser keeps the focus inside it, and Escape closes it. */

import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";

interface DialogProps {
  readonly title: string;
  /** The label of the button that closes it. */
  readonly closing?: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

export function Dialog({ title, closing = "Close", onClose, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const heading = useId();
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    // Closing returns the focus to where it was.
    return () => dialog?.close();
  }, []);
  return (
    <dialog ref={element} class="site-dialog" aria-labelledby={heading} onCancel={onClose}>
      <h2 id={heading}>{title}</h2>
      {children}
      <button type="button" class="closing" onClick={onClose}>
        {closing}
      </button>
    </dialog>
  );
}
