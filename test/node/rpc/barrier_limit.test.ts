/** `GET /v1/barrier` at a validator whose barriers do not end. */

import t from "tap";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { WAITING_BARRIERS_MAX } from "../../../node/rpc/routes/barrier.ts";
import { fakeCore } from "./fake_core.ts";

t.test("CL75: waiting barriers leave room for other requests, and their places come back", async (t) => {
  const ended = Promise.withResolvers();
  const app = createRpcApp({ core: { ...fakeCore(), barrier: () => ended.promise }, modules: [], requestsMax: 2_048, onError: t.error });
  const requests = Array.from({ length: WAITING_BARRIERS_MAX + 1 }, () => app.request("/v1/barrier"));
  t.match(await (await Promise.race(requests)).json(), { error: { code: "busy" } });
  t.equal((await app.request("/v1/status")).status, 200);
  ended.resolve(7);
  t.equal((await Promise.all(requests)).filter(({ status }) => status === 200).length, WAITING_BARRIERS_MAX);
  t.same(await (await app.request("/v1/barrier")).json(), { height: 7 });
});
