/** An application for the tests of a consortium: it records who wrote, and has one heavy operation. */

import { defineApplication, t } from "../../scripts/entries/engine.ts";

export const application = defineApplication({
  name: "board",
  parameters: { chair: t.account, postsMax: t.u32 },
  tables: { posts: { key: { id: t.u32 }, value: { member: t.account, members: t.u8 } } },
  operations: { post: { id: t.u32 }, strike: { id: t.u32 }, grind: {} },
  errors: { notMember: "Join first.", full: "Wait for the chair.", notChair: "Ask the chair." },
  queries: { limit: { input: {}, output: { postsMax: t.u32 } } },
  gas: { grind: 16_384 },
  execute: {
    post({ id }, { sender, members, parameters, tables: { posts } }) {
      const member = members.of(sender);
      if (member === undefined) return "notMember";
      if (posts.count >= parameters.postsMax) return "full";
      posts.put({ id }, { member, members: members.list().length });
      return "ok";
    },
    strike({ id }, { sender, parameters, tables: { posts } }) {
      if (sender !== parameters.chair) return "notChair";
      posts.delete({ id });
      return "ok";
    },
    grind(_, { work }) {
      work.charge(130_000);
      return "ok";
    },
  },
  respond: { limit: (_, { parameters: { postsMax } }) => ({ postsMax }) },
});
