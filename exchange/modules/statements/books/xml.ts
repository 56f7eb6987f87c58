/** Walks parsed XML. An element is its text, or an object of its children, its attributes ("@name") and its text ("#text"). Children of one
 *  name are an array if there are several. */

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

function childOf(node: unknown, name: string): unknown {
  return typeof node === "object" && node !== null && Object.hasOwn(node, name) ? (node as Record<string, unknown>)[name] : undefined;
}

/** All elements at the path. */
export function childrenOf(node: unknown, ...path: readonly string[]): readonly unknown[] {
  return path.reduce<readonly unknown[]>((nodes, name) => nodes.flatMap((each) => childOf(each, name) ?? []), [node]);
}

/** All elements of a name, down to a depth, without looking into those whose names fit `outside`. */
export function findElements(
  node: unknown,
  search: { readonly name: string; readonly depthMax: number; readonly outside: RegExp },
): unknown[] {
  if (typeof node !== "object" || node === null || search.depthMax === 0) return [];
  return Object.keys(node).flatMap((name) => {
    if (name === search.name) return childrenOf(node, name);
    const deeper = { ...search, depthMax: search.depthMax - 1 };
    return search.outside.test(name) ? [] : childrenOf(node, name).flatMap((child) => findElements(child, deeper));
  });
}

/** The text of the first element at the path; undefined if it is absent or empty. Only XML's own escapes are replaced. */
export function textAt(node: unknown, ...path: readonly string[]): string | undefined {
  let found = node;
  for (const name of path) {
    const child = childOf(found, name);
    found = Array.isArray(child) ? child[0] : child;
  }
  const text = typeof found === "string" ? found : childOf(found, "#text");
  if (typeof text !== "string" || text === "") return undefined;
  return text.replace(/&(?:(amp|lt|gt|quot|apos)|#(\d{1,7}|x[0-9a-fA-F]{1,6}));/g, (whole, name?: string, code?: string) => {
    if (name !== undefined) return ENTITIES[name] ?? whole;
    const point = Number(`0${code}`);
    return point <= 0x10_ffff ? String.fromCodePoint(point) : whole;
  });
}
