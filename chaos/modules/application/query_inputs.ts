/** DM6 The inputs with which a query is called after a block. They follow from the block and the state alone, so that a counterexample
 *  repeats them. */

import type { Fields, ModuleApi, QueryApi, Values } from "../../../types/modules/declaration.ts";
import { createStream } from "../../trace/streams.ts";
import { sampleField } from "../random_values.ts";
import { fieldsLike } from "./sql_state.ts";
import { idOf, type Rows } from "./state.ts";

/** An operation's input, or a table's row. */
export interface Example {
  readonly fields: Fields;
  readonly values: Values;
}

export const QUERY_INPUTS_MAX = 12;

const NOBODY = "1".repeat(64);

/** The block's inputs and the first rows of each table take turns, since only the first examples are used. */
export function examplesOf(api: ModuleApi, inputs: readonly Example[], rows: Rows): readonly Example[] {
  const ofRows = Object.entries(rows).map(([name, own]) =>
    own
      .slice(0, QUERY_INPUTS_MAX)
      .map(({ key, value }) => ({ fields: api.tables[name]?.key.fields ?? fieldsLike(key), values: { ...value, ...key } })),
  );
  const sources = [inputs.slice(0, QUERY_INPUTS_MAX / 2), ...ofRows];
  return Array.from({ length: QUERY_INPUTS_MAX }, (_, turn) => sources.flatMap((source) => source[turn] ?? [])).flat();
}

/** A field takes an example's value of its name, or else of its type, or else one of a fixed list of drawn values. */
export function createQueryInputs({ name, input }: QueryApi): (examples: readonly Example[]) => readonly Values[] {
  const fields = Object.entries(input);
  const source = { stream: createStream(0, `query ${name}`), accounts: [NOBODY], now: () => ({ height: 0, timeMs: 0 }) };
  const drawn = Array.from({ length: QUERY_INPUTS_MAX }, () =>
    Object.fromEntries(fields.map(([field, { kind }]) => [field, sampleField(kind, source)])),
  );
  const partOf = (example: Example): Values => {
    const part: Record<string, unknown> = {};
    for (const [wanted, field] of fields) {
      const isNamed = Object.hasOwn(example.values, wanted);
      const from = isNamed ? wanted : Object.keys(example.fields).find((each) => example.fields[each]?.kind.type === field.kind.type);
      if (from !== undefined && field.check(example.values[from]) === undefined) part[wanted] = example.values[from];
    }
    return part;
  };
  const distinct = (all: readonly Values[]): Values[] => [...new Map(all.map((values) => [idOf(input, values), values])).values()];
  return (examples) => {
    const parts = distinct([...examples.map(partOf), {}]);
    return distinct(drawn.map((values, at) => ({ ...values, ...parts[at % parts.length] })));
  };
}
