/** A node's side of its remote signer, against a client whose answers the test gives. */

import { setImmediate as turn } from "node:timers/promises";
import t from "tap";
import { createRemoteSigner } from "../../../node/lease/remote_signer.ts";
import { withKeptPorts } from "../../../node/network/kept_ports.ts";
import type { SignerClientOptions } from "../../../node/signer/client.ts";

const SIGNATURE = Uint8Array.of(7);
const began = (epoch: number) => ({ type: "epochBegan", domain: { epoch }, self: 2 });
const vote = (view: number, more = {}) => ({ type: "signVote", ballot: { kind: "vote", epoch: 0, view }, ...more });

function fixture() {
  const [calls, sent, inputs, answers] = [[], [], [], []];
  const linksClosed = Promise.withResolvers();
  const roles = [];
  let events: SignerClientOptions;
  const client = {
    sign(request) {
      calls.push(request.ballot?.view ?? request.kind);
      return new Promise((resolve) => answers.push(resolve));
    },
    show: () => calls.push("show"),
    stop: () => calls.push("stop"),
    release: () => calls.push("release"),
  };
  const signer = createRemoteSigner({}, { info() {}, warn() {} }, (given) => {
    events = given;
    return client;
  });
  signer.connect({
    submit: (input) => inputs.push(input),
    broadcast: ({ vote }) => sent.push([vote.ballot.view, vote.validator]),
    changeRole() {
      roles.push(signer.isActive);
      return linksClosed.promise;
    },
  });
  const step = (...effects) => signer.onStep({ type: "timer" }, effects);
  const grant = (): void => events.onGranted({ lease: 1 });
  const take = (): void => signer.onStep(inputs.at(-1), [began(0)]);
  async function answer(index: number, result = { ok: true, signature: SIGNATURE }): Promise<void> {
    answers[index](result);
    await turn();
  }
  grant();
  take();
  return { signer, calls, sent, inputs, events, roles, linksClosed, step, grant, take, answer };
}

t.test("RS8: a request leaves before the write, and its vote after both the write and the answer, in order", async (t) => {
  const { signer, calls, sent, inputs, step, answer } = fixture();
  const [first, second] = [vote(1), vote(2)];
  step(first, second);
  t.same(calls, [1, 2]);
  await answer(0);
  t.same(sent, [], "answered, but not written");
  signer.perform(first);
  signer.perform(second);
  t.same(sent, [[1, 2]], "the second is written, but not answered");
  await answer(1);
  t.same(sent.at(-1), [2, 2]);
  t.match(inputs.slice(1), [{ type: "signedVote", vote: { signature: SIGNATURE } }, { type: "signedVote" }]);
});

t.test("RS8: a refused message comes back without a signature, and a vote of an ended epoch is dropped", async (t) => {
  const { signer, sent, inputs, step, answer } = fixture();
  const old = vote(1);
  step(old, { type: "signMessage", id: 5, request: { kind: "list" } }, began(1));
  signer.perform(old);
  await answer(0);
  await answer(1, { ok: false, refusal: "busy" });
  t.same([sent, inputs.slice(1)], [[], [{ type: "messageSigned", id: 5, signature: undefined }]]);
});

t.test("RS11: nothing of a lost lease is released, and its core cannot use the next one", async (t) => {
  const { signer, calls, sent, events, step, grant, take, answer } = fixture();
  const waiting = vote(1);
  step(waiting);
  await answer(0);
  events.onLost("gone");
  grant();
  signer.perform(waiting);
  step(vote(2), { type: "releaseLease" });
  signer.perform({ type: "releaseLease" });
  await turn();
  t.same([calls, sent], [[1], []]);
  take();
  step(vote(3));
  t.same(calls, [1, 3]);
});

t.test("RS11: a node that loses the lease drops its links without a step of the replica, and only once", async (t) => {
  const { signer, events, roles } = fixture();
  signer.perform({ type: "roleChanged", isActive: true });
  events.onLost("the signer took it back");
  t.same(roles, [true, false]);
  signer.perform({ type: "roleChanged", isActive: false });
  t.same(roles, [true, false]);
});

t.test("RS14: the lease is released only when the links are closed; RS9: a node that is not active signs no handshake", async (t) => {
  const { signer, calls, linksClosed, step } = fixture();
  signer.perform({ type: "roleChanged", isActive: true });
  const effects = [{ type: "roleChanged", isActive: false }, { type: "releaseLease" }];
  step(...effects);
  for (const effect of effects) signer.perform(effect);
  t.equal(await signer.sign({ kind: "handshake" }), undefined);
  await turn();
  t.same(calls, []);
  linksClosed.resolve();
  await turn();
  t.same(calls, ["release"]);
});

t.test("withKeptPorts: a reopened network keeps the ports that the system chose", async (t) => {
  const listen = ["/ip4/0.0.0.0/tcp/4001", "/ip4/0.0.0.0/tcp/0/ws", "/ip4/127.0.0.1/tcp/0"];
  const before = ["/ip4/127.0.0.1/tcp/4001/p2p/x", "/ip4/127.0.0.1/tcp/5000/p2p/x", "/ip4/10.0.0.1/tcp/6000/ws/p2p/x"];
  t.same(withKeptPorts(listen, before), ["/ip4/0.0.0.0/tcp/4001", "/ip4/0.0.0.0/tcp/6000/ws", "/ip4/127.0.0.1/tcp/5000"]);
  t.same(withKeptPorts(listen, []), listen);
});
