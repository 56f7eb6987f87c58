/** The small controls of the trading screen: tabs, choices, amounts, named figures and a dialog. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";

interface ChoiceProps<Name extends string> {
  readonly label: string;
  readonly names: readonly Name[];
  readonly chosen: Name;
  readonly choose: (name: Name) => void;
}

/** One stop for Tab. The arrow keys choose. */
export function Tabs<Name extends string>(props: ChoiceProps<Name> & { readonly counts?: Partial<Record<Name, number>> }) {
  const { label, names, chosen, choose, counts } = props;
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? names.length - 1 : 0;
    if (step === 0) return;
    const at = (names.indexOf(chosen) + step) % names.length;
    choose(names[at] as Name);
    ((event.currentTarget as Element).children[at] as HTMLElement).focus();
  };
  return (
    <div class="tabs" role="tablist" aria-label={label} onKeyDown={onKeyDown}>
      {names.map((name) => (
        <button
          key={name}
          type="button"
          role="tab"
          aria-selected={name === chosen}
          tabIndex={name === chosen ? 0 : -1}
          onClick={() => choose(name)}
        >
          {counts?.[name] ? `${name} (${counts[name]})` : name}
        </button>
      ))}
    </div>
  );
}

/** Buttons of which one is pressed. `look` is the class. */
export function Choice<Name extends string>({ label, names, chosen, choose, look = "spans" }: ChoiceProps<Name> & { look?: string }) {
  return (
    <fieldset class={look} aria-label={label}>
      {names.map((name) => (
        <button key={name} type="button" aria-pressed={name === chosen} onClick={() => choose(name)}>
          {name}
        </button>
      ))}
    </fieldset>
  );
}

interface AmountProps {
  readonly label: string;
  readonly value: string;
  readonly edit: (value: string) => void;
  readonly hint?: string;
  /** The unit, or a control, at the right end. */
  readonly children?: ComponentChildren;
}

/** A text field, since a number field would round, and would read the decimal point by the browser's locale. */
export function Amount({ label, value, edit, hint, children }: AmountProps) {
  return (
    <div class="box">
      <label>
        <span>{label}</span>
        <input
          name={label}
          inputMode="decimal"
          autocomplete="off"
          placeholder={hint}
          value={value}
          onInput={(event) => edit(event.currentTarget.value)}
        />
      </label>
      {children}
    </div>
  );
}

export type Figure = readonly [name: string, value: ComponentChildren, tone?: string | undefined, about?: string];

/** `look` is the class: "estimate" has one figure on each line, and "stats" has them side by side. */
export function Figures({ look, figures }: { readonly look: string; readonly figures: readonly Figure[] }) {
  return (
    <dl class={look}>
      {figures.map(([name, value, tone, about]) => (
        <div key={name} title={about}>
          <dt>{name}</dt>
          <dd class={tone}>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** It is open while it is rendered. Escape, its button and a click outside call `close`, and the focus returns to where it was. */
export function Dialog({
  title,
  close,
  look = "",
  children,
}: Readonly<{ title: string; close: () => void; look?: string; children: ComponentChildren }>) {
  const frame = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = frame.current;
    dialog?.showModal();
    dialog?.querySelector("input")?.select();
    dialog?.querySelector("input")?.focus();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={frame}
      class={`sheet ${look}`}
      aria-label={title}
      onClose={({ currentTarget }) => currentTarget.isConnected && close()}
      onPointerDown={({ target }) => target === frame.current && close()}
    >
      <div>
        <header>
          <h2>{title}</h2>
          <button type="button" class="plain" aria-label="Close this dialog" onClick={close}>
            ✕
          </button>
        </header>
        {children}
      </div>
    </dialog>
  );
}

/** A preference that survives a reload, where the browser allows storage. */
export function useRemembered(name: string): readonly [value: string | undefined, remember: (value: string) => void] {
  const key = keyOf(name);
  const stored = useMemo(() => recall(name), [name]);
  const [changed, setChanged] = useState<Readonly<Record<string, string>>>({});
  const remember = (next: string): void => {
    setChanged({ ...changed, [key]: next });
    withStorage((storage) => storage.setItem(key, next));
  };
  return [changed[key] ?? stored, remember];
}

export const recall = (name: string): string | undefined => withStorage((storage) => storage.getItem(keyOf(name))) ?? undefined;

const keyOf = (name: string): string => `sealstone-${name}`;

function withStorage<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(localStorage);
  } catch {
    // Storage is blocked or full, so the preference lasts as long as the page.
    return undefined;
  }
}
