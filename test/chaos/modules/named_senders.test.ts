/** Tests and searches send as accounts whose keys they lack. */

import t from "tap";
import { searchApplication } from "../../../chaos/modules/application/search.ts";
import { loadChoice } from "../../../chaos/modules/choice.ts";
import { operationsOf } from "../../../chaos/modules/counterexample.ts";
import { runListedChain } from "../../../chaos/modules/probe_chain.ts";
import { createTestChain, defineApplication, t as types } from "../../../scripts/entries/engine.ts";
import { simulate } from "../../../scripts/entries/testnet.ts";
import { shrinkOperations } from "../../../simulator/shrink_operations.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { createFolder } from "../../applications/folder.ts";

t.setTimeout(300_000);

const ADMIN = "218166e86d8c821ba7e21639db08f7abf14ae1010bb50a68707af3c8c88bfeb0";

/** Its bug: whoever `mayClose` can close it. */
const sourceOf = ({ first = ADMIN, mayClose = "tables.admins.has({ who: sender })", declared = "", chaos }) => `
import { defineApplication, defineChaos, t } from "sealstone/engine";
export const application = defineApplication({
  name: "roles", ${declared}
  tables: { admins: { key: { who: t.account }, value: {} }, closed: { key: { id: t.u8 }, value: {} } },
  operations: { close: {}, ping: {} },
  errors: { forbidden: "Sign as an administrator." },
  activate: ({ tables }) => void tables.admins.put({ who: "${first}" }, {}),
  execute: {
    close: (_, { sender, tables, parameters }) => (${mayClose} ? (tables.closed.put({ id: 0 }, {}), "ok") : "forbidden"),
    ping: () => "ok",
  },
  invariants: { staysOpen: ({ tables }) => !tables.closed.has({ id: 0 }) },
});
${chaos === undefined ? "" : `export const chaos = defineChaos(application, { ${chaos} });`}`;

async function search(t, variant) {
  const { modules } = await loadChoice([], { applicationFile: createFolder(t).write("roles.mts", sourceOf(variant)) });
  const application = modules.find(({ handlers }) => handlers !== undefined);
  return { modules, application, ...searchApplication(application, { seed: 1, revision: LATEST_REVISION }) };
}

t.test(
  "DM9: the search sends as an account that a table names, or a parameter or a workload, and the counterexample replays",
  async (t) => {
    const chaos = `workload: () => [{ sender: "${ADMIN}", operation: "close", input: {} }]`;
    const byParameter = {
      declared: "parameters: { owner: t.account },",
      mayClose: "sender === parameters.owner",
      first: "12".repeat(32),
      chaos: `parameters: () => ({ owner: "${ADMIN}" })`,
    };
    for (const variant of [{}, byParameter, { first: "12".repeat(32), mayClose: `sender === "${ADMIN}"`, chaos }]) {
      const { modules, application, finding } = await search(t, variant);
      const { counterexample } = shrinkOperations(finding, { modules, isTimeOver: () => false });
      t.same(operationsOf(counterexample), [{ sender: ADMIN, operation: "close", input: {} }]);
      t.match(runListedChain(application, counterexample).kernel.finding, { detail: /staysOpen/ });
    }
  },
);

t.test("DM9: the search does not send as the account that means nobody", async (t) => {
  t.equal((await search(t, { first: "0".repeat(64) })).finding, undefined);
});

t.test("DM11: a workload gets six accounts, in the search and in the cluster", async (t) => {
  const chaos = `workload({ accounts }) {
    if (new Set(accounts).size !== 6) throw new Error(accounts.length + " accounts");
    return [{ sender: accounts[5], operation: "ping", input: {} }];
  }`;
  const application = createFolder(t).write("roles.mts", sourceOf({ mayClose: "false", chaos }));
  const { text } = await simulate({ application, scenario: { version: 1, phases: { faultsMs: "1s" } }, allowInconclusive: true });
  t.match(text, /^ {2}roles\.ping +ok \d+/m);
});

t.test("a test chain sends as any id, and funds it once", async (t) => {
  const chain = await createTestChain(
    defineApplication({
      name: "roles",
      tables: { admins: { key: { who: types.account }, value: {} } },
      operations: { resign: {} },
      errors: { forbidden: "Sign as an administrator." },
      activate: ({ tables }) => void tables.admins.put({ who: ADMIN }, {}),
      execute: {
        resign(_, { sender: who, tables: { admins } }) {
          if (!admins.has({ who })) return "forbidden";
          admins.delete({ who });
          return "ok";
        },
      },
    }),
  );
  t.same([chain.as("ada").resign({}), chain.as(ADMIN).resign({}), chain.as(ADMIN).resign({})], ["forbidden", "ok", "forbidden"]);
  t.same([chain.account(ADMIN), chain.balanceOf(ADMIN), chain.height], [ADMIN, 1_000_000n, 3]);
  chain.as(chain.account("ada")).resign({});
  t.equal(chain.balanceOf("ada"), 1_000_000n);
  t.throws(() => chain.as(`0x${ADMIN}`).resign({}), /64 lower-case hex digits and no 0x/);
});
