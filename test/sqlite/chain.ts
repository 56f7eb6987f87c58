/** An application whose one operation runs what a test gives it, and keeps the result. */

import { createTestChain, defineApplication, t } from "../../scripts/entries/engine.ts";
import { sqlite } from "../../scripts/entries/sqlite.ts";

/** A test chain executes its blocks again at an upgrade, so every action stays here. */
const actions = [];
let outcome: { value?: unknown; error?: unknown };

const perform = (number, context) => {
  outcome = {};
  try {
    outcome = { value: actions[number](context.db, context) };
  } catch (error) {
    outcome = { error };
  }
};

export const versionOf = (script, options = {}, more = {}) =>
  defineApplication({
    name: "lab",
    ...(script !== undefined && { database: sqlite(script, options) }),
    ...(more.previous && { version: (more.dropped ?? more.previous).version + 1 }),
    operations: { act: { number: t.u32 } },
    gas: { act: 16_384 },
    errors: { undone: "Try again." },
    queries: { ask: { input: { number: t.u32 }, output: {} } },
    execute: {
      act({ number }, context) {
        perform(number, context);
        return outcome.value === "undone" ? "undone" : "ok";
      },
    },
    respond: { ask: ({ number }, context) => void perform(number, context) },
    ...more,
  });

/** `act` and `ask` give `{ result, value, error }`, where `error` is what the action has thrown. */
export async function openLab(application) {
  const chain = await createTestChain(application);
  const act = (action) => ({ result: chain.as("ada").act({ number: actions.push(action) - 1 }), ...outcome });
  const ask = (action) => {
    chain.queries.ask({ number: actions.push(action) - 1 });
    return outcome;
  };
  const rows = (sql, ...values) => {
    const { value, error } = ask((db) => db.all(sql, ...values));
    if (error !== undefined) throw error;
    return value;
  };
  return { chain, act, ask, rows, run: (sql, ...values) => act((db) => db.run(sql, ...values)) };
}
