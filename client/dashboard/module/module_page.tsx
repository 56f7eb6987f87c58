/** The page of an application, or of a module without a page of its own. All of it is derived from the declaration that the node serves. */

import { useMemo, useRef } from "preact/hooks";
import { declarationFromJson } from "../../../types/modules/declaration_json.ts";
import { modulesRoute } from "../../../types/rpc/module_routes.ts";
import { select } from "../../../types/schema/index.ts";
import { objectOf } from "../../json.ts";
import { Nothing } from "../explorer/facts.tsx";
import { useResponse } from "../explorer/use_response.ts";
import type { PageProps } from "../lazy_panel.tsx";
import { NodeChoice } from "../source.tsx";
import { Events } from "./events.tsx";
import { Operations } from "./operations.tsx";
import { Queries } from "./queries.tsx";
import type { ShownModule } from "./shown_module.ts";
import { SqlTables } from "./sql_tables.tsx";
import { Tables } from "./tables.tsx";
import { Fields } from "./values.tsx";

/** An upgrade plan may bring another version. */
const EVERY_MS = 5_000;
const listed = select(modulesRoute.response, [{ modules: ["name", "declarationHash", "declaration", "parameters"] }]);

export function Page({ feed, node, route: { name } }: PageProps) {
  const read = (json: unknown) => {
    const modules = listed.read(json)?.modules;
    return modules && (modules.find((each) => each.name === name) ?? null);
  };
  const response = useResponse(`${node}/v1/modules`, read, EVERY_MS);
  // The forms keep what was typed while the page changes to another node.
  const last = useRef(response);
  last.current = response ?? last.current;
  const served = last.current;
  const declared = useMemo(() => served && declarationFromJson(served.declaration), [served?.declarationHash]);
  if (!served || !declared) return <Nothing answer={response === null ? null : undefined} what={`module ${name}`} />;
  if ("error" in declared)
    return (
      <p class="panel failed">
        This page cannot read the declaration of {name}: {declared.error}
      </p>
    );
  const { api } = declared;
  const module: ShownModule = { api, declaration: served.declaration, node, base: `${node}/v1/modules/${name}` };
  return (
    <>
      <section class="panel">
        <header class="title">
          <h1>{name}</h1>
          <span class="soft">version {api.version}</span>
          <code>npx sealstone module {name}</code>
          <NodeChoice feed={feed} label="Read from" />
        </header>
        <Fields schemas={api.parameters.fields} json={objectOf(served.parameters) ?? {}} />
      </section>
      <div class="module" key={served.declarationHash}>
        <div>
          {api.database !== undefined && <SqlTables module={module} />}
          <Tables module={module} />
          <Queries module={module} />
          <Events module={module} />
        </div>
        <Operations module={module} hasTestAccounts={feed.site.testnet === "live"} />
      </div>
    </>
  );
}
