/** The description of the RPC: valid, and with every route. That answers fit it, the tests of the routes and of a real network check. */

import { Validator } from "@seriousme/openapi-schema-validator";
import t from "tap";
import type { BuilderCore } from "../../../node/builder/interface.ts";
import { description } from "./described.ts";
import { appOf, call } from "./fake_core.ts";

t.test("GET /v1/openapi.json: valid OpenAPI 3.1 with all routes and no others", async (t) => {
  const app = appOf({ builder: {} as BuilderCore });
  const { status, body } = await call(app, "/v1/openapi.json");
  t.equal(status, 200);
  t.same((body as typeof description).paths, JSON.parse(JSON.stringify(description.paths)));
  const validator = new Validator();
  const result = await validator.validate(body as Record<string, unknown>);
  t.equal(result.valid, true, JSON.stringify(result.errors)?.slice(0, 500));
  t.equal(validator.version, "3.1");
  const described = Object.entries(description.paths ?? {}).flatMap(([path, item]) =>
    Object.keys(item as object).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const served = app.routes
    .filter(({ method }) => method !== "ALL")
    .map(({ method, path }) => `${method} ${path.replace(/:(\w+)/g, "{$1}")}`);
  t.same([...described].sort(), [...new Set(served)].sort());
  t.notOk(JSON.stringify((await call(appOf(), "/v1/openapi.json")).body).includes("/v1/bundles"), "a validator takes no bundles");
});
