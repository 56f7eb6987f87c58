/** The declarations of all modules, against the handlers of a simulated chain that runs them together. */

import t from "tap";
import { loadModules } from "../../../chaos/module_sim.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import type { ModuleRuntime } from "../../../ledger/modules/runtime.ts";
import { MODULES } from "../../../modules/index.ts";
import { observeCombinedSeed } from "../../../simulator/combined/observe.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";

t.setTimeout(300_000);

/** They may share a ciphertext with orders, and the client otherwise sends them with `urgent`. */
const JOINED_DESPITE_PRIORITY = ["margin.cancelTrigger", "margin.cancelTriggers"];

t.test("CL66: a declaration lists under `alone` each operation that a rule treats by its transaction", async (t) => {
  let own: Ledger;
  let runtime: ModuleRuntime;
  const audit = (_, executor) => {
    ({ runtime } = executor);
    return () => undefined;
  };
  observeCombinedSeed({
    modules: await loadModules(MODULES),
    seed: 1,
    revision: LATEST_REVISION,
    onBlock({ ledger, options, block }) {
      // The peer of a bridge is another chain.
      if (ledger.modules.known.some(({ name }) => name === "margin")) own ??= createLedger({ ...options, audit });
      if (own?.chainId === ledger.chainId) own.execute(block);
    },
  });
  const special = runtime.instances.flatMap(({ stored: { api }, operations }) =>
    Object.keys(api.operations)
      .filter((_, at) => operations[at].mustBeAlone || ["prepaid", "free", "urgent"].some((hook) => operations[at][hook] !== undefined))
      .map((name) => ({ title: `${api.name}.${name}`, isListed: api.costs.alone?.includes(name) === true })),
  );
  t.ok(special.length > 40, `${special.length} such operations`);
  t.same(
    special.filter(({ isListed }) => !isListed).map(({ title }) => title),
    JOINED_DESPITE_PRIORITY,
  );
  const unknown = runtime.instances.flatMap(({ stored: { api } }) => (api.costs.alone ?? []).filter((name) => !(name in api.operations)));
  t.same(unknown, []);
});
