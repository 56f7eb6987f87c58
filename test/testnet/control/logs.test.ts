/** `testnet logs` on files that grow. */

import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { logPathOf, printLogs } from "../../../testnet/control/logs.ts";
import { useOwnRegistry } from "../own_registry.ts";

const directory = { name: "demo", network: join(useOwnRegistry(t), "network") };
const lineOf = (time: number, msg: string): string => `${JSON.stringify({ level: 30, time, msg })}\n`;
const append = (validator: number, text: string | Uint8Array): void => appendFileSync(logPathOf(directory, validator), text);

t.beforeEach(() => {
  rmSync(directory.network, { recursive: true, force: true });
  for (const name of ["v0", "v1"]) mkdirSync(join(directory.network, name), { recursive: true });
});

/** With `steps` it follows the logs, and takes one step before each further read. */
async function print(validators: readonly number[], steps?: (() => void)[]) {
  const [said, events]: [string[], unknown[]] = [[], []];
  const output = {
    say: (text: string) => void said.push(text.replace(/[\d:.]{12} info +/, "")),
    event: (event: unknown) => void events.push(event),
  };
  const shouldFollow = async (): Promise<boolean> => {
    const step = steps?.shift();
    step?.();
    return step !== undefined;
  };
  await printLogs({ directory, validators, output, shouldFollow: steps && shouldFollow });
  return { said, events };
}

t.test("printLogs: the last 20 lines of one log, and where the rest is", async (t) => {
  append(0, Array.from({ length: 2_000 }, (_, index) => lineOf(index, `line ${index}`)).join(""));
  const { said, events } = await print([0]);
  t.same([said.length, said[0], said.at(-1)], [21, "line 1980", `(all of it: ${logPathOf(directory, 0)})`]);
  t.match(events, [{ type: "logs", name: "demo", validator: 0, lines: { length: 20 } }]);
});

t.test("printLogs: following prints each new line once, whole, and in order of time", async (t) => {
  append(0, lineOf(1, "first"));
  const split = new TextEncoder().encode(lineOf(5, "größer"));
  const middle = split.indexOf(0xc3) + 1;
  const { said } = await print(
    [0, 1],
    [
      () => {
        append(0, `${lineOf(3, "third")}a \u001b[2J line of the runtime\n`);
        append(1, lineOf(2, "second") + lineOf(4, "fourth"));
        append(0, split.subarray(0, middle));
      },
      () => append(0, split.subarray(middle)),
      () => rmSync(directory.network, { recursive: true }),
    ],
  );
  t.same(said, ["v0 first", "v1 second", "v0 third", "v0 a \\u001b[2J line of the runtime", "v1 fourth", "v0 größer"]);
});
