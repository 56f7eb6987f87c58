/** How long `validator rotate` waits in a consortium (OG10). */

import t from "tap";
import { EXIT_CODES } from "../../../command/failure.ts";
import { said } from "../../../test/support/local_nodes.ts";
import { awaitTakeover } from "../commands/takeover.ts";

/** What the node with the key "new" lists while the member's validator has this key. */
const listedWith = (key, others) => ({
  seats: [...new Array(others).fill({ member: "other", key: "other" }), ...(key === undefined ? [] : [{ member: "acme", key }])],
  members: [{ member: "acme", owner: "owner" }],
  own: { key: "new" },
});

t.test("OG10: awaitTakeover waits only while another machine is the member's validator, and not for ever", async (t) => {
  const cases = [
    { when: "it takes over", keys: ["old", "old", "new"], code: EXIT_CODES.ok, text: /You can stop the old machine/ },
    { when: "it does not", keys: ["old", "old", "old", "old"], code: EXIT_CODES.liveness, text: /not taken over yet/ },
    { when: "a set of three cannot rotate", others: 2, keys: ["old"], code: EXIT_CODES.liveness, text: /^(?!.*Waiting).*not taken over/s },
    { when: "the keys stay, as after a lost disk", keys: ["new"], code: EXIT_CODES.ok, text: /^$/ },
    { when: "the member is no validator", keys: [undefined], code: EXIT_CODES.ok, text: /^$/ },
  ];
  for (const { when, others = 3, keys, code, text } of cases) {
    const ask = async () => listedWith(keys.shift(), others);
    const before = await ask();
    t.match(await said(() => awaitTakeover({ owner: "owner", before, ask }, { countMax: 3, pauseMs: 1 })), { code, text }, when);
    t.same(keys, []);
  }
});
