/** What a node with a remote signer says about it. */

import t from "tap";
import { describeStatus } from "../../../cli/status_text.ts";
import { appOf, call, fakeCore } from "./fake_core.ts";

const STATUS = { you: "b", holder: "a", stop: undefined };

async function ask(connection: object, lease: string, hasQuorum = true) {
  const core = fakeCore();
  const genesis = { ...core.genesis, validators: core.genesis.validators.slice(0, 1) };
  const app = appOf({ genesis, remoteSigner: { connection, hasQuorum }, replica: { ...core.replica, lease, waitingFor: "proposal" } });
  const metrics = (await (await app.request("/metrics")).text()).match(/(?<=^sealstone_signer_\w+ )\d/gm);
  const [status, ready] = [await (await app.request("/v1/status")).json(), await app.request("/ready")];
  return { status, metrics, ready: ready.status, reason: (await ready.json()).reason };
}

t.test(
  "RS9: a node without its signer says so in the status, /ready and the metrics, and does not name the signer's address",
  async (t) => {
    const { status, metrics, ready, reason } = await ask(
      { type: "unreachable", sinceMs: Date.now(), reason: "ECONNREFUSED 10.0.0.5" },
      "none",
    );
    t.same([status.signer.role, status.validator, ready, metrics], ["unreachable", null, 503, ["0", "0"]]);
    for (const text of [status.whyNotFinal, reason, describeStatus(status)]) t.match(text, /has not reached its signer for \d+ s/);
    t.notMatch(JSON.stringify(status), "10.0.0.5");
  },
);

t.test("RS9: a standby in step and the active node are ready, and a holder that catches up is not", async (t) => {
  const standby = await ask({ type: "standby", status: STATUS }, "none");
  t.same(standby.status.signer, { role: "standby", node: "b", holder: "a", why: null });
  t.same([standby.ready, standby.metrics, standby.status.whyNotLinked], [200, ["1", "0"], null]);
  t.match(describeStatus(standby.status), "node b is the standby, and a is active");
  const active = await ask({ type: "holder", status: STATUS }, "active");
  t.same(
    [active.status.signer.holder, active.status.validator, active.ready, active.metrics],
    ["b", fakeCore().identity.validator, 200, ["1", "1"]],
  );
  const waiting = await ask({ type: "holder", status: STATUS }, "waiting");
  t.same([waiting.status.signer.role, waiting.ready], ["waiting", 503]);
});

t.test("RS14: a standby that reaches no quorum is not ready", async (t) => {
  const { ready, reason, status } = await ask({ type: "standby", status: STATUS }, "none", false);
  t.equal(ready, 503);
  for (const text of [reason, status.signer.why]) t.match(text, /reaches no quorum/);
});

t.test("RS6: a stopped signer makes the standby unready too, with the signer's commands as the way out", async (t) => {
  const { ready, reason } = await ask({ type: "standby", status: { ...STATUS, stop: { kind: "vote", view: 9 } } }, "none");
  t.equal(ready, 503);
  t.match(reason, /lacks a vote of view 9.*sealstone signer resume/);
});

t.test("with local keys the status has no signer", async (t) => {
  t.notOk("signer" in (await call(appOf(), "/v1/status")).body);
});
