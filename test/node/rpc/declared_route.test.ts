/** One declaration serves a route, calls it and describes it. The client's `fetch` is the Hono app. */

import { Validator } from "@seriousme/openapi-schema-validator";
import { Hono } from "hono";
import tap from "tap";
import { createRouteCaller } from "../../../client/route_caller.ts";
import { failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { mountRoutes, serve } from "../../../node/rpc/http/serve.ts";
import { describeRoutes } from "../../../node/rpc/routes/openapi.ts";
import { defineRoute, parameter } from "../../../types/rpc/route.ts";
import { t } from "../../../types/schema/index.ts";
import { fc } from "../../support/seeded.ts";

const loanRoute = defineRoute({
  method: "GET",
  path: "/v1/loans/:id",
  summary: "A loan",
  parameters: {
    id: t.u32,
    title: t.text(64),
    above: parameter(t.u128, { default: 5n }),
    key: parameter(t.bytes(2), { isOptional: true, error: (text) => `${text} is no key` }),
  },
  response: t.object({ id: t.u32, title: t.text(64), above: t.u128, key: t.optional(t.bytes(2)) }).named("Loan"),
  errors: { notFound: "there is no such loan" },
});

const app = new Hono();
mountRoutes(app, [serve(loanRoute, (input) => (input.id === 0 ? failureResponse(notFound("no loan", "borrow")) : input))]);
const call = createRouteCaller({ baseUrl: "http://node.invalid/", deadlineMs: 60_000, fetch: async (url) => app.request(url) });

tap.test("a declared route: values reach the handler and come back unchanged, and defaults are filled in", async (test) => {
  test.strictSame(await call(loanRoute, { id: 1, title: "" }), { ok: true, value: { id: 1, title: "", above: 5n } });
  const full = { id: 2 ** 32 - 1, title: "a+b &c=%41/é#?", above: 2n ** 127n, key: Uint8Array.of(0, 255) };
  test.strictSame(await call(loanRoute, full), { ok: true, value: full });
  const keepsText = async (title) => (await call(loanRoute, { id: 1, title })).value.title === title;
  await test.resolves(fc.assert(fc.property(fc.string({ unit: "binary", maxLength: 16 }), keepsText)));
  test.match(await call(loanRoute, { id: 0, title: "" }), { failure: { type: "refused", httpStatus: 404, code: "notFound" } });
});

tap.test("a declared route: the first invalid or missing parameter is named", async (test) => {
  const rows = [
    ["/v1/loans/01", "id must be a whole number from 0 to 4294967295"],
    ["/v1/loans/1", "title must be well-formed text of at most 64 bytes in UTF-8"],
    ["/v1/loans/1?title=a&key=zz", "zz is no key"],
  ];
  for (const [path, message] of rows) {
    const response = await app.request(path);
    test.equal(response.status, 400);
    test.equal((await response.json()).error.message, message);
  }
  test.match(await call(loanRoute, { id: 1, title: "\ud800" }), { failure: { type: "refused", code: "badRequest", message: /^title / } });
  test.throws(() => defineRoute({ ...loanRoute, path: "/v1/loans/:owner" }), /owner/);
});

tap.test("describeRoutes: any list of routes gives a valid document, also where two schemas have one name", async (test) => {
  const other = defineRoute({ method: "GET", path: "/v1/other", summary: "Another", response: t.object({ debt: t.u8 }).named("Loan") });
  const document = JSON.parse(JSON.stringify(describeRoutes([loanRoute, other], "1.0.0")));
  test.equal((await new Validator().validate(document)).valid, true);
  const { parameters, responses } = document.paths["/v1/loans/{id}"].get;
  test.strictSame(
    parameters.map((each) => [each.name, each.in, each.required, each.schema.default]),
    [
      ["id", "path", true, undefined],
      ["title", "query", true, undefined],
      ["above", "query", false, "5"],
      ["key", "query", false, undefined],
    ],
  );
  test.match(responses.default.description, "`notFound`: there is no such loan");
  test.strictSame(Object.keys(document.components.schemas.Loan.properties), ["id", "title", "above", "key"]);
  test.strictSame(document.paths["/v1/other"].get.responses[200].content["application/json"].schema.required, ["debt"]);
});
