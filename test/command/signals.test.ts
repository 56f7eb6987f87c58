/** A debugger that is open before our first line runs. `test/node/hostile_input.test.ts` sends the signals to a running validator. */

import { execFileSync, spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { findRuntime, PROJECT_ROOT } from "../../command/runtimes.ts";

const node = findRuntime("node")?.executable;
const ENTRY = new URL("../../scripts/entries/node.ts", import.meta.url).href;
const START = `import("${ENTRY}").then(({ startNode }) => startNode({ config: "absent.json" })).catch(({ message }) => console.log(message))`;
const RUN = new URL("../../command/run.ts", import.meta.url).href;
const PRINT = "console.log(inspector.url() === undefined ? 'closed' : 'open')";
const PROGRAMS = {
  startNode: `await ${START}; ${PRINT}`,
  command: `await (await import("${RUN}")).runCommand({ name: "keys", run: () => (${PRINT}, 0) })`,
};

t.test(
  "Z5: startNode and a command close a debugger that no flag asked for, and no other",
  { skip: node === undefined && "no Node" },
  async (t) => {
    for (const [name, program] of Object.entries(PROGRAMS)) {
      const run = (flags: readonly string[], before: string): string =>
        execFileSync(node, [...flags, "--input-type=module"], {
          input: `const inspector = await import("node:inspector"); ${before}; ${program}`,
          encoding: "utf8",
          stdio: "pipe",
        });
      t.match(run([], 'inspector.open(0, "127.0.0.1")'), /^closed$/m, name);
      t.match(run(["--inspect-port=0"], "inspector.open()"), /^closed$/m, name);
      t.match(run(["--inspect=127.0.0.1:0"], ""), /^open$/m, name);
    }
  },
);

const deno = findRuntime("deno")?.executable;

const onDeno = (ffi: readonly string[], ...args: readonly string[]) =>
  spawnSync(deno, ["run", "--no-prompt", "--allow-read", "--allow-env", "--allow-sys", ...ffi, ...args], {
    cwd: PROJECT_ROOT,
    encoding: "utf8",
    input: START,
  });

t.test(
  "Z5: on Deno, no program with keys starts unless it can disable the debugger",
  { skip: deno === undefined && "no Deno" },
  async (t) => {
    const narrow = [`--allow-ffi=${realpathSync(join(PROJECT_ROOT, "node_modules"))}`];
    const refusal = /^Sealstone cannot keep SIGUSR1 from opening a debugger.* Give Deno --allow-ffi without a list of paths\.\n$/;
    for (const entry of ["validator", "builder", "signer", "sealstone"])
      t.match(onDeno(narrow, `scripts/${entry}.ts`, "--help"), { status: 2, stderr: refusal }, entry);
    t.match(onDeno(narrow, "-").stdout, refusal, "startNode");
    t.equal(onDeno(["--allow-ffi"], "scripts/signer.ts", "--help").status, 0);
    const stderr = /^Sealstone needs more permissions, but Deno has refused one \(Requires ffi access/;
    t.match(onDeno([], "scripts/signer.ts", "--help"), { status: 2, stderr }, "a missing permission is named");
  },
);

t.test(
  "Z5: on Deno, startNode closes a debugger on the port of SIGUSR1, and no other",
  { skip: deno === undefined && "no Deno" },
  async (t) => {
    // A test may not take that port, so the debugger only reports it.
    const printed = (port: number): string => {
      const input = `import inspector from "node:inspector";
      Object.assign(inspector, { url: () => "ws://127.0.0.1:${port}/a", close: () => console.log("closes") });
      await ${START}`;
      return execFileSync(deno, ["run", "-A", "-"], { cwd: PROJECT_ROOT, encoding: "utf8", input });
    };
    t.match(printed(9229), /^closes$/m);
    t.notMatch(printed(9230), "closes");
  },
);

t.test(
  "Z5: startNode on a worker thread of Node needs the flag that disables the debugger",
  { skip: node === undefined && "no Node" },
  async (t) => {
    const program = `new (require("node:worker_threads").Worker)(${JSON.stringify(START)}, { eval: true })`;
    const printed = (...flags: readonly string[]) => execFileSync(node, [...flags, "--eval", program], { encoding: "utf8" });
    t.match(printed(), "start Node with --disable-sigusr1");
    t.match(printed("--disable-sigusr1"), "absent.json does not exist");
  },
);
