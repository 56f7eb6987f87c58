/** The node from which a page reads: its name, the choice of another, and the warning that it is behind or does not respond. */

import type { Feed } from "./feed/feed.ts";
import { createStore, useStore } from "./store.ts";
import { capitalized, countOf } from "./words.ts";

/** Such as "v2" or "This node", for the start of a sentence. */
export const sourceName = createStore("This node");

/** Why each request of the open page has failed, until it succeeds. */
export const failures = createStore<ReadonlyMap<object, string>>(new Map());

export function noteFailure(request: object, why: string | undefined): void {
  if (failures.value.get(request) === why) return;
  const others = [...failures.value].filter(([each]) => each !== request);
  failures.set(new Map(why === undefined ? others : [...others, [request, why]]));
}

export function nameSource({ state }: Feed): void {
  state.follow(() => {
    const { nodes, viewpoint } = state.value;
    const name = nodes[viewpoint]?.name ?? "";
    const shown = /^v\d/.test(name) ? name : capitalized(name);
    if (shown !== "" && shown !== sourceName.value) sourceName.set(shown);
  });
}

export function NodeChoice({ feed, label }: { readonly feed: Feed; readonly label: string }) {
  const { nodes, viewpoint, isChosen } = useStore(feed.state);
  if (nodes.length < 2) return null;
  const choose = (value: string): void => feed.watch(value === "" ? undefined : Number(value));
  return (
    <label class="source">
      {label}{" "}
      <select value={isChosen ? viewpoint : ""} onChange={(event) => choose(event.currentTarget.value)}>
        <option value="">{isChosen ? "automatic" : `${nodes[viewpoint]?.name} (automatic)`}</option>
        {nodes.map(({ path, name }, index) => (
          <option key={path} value={index}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}

export function SourceWarning({ feed }: { readonly feed: Feed }) {
  const { nodes, viewpoint, isChosen, finalHeight, testnet } = useStore(feed.state);
  const [why] = useStore(failures).values();
  const name = useStore(sourceName);
  const { status, isCurrent } = nodes[viewpoint] ?? {};
  const behind = status === undefined || isCurrent ? 0 : Math.max(finalHeight, testnet?.finalHeight ?? 0) - status.finalHeight;
  if (why === undefined && behind <= 0) return null;
  return (
    <p class="source-warning" role="alert">
      {name} {why ?? `is ${countOf(behind, "block")} behind`}, so this page may be incomplete or out of date.{" "}
      {isChosen && (
        <button type="button" onClick={() => feed.watch(undefined)}>
          Read from a current node
        </button>
      )}
    </p>
  );
}
