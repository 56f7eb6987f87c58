/** The navigation: a link for each panel without a group, and a menu for each group. */

import { useEffect, useRef } from "preact/hooks";
import { PANEL_GROUPS, type Panel } from "./panel.ts";

export function Navigation({ panels, open }: { readonly panels: readonly Panel[]; readonly open: Panel }) {
  const frame = useRef<HTMLElement>(null);
  useEffect(() => closeMenusOf(frame.current as HTMLElement), []);
  const linkOf = (panel: Panel) => (
    <a key={panel.pages[0]} href={`#/${panel.pages[0]}`} aria-current={panel === open ? "page" : undefined}>
      {panel.name}
    </a>
  );
  return (
    <nav ref={frame} class="sections" aria-label="Sections">
      {panels.filter(({ group }) => group === undefined).map(linkOf)}
      {PANEL_GROUPS.map((group) => {
        const members = panels.filter((panel) => panel.group === group).sort((left, right) => (left.name < right.name ? -1 : 1));
        return (
          members.length > 0 && (
            <details key={group} name="sections">
              <summary aria-current={open.group === group || undefined}>{group}</summary>
              <div>{members.map(linkOf)}</div>
            </details>
          )
        );
      })}
    </nav>
  );
}

/** A menu closes on Escape, on a choice, and when a click or the focus goes elsewhere. Returns the function that ends this. */
function closeMenusOf(navigation: HTMLElement): () => void {
  const close = (event: Event): void => {
    const menu = navigation.querySelector<HTMLDetailsElement>("[open]");
    if (menu === null) return;
    const target = event.target as Element;
    const isInside = menu.contains(target);
    const isChoice = event.type === "click" && target.matches("a");
    if (event instanceof KeyboardEvent ? event.key !== "Escape" : isInside && !isChoice) return;
    menu.open = false;
    // The link that has the focus is hidden now.
    if (isInside) menu.querySelector("summary")?.focus();
  };
  const ending = new AbortController();
  for (const type of ["click", "focusin", "keydown"]) addEventListener(type, close, { signal: ending.signal });
  return () => ending.abort();
}
