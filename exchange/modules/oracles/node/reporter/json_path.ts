/** Finds a price in a JSON value by a path such as `data[0].last` or `[symbol=BTCUSD].price`. */

export type PathStep = { readonly key: string } | { readonly field: string; readonly equals: string };

export type Path = readonly PathStep[];

export const PATH_RULE = 'a path such as "data[0].last" or "[symbol=BTCUSD].price"';

/** Undefined if the text is no path. `$` alone names the whole value. */
export function parsePath(text: string): readonly PathStep[] | undefined {
  const rest = text.replace(/^\$(?=$|[.[])/, "");
  const step = /(?:^|\.)([^.[\]]+)|\[(?:(-?\d+)|"([^"]*)"|'([^']*)'|([^=\]]+)=([^\]]*))\]/y;
  const steps: PathStep[] = [];
  while (step.lastIndex < rest.length) {
    const match = step.exec(rest);
    if (match === null) return undefined;
    const [, name, index, quoted, singleQuoted, field, equals = ""] = match;
    steps.push(field === undefined ? { key: name ?? index ?? quoted ?? singleQuoted ?? "" } : { field, equals });
  }
  return text === "" ? undefined : steps;
}

/** X184: `[field=value]` takes the first such item of a list, or else lets such an object or list pass. The field `$` is the value itself. */
export function valueAt(json: unknown, path: readonly PathStep[]): unknown {
  let value = json;
  for (const step of path) {
    if ("key" in step) value = memberOf(value, step.key);
    else {
      const fits = (item: unknown): boolean =>
        textOf(memberOf(item, step.field) ?? (step.field === "$" ? item : undefined)) === step.equals;
      value = (Array.isArray(value) ? value.find(fits) : undefined) ?? (fits(value) ? value : undefined);
    }
  }
  return value;
}

export const hasPath = (json: unknown, path: Path | undefined): boolean => path !== undefined && valueAt(json, path) !== undefined;

/** A number above 0, or text that is one. */
export function priceAt(json: unknown, path: readonly PathStep[]): number | undefined {
  const text = textOf(valueAt(json, path)) ?? "";
  const price = /^\d+(\.\d+)?(e[+-]?\d+)?$/i.test(text) ? Number(text) : 0;
  return price > 0 && price < Infinity ? price : undefined;
}

export const textOf = (value: unknown): string | undefined =>
  ["string", "number", "boolean"].includes(typeof value) ? String(value) : undefined;

function memberOf(value: unknown, key: string): unknown {
  if (Array.isArray(value)) return /^-?\d+$/.test(key) ? value.at(Number(key)) : undefined;
  return typeof value === "object" && value !== null && Object.hasOwn(value, key) ? (value as Record<string, unknown>)[key] : undefined;
}
