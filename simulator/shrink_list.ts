/** ddmin (Zeller and Hildebrandt, 2002): removes halves first, then ever smaller parts, until no single item can go. */

export function minimizeList<Item>(
  items: readonly Item[],
  isFailing: (rest: readonly Item[]) => boolean,
  isTimeOver: () => boolean,
): readonly Item[] {
  if (items.length > 0 && isFailing([])) return [];
  let kept = items;
  let parts = 2;
  while (kept.length > 1 && !isTimeOver()) {
    const size = Math.ceil(kept.length / parts);
    let isSmaller = false;
    for (let start = 0; start < kept.length; start += size) {
      const rest = kept.toSpliced(start, size);
      if (!isFailing(rest)) continue;
      kept = rest;
      parts = Math.max(2, parts - 1);
      isSmaller = true;
      break;
    }
    if (isSmaller) continue;
    if (size === 1) break;
    parts = Math.min(kept.length, parts * 2);
  }
  return kept;
}
