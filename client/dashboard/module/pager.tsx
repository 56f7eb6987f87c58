/** Steps through the pages of a list, each of which names the next one. */

interface PagerProps {
  /** The cursor of each page after the first, up to the open one. */
  readonly cursors: readonly string[];
  readonly next: string | null | undefined;
  readonly setCursors: (cursors: readonly string[]) => void;
}

export function Pager({ cursors, next, setCursors }: PagerProps) {
  if (cursors.length === 0 && !next) return null;
  // Not `disabled`: that would take the keyboard's focus away.
  return (
    <nav class="pager" aria-label="Pages">
      <button type="button" aria-disabled={cursors.length === 0} onClick={() => setCursors(cursors.slice(0, -1))}>
        Previous
      </button>
      <span class="soft">Page {cursors.length + 1}</span>
      <button type="button" aria-disabled={!next} onClick={() => next && setCursors([...cursors, next])}>
        Next
      </button>
    </nav>
  );
}

/** The names of which one is shown, such as those of the tables. */
export function Choice({
  names,
  chosen,
  choose,
}: {
  readonly names: readonly string[];
  readonly chosen: string | undefined;
  readonly choose: (name: string) => void;
}) {
  return (
    <>
      {names.map((name) => (
        <button key={name} type="button" aria-pressed={name === chosen} onClick={() => choose(name)}>
          {name}
        </button>
      ))}
    </>
  );
}
