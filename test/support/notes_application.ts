/** An application with replies and without a database. */

import { defineApplication, t } from "../../scripts/entries/engine.ts";

export const application = defineApplication({
  name: "notes",
  tables: { counter: { key: {}, value: { count: t.u32 } } },
  operations: { add: { text: t.text(80), copies: t.u16 }, touch: {}, forget: {} },
  replies: {
    add: { number: t.u32, large: t.u128, copies: t.list(t.object({ text: t.string, bytes: t.bytes(80) }), 65_535) },
    forget: {},
  },
  events: { touched: { count: t.u32 } },
  errors: { empty: "Write something." },
  execute: {
    add({ text, copies }, { tables: { counter }, reply, emit }) {
      const number = (counter.get({})?.count ?? 0) + 1;
      counter.put({}, { count: number });
      emit.touched({ count: number });
      reply({ number, large: 2n ** 100n, copies: new Array(copies).fill({ text, bytes: new TextEncoder().encode(text) }) });
      return text === "" ? "empty" : "ok";
    },
    touch(_, { emit }) {
      emit.touched({ count: 0 });
      return "ok";
    },
    forget: () => "ok",
  },
});
