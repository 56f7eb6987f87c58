/** An application's parameters and members, on test chains and in the search (MK90, MK91). */

import t from "tap";
import { runParametersOf } from "../../chaos/modules/application/parameters.ts";
import { createTestChain, defineApplication, defineChaos, t as field } from "../../scripts/entries/engine.ts";
import { application } from "../support/consortium_application.ts";

const parameters = { chair: "ada", postsMax: 2 };

t.test("MK91: handlers and queries get the parameters of the genesis, in which a name stands for its account", async (t) => {
  const chain = await createTestChain(application, { parameters });
  t.equal(chain.as("bob").strike({ id: 1 }), "notChair");
  t.equal(chain.as("ada").strike({ id: 1 }), "ok");
  t.same(chain.queries.limit({}), { postsMax: 2 });
  t.equal(chain.as("ada").post({ id: 1 }), "notMember", "MK90: on this chain only the validator is a member");
  await t.rejects(createTestChain(application), /the parameters of board: chair/);
});

t.test("MK91: a plan gives the next version its parameters, and keeps those that are left out", async (t) => {
  const next = defineApplication({
    name: "board",
    version: 2,
    previous: application,
    parameters: { chair: field.account, postsMax: field.u32, motto: field.text(8) },
    tables: { posts: { key: { id: field.u32 }, value: { member: field.account, members: field.u8 } } },
    operations: { post: { id: field.u32 }, strike: { id: field.u32 }, grind: {} },
    errors: { notMember: "Join first.", full: "Wait.", notChair: "Ask the chair." },
    queries: { all: { input: {}, output: { chair: field.account, postsMax: field.u32, motto: field.text(8) } } },
    execute: { post: () => "ok", strike: () => "ok", grind: () => "ok" },
    respond: { all: (_, context) => context.parameters },
  });
  for (const members of [undefined, ["ada", "bob"]]) {
    const chain = await createTestChain(application, { parameters, members });
    t.throws(() => chain.upgrade(next), /the parameters of board: motto/);
    const upgraded = chain.upgrade(next, { motto: "onward", postsMax: 9 });
    t.same(upgraded.queries.all({}), { chair: chain.account("ada"), postsMax: 9, motto: "onward" });
  }
});

t.test("MK90: handlers see members come and go, and know a writer's member", async (t) => {
  const chain = await createTestChain(application, { parameters: { ...parameters, postsMax: 9 }, members: ["a", "b", "c", "d"] });
  const posted = (name, id) => [chain.as(name).post({ id }), chain.tables.posts.get({ id })];
  chain.addWriter({ member: "b", writer: "clerk" });
  t.same(posted("clerk", 1), ["ok", { member: chain.account("b"), members: 4 }]);
  t.same(posted("e", 2), ["notMember", undefined]);
  chain.admit("e");
  t.same(posted("e", 2), ["ok", { member: chain.account("e"), members: 5 }]);
  chain.remove("b");
  t.same([posted("b", 3), posted("clerk", 3)].flat(), ["notMember", undefined, "notMember", undefined]);
  t.same(posted("a", 3), ["ok", { member: chain.account("a"), members: 4 }]);
  t.throws(() => chain.remove("b"), /no member/);
});

t.test("MK91: a run names its senders in the parameters, unless defineChaos gives them", async (t) => {
  const senders = ["a1".repeat(32), "b2".repeat(32)];
  const of = (chaos) => runParametersOf({ state: { api: application }, chaos: chaos && defineChaos(application, chaos) }, senders);
  t.equal(of().chair, senders[0]);
  t.same(of({ parameters: ({ accounts }) => ({ chair: accounts[1], postsMax: 3 }) }), { chair: senders[1], postsMax: 3 });
  t.throws(() => of({ parameters: () => ({ postsMax: 3 }) }), /chaos\.parameters of board: chair/);
});
