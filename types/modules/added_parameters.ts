/** MK70: a parameter that a later version has appended is zero where it is left out. So programs, plan files and chains from before that
 *  version work with the latest declaration. */

import { isRecord } from "./declaration_check.ts";
import type { Layout, Values } from "./layout.ts";

/** The parameters of `layout` that `first` lacks, each with the value of all zero bytes. */
export function zerosAfter({ first, layout }: Readonly<Record<"first" | "layout", Layout>>): Values {
  const zeros = layout.decode(new Uint8Array(layout.bytes), 0) ?? {};
  return Object.fromEntries(Object.entries(zeros).filter(([name]) => !Object.hasOwn(first.fields, name)));
}

/** The layout that also takes the values, JSON and bytes of the `earlier` ones, which ascend. */
export function acceptingEarlier(layout: Layout, earlier: readonly Layout[]): Layout {
  const [first = layout] = earlier;
  if (first.bytes === layout.bytes) return layout;
  const { schema } = layout;
  const zeros = zerosAfter({ first, layout });
  const zerosJson = schema.write(zeros) as Values;
  return {
    ...layout,
    schema: {
      ...schema,
      match: (json, selection) => schema.match(filled(json, zerosJson), selection),
      read: (json) => schema.read(filled(json, zerosJson)),
      explain: (json) => schema.explain(filled(json, zerosJson)),
    },
    check: (value) => layout.check(filled(value, zeros)),
    encode: (value, target, at) => layout.encode(filled(value, zeros), target, at),
    decode(source, at) {
      const own = earlier.find(({ bytes }) => bytes === source.length - at) ?? layout;
      return filled(own.decode(source, at), zeros);
    },
  };
}

function filled<T>(given: T, zeros: Values): T {
  if (!isRecord(given)) return given;
  return { ...given, ...Object.fromEntries(Object.entries(zeros).filter(([name]) => given[name] === undefined)) };
}
