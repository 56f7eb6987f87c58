/** Programs in Rust, with the real cargo, on a real validator. `.ci/run` installs the target. */

import { execFile, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { createClient, program, testnetAccount } from "../../../../client/index.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../../command/runtimes.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { CARGO_BUILD, RUST_TARGET } from "../commands/code_file.ts";
import { codeHashOf } from "../crypto/program_ids.ts";
import { adaptCode } from "../wire/wasm/adapter.ts";
import { openProgram } from "./memory_host.ts";

t.setTimeout(300_000);

const execute = promisify(execFile);
const libraries = spawnSync("rustc", ["--print", "target-libdir", "--target", RUST_TARGET], { encoding: "utf8" }).stdout?.trim();
const skip =
  (OWN_RUNTIME !== "node" && "real processes are tested from Node") ||
  (!(libraries && existsSync(libraries)) && `cargo with the target ${RUST_TARGET} is not installed`);

/** Without the example's profile, as `cargo new --lib` leaves it. */
const PLAIN = '[package]\nname = "counter"\nversion = "0.1.0"\nedition = "2024"\n[lib]\ncrate-type = ["cdylib"]\n[workspace]\n';

const HEAVY = `mod sealstone;
use sealstone::{input, output};
use std::collections::BTreeMap;
#[unsafe(no_mangle)]
pub extern "C" fn squares() {
    let map: BTreeMap<u32, String> = (0..input().u32()).map(|n| (n, format!("{}", n * n))).collect();
    output(format!("{:?}", map.values().rev().take(2).collect::<Vec<_>>()).as_bytes());
}
#[unsafe(no_mangle)]
pub extern "C" fn allocate() {
    let bytes = std::hint::black_box(vec![7u8; input().u32() as usize]);
    output(&bytes[bytes.len().saturating_sub(1)..]);
}`;

function project(t) {
  const cwd = mkdtempSync(join(tmpdir(), "sealstone-rust-"));
  t.teardown(() => rmSync(cwd, { recursive: true, force: true }));
  const { CARGO_TARGET_DIR: _, ...inherited } = process.env;
  const run = async (line, env = {}) => {
    const [first, ...words] = line.replace(/^npx /, "").split(" ");
    const script = scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, "scripts/sealstone.ts"), words);
    const options = { cwd, env: { ...inherited, CARGO_NET_OFFLINE: "true", RUSTFLAGS: "", ...env }, encoding: "utf8", timeout: 120_000 };
    // The testnet's address is served by this process, which therefore must not block.
    const { stdout, stderr } = await (first === "sealstone" ? execute(process.execPath, script, options) : execute(first, words, options));
    return stdout + stderr;
  };
  return { cwd, run, built: () => new Uint8Array(readFileSync(join(cwd, "target", RUST_TARGET, "release/counter.wasm"))) };
}

t.test("VM17: the manual's commands write, build, deploy and call the counter, and the SDK gets the same hash", { skip }, async (t) => {
  const net = await startTestnet({ validators: 1, module: "programs" });
  t.teardown(() => net.stop());
  const { cwd, run, built } = project(t);
  const [, , commands, source] = blocksOf("exchange/docs/build/writing-programs.md").map(({ text }) => text);
  let printed = "";
  for (const line of commands.trim().split("\n")) printed += await run(line, { SEALSTONE_NODE: net.url });
  t.ok(readFileSync(join(cwd, "src/lib.rs"), "utf8").includes(source.trim()), "the manual shows the example's own lines");
  t.notMatch(printed, /warning/);
  t.match(printed, /count\s+2\n/);
  const client = createClient({ url: net.url, account: testnetAccount(1) }).use(program).program;
  const { code } = await client.show("counter");
  t.match(printed, `with the hash ${code}`);
  t.not(code, codeHashOf(built()));
  t.equal(await client.upload(built()), code);
  const { result, fuelUsed } = await client.call("counter", "add", { args: { step: 5 } }, { sealed: false });
  t.same(result, { count: "7" }, `for ${fuelUsed} fuel`);
  t.same((await client.view("counter", "countOf", { args: { owner: testnetAccount(1).id } })).result, { count: "7" });
  await t.rejects(client.view("counter", "add", { args: { step: 1 }, pay: "1 USD" }), /takes no payment/);
  t.match((await runSealstone("program", "build", cwd)).stderr, /is a Cargo project; build it with "cargo build/);
});

t.test(
  "VM18, VM19: collections and formatting work with the standard allocator, under the linker's other layouts too",
  { skip },
  async (t) => {
    const { cwd, run, built } = project(t);
    await run("sealstone program new --rust");
    writeFileSync(join(cwd, "Cargo.toml"), PLAIN);
    writeFileSync(join(cwd, "src/lib.rs"), HEAVY);
    for (const flag of ["", "--import-memory", "-zstack-size=65536"]) {
      await run(CARGO_BUILD, { RUSTFLAGS: flag && `-C link-arg=${flag}` });
      const { code, reason } = adaptCode(built());
      t.equal(reason, undefined);
      const { call } = openProgram(code);
      const given = (method, count) => call(method, { input: new Uint8Array(Uint32Array.of(count).buffer) });
      const { output, fuelUsed } = given("squares", 300);
      t.equal(new TextDecoder().decode(output), '["89401", "88804"]', `${code.length} bytes, ${fuelUsed} fuel`);
      t.same(
        [0, 600_000, 2 ** 20].map((bytes) => given("allocate", bytes).output?.join()),
        ["", "7", undefined],
      );
    }
  },
);
