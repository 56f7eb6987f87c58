/** Two memories that hear of each other. */

import t from "tap";
import { createFifoMap, type FifoMap } from "../../../chaos/byzantine/memory.ts";
import { createSharedMemory, type SharedMemory } from "../../../testnet/byzantine/shared_memory.ts";

t.test("createSharedMemory: what one puts on a shelf is on the other's, whoever made his first", async (t) => {
  const both: SharedMemory[] = [];
  const [left, right] = [0, 1].map((index) => {
    const made = createSharedMemory((entry) => both[1 - index]?.observe(JSON.parse(JSON.stringify(entry))));
    both.push(made);
    return made;
  }) as [SharedMemory, SharedMemory];
  const makeShelf = ({ memory }: SharedMemory): FifoMap<string, number> => {
    memory.set("branches", createFifoMap<string, number>(4));
    return memory.get("branches") as FifoMap<string, number>;
  };
  const lefts = makeShelf(left);
  lefts.put("a", 1);
  const rights = makeShelf(right);
  t.equal(rights.get("a"), 1, "told before the shelf was there");
  rights.put("b", 2);
  t.same([lefts.get("b"), lefts.get("a")], [2, 1]);
});
