/** The file of module events by itself: finding by key, paging, and forgetting. */

import t from "tap";
import { ModuleEvents } from "../../storage/module_events.ts";

const [ALL, ODD] = [Uint8Array.of(1), Uint8Array.of(2)];

/** Heights 1 to 5, with two events each. The second one of an odd height has a second key. */
function filled(t) {
  const file = ModuleEvents.open({ file: ":memory:", chainId: "ab".repeat(32) });
  t.teardown(() => file.close());
  const eventsOf = (height) => [
    { text: `${height}a`, keys: [ALL] },
    { text: `${height}b`, keys: height % 2 === 1 ? [ALL, ODD] : [ALL] },
  ];
  file.write([1, 2, 3, 4, 5].map((height) => ({ height, timeMs: 100 * height, events: eventsOf(height) })));
  const find = (key, range = {}) => file.find(key, { fromHeight: 1, before: { height: 9, index: 0 }, count: 99, ...range });
  return { file, find, textsOf: (...args) => find(...args).map(({ text }) => text) };
}

t.test("ModuleEvents.find: the newest events of a key first, below a position and from a height", async (t) => {
  const { find, textsOf } = filled(t);
  t.strictSame(find(ODD, { count: 1 }), [{ height: 5, index: 1, timeMs: 500, text: "5b" }]);
  t.strictSame(textsOf(ODD), ["5b", "3b", "1b"]);
  t.strictSame(textsOf(ALL, { before: { height: 4, index: 1 }, fromHeight: 3 }), ["4a", "3b", "3a"]);
  t.strictSame(textsOf(Uint8Array.of(3)), []);
});

t.test("ModuleEvents.forgetSome: hides the heights at once, and deletes them in steps", async (t) => {
  const { file, textsOf } = filled(t);
  t.equal(file.forgetSome(4, 2), true);
  t.strictSame([file.first, file.height, textsOf(ALL)], [4, 5, ["5b", "5a", "4b", "4a"]]);
  t.strictSame([file.forgetSome(4, 2), file.forgetSome(4, 2), textsOf(ODD)], [true, false, ["5b"]]);
});
