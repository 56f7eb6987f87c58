/** A debugger that is open before our first line runs. `test/node/hostile_input.test.ts` sends the signals to a running validator. */

import { execFileSync } from "node:child_process";
import t from "tap";
import { findRuntime } from "../../../node/command/runtimes.ts";

const node = findRuntime("node")?.executable;
const SIGNALS = new URL("../../../node/command/signals.ts", import.meta.url).href;

function run(flags: readonly string[], before: string): string {
  const script = `const inspector = await import("node:inspector"); ${before};
    const wasClosed = await (await import("${SIGNALS}")).closeUnaskedDebugger();
    process.stdout.write(\`closed \${wasClosed}, open \${inspector.url() !== undefined}\`);`;
  return execFileSync(node ?? "", [...flags, "--input-type=module"], { input: script, encoding: "utf8", stdio: "pipe" });
}

t.test(
  "Z5: closeUnaskedDebugger closes a debugger that no flag asked for, and no other",
  { skip: node === undefined && "no Node" },
  async (t) => {
    t.equal(run([], 'inspector.open(0, "127.0.0.1")'), "closed true, open false");
    t.equal(run(["--inspect=127.0.0.1:0"], ""), "closed false, open true");
    t.equal(run([], ""), "closed false, open false");
  },
);

const deno = findRuntime("deno")?.executable;

t.test(
  "Z5: disableDebuggerSignal: a command on Deno runs without the permission for libraries",
  { skip: deno === undefined && "no Deno" },
  async (t) => {
    const script = `(await import("${SIGNALS}")).disableDebuggerSignal(); console.log("runs");`;
    const flags = ["run", "--no-prompt", "--allow-read", "--allow-env", "--allow-sys", "-"];
    t.equal(execFileSync(deno, flags, { input: script, encoding: "utf8", stdio: "pipe" }), "runs\n");
  },
);
