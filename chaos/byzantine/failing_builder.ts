/** The file of a scenario's builder with `fails: true`. It builds most blocks as `plain` does, and fails in each way of BF5. */

import { defineBuilder } from "../../engine/builder/definition.ts";

const HANGS_AFTER_MS = 6_000;
const CYCLE_HEIGHTS = 8;

let firstMs: number | undefined;

export const builder = defineBuilder({
  name: "failing",
  build(block) {
    firstMs ??= block.timeMs;
    while (block.timeMs > firstMs + HANGS_AFTER_MS) block.simulate({ groups: [], transactions: [] });
    const packed = block.pack();
    if (block.height % CYCLE_HEIGHTS === 2) throw new Error("this builder throws on purpose");
    return block.height % CYCLE_HEIGHTS === 6 ? { ...packed, bid: block.spendable + 1n } : packed;
  },
});
