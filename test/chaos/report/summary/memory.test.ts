/** Memory of a validator's last life, first and last, and the most of all. */

import t from "tap";
import { memoryOf } from "../../../../chaos/report/summary/memory.ts";
import type { Look } from "../../../../chaos/report/summary/record.ts";

const MIB = 1_048_576;

t.test("memoryOf: grows by 1 MiB a second after its restart; a short life says nothing", async (t) => {
  const looks = Array.from({ length: 131 }, (_, second): Look => {
    const isDown = second < 10;
    const row = { state: isDown ? "killed" : "up", finalHeight: 1, memoryBytes: isDown ? undefined : (90 + second) * MIB } as const;
    const late = second < 120 ? ({ state: "up", finalHeight: 1, memoryBytes: 500 * MIB } as const) : row;
    const restarted = second === 120 ? ({ state: "starting", finalHeight: undefined } as const) : late;
    return { atMs: second * 1_000, finalHeight: 1, finalityMs: undefined, validators: [row, restarted] };
  });
  t.same(memoryOf(looks), [{ validator: 0, firstMib: 139, lastMib: 212, mostMib: 220 }]);
  t.same(memoryOf([]), []);
});
