/** An application whose operation does as much work as it is told, and counts the calls that have succeeded. */

import { defineApplication, t } from "../../scripts/entries/engine.ts";

export const application = defineApplication({
  name: "burner",
  tables: { counts: { key: { id: t.u32 }, value: { count: t.u32 } } },
  operations: { burn: { id: t.u32, work: t.u32 }, rest: {} },
  gas: { rest: 8 },
  errors: { zero: "Give an id above 0." },
  execute: {
    burn({ id, work }, context) {
      if (id === 0) return "zero";
      context.work.charge(work);
      const { counts } = context.tables;
      counts.put({ id }, { count: (counts.get({ id })?.count ?? 0) + 1 });
      return "ok";
    },
    rest: () => "ok",
  },
});
