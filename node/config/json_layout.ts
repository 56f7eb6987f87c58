/** Writes indented JSON in which short values stay on one line. */

const LINE_LENGTH_MAX = 200;

export function layOutJson(value: unknown, indent = ""): string {
  const line = JSON.stringify(value);
  if (line.length <= LINE_LENGTH_MAX || typeof value !== "object" || value === null) return line;
  const isList = Array.isArray(value);
  const inner = `${indent}  `;
  const items = Object.entries(value).map(([key, item]) => `${inner}${isList ? "" : `${JSON.stringify(key)}: `}${layOutJson(item, inner)}`);
  return `${isList ? "[" : "{"}\n${items.join(",\n")}\n${indent}${isList ? "]" : "}"}`;
}
