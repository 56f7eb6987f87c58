/** A module in two versions. `firstJars` is what a program has that was written before the second. */

import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";

export const FIRST = {
  id: 200,
  name: "jars",
  version: 1,
  gas: { fill: 8 },
  parameters: { levelMax: t.u32 },
  tables: { levels: { key: { jar: t.u32 }, value: { level: t.u32 }, ordered: true } },
  rows: { levels: "operator" },
  operations: { fill: { jar: t.u32, level: t.u32 } },
  events: { filled: { jar: t.u32 } },
  errors: { tooFull: "Fill in less." },
} as const;

export const SECOND = {
  ...FIRST,
  version: 2,
  gas: { fill: 16, close: 4 },
  parameters: { ...FIRST.parameters, spare: t.u32 },
  tables: { ...FIRST.tables, lids: { key: { jar: t.u32 }, value: { height: t.u32 }, ordered: true } },
  operations: { ...FIRST.operations, close: { jar: t.u32 } },
  events: { ...FIRST.events, measured: { level: t.u32 } },
  errors: { ...FIRST.errors, closed: "Use another jar." },
  added: {
    2: {
      parameters: ["spare"],
      tables: ["lids"],
      operations: ["close"],
      events: ["measured"],
      errors: ["closed"],
      costsBefore: { gas: { fill: 8 } },
    },
  },
} as const;

export const firstJars = defineModule(FIRST);
export const jars = defineModule(SECOND);

export const firstState = implement(firstJars, (context) => ({
  operations: {
    fill: decoded(context, "fill", ({ jar, level }) => {
      if (level > context.parameters.levelMax) return "tooFull";
      context.tables.levels.put({ jar }, { level });
      context.emit.filled({ jar });
      return "ok";
    }),
  },
}));

export const state = implement(jars, (context) => {
  const { tables, emit, parameters, block } = context;
  return {
    operations: {
      fill: decoded(context, "fill", ({ jar, level }) => {
        if (tables.lids.has({ jar })) return "closed";
        if (level > parameters.levelMax + parameters.spare) return "tooFull";
        tables.levels.put({ jar }, { level });
        emit.filled({ jar });
        emit.measured({ level });
        return "ok";
      }),
      close: decoded(context, "close", ({ jar }) => {
        tables.lids.put({ jar }, { height: block.height });
        return "ok";
      }),
    },
  };
});

/** @public For `--application`. */
export const states = [state];
