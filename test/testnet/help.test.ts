/** The help of `sealstone testnet`. No process is started. */

import t from "tap";
import { FAULT_COMMANDS } from "../../testnet/control/fault_commands.ts";
import { isLiveCommand, NAMES } from "../../testnet/control/names.ts";
import { UP_OPTIONS } from "../../testnet/control/up_options.ts";
import { commandOf } from "../../testnet/control/words.ts";
import { EXPORT_USAGE } from "../../testnet/export/options.ts";
import { commandHelpOf, commandRowOf } from "../../testnet/help/commands.ts";
import { overviewOf } from "../../testnet/help/overview.ts";
import { listWorkloads } from "../../testnet/help/workloads.ts";
import { loadTestnetModules } from "../../testnet/modules/module_testnet.ts";
import { moduleOptionsOf } from "../../testnet/modules/workload_keys.ts";
import { TESTNET_OPTIONS } from "../../testnet/options/options.ts";
import { MODULES } from "../support/modules.ts";

const modules = await loadTestnetModules(MODULES);
const [SHORT, ALL] = [{ showsAll: false }, { showsAll: true }];
const COMMANDS = [...NAMES, ...(Object.keys(FAULT_COMMANDS) as (keyof typeof FAULT_COMMANDS)[])];
const flagsIn = (text: string): readonly string[] => text.match(/(?<=--)[a-z][a-z-]*/g) ?? [];
const missingIn = (text: string, table: object) => Object.keys(table).filter((flag) => !flagsIn(text).includes(flag));

t.test("TN40: testnet --help fits 40 lines, and begins with up, status, the faults and down", async (t) => {
  const help = overviewOf(SHORT);
  t.ok(help.split("\n").length <= 40);
  t.match(help.match(/(?<=^ {2})[a-z]\w+/gm)?.join(" "), /^up status partition delay kill restart byzantine heal down /);
  for (const name of COMMANDS) t.match(help, new RegExp(`\\b${name}\\b`));
});

t.test("TN40: --help leaves rare options out, and --help-all has every one", async (t) => {
  t.ok(commandHelpOf("up", SHORT).split("\n").length <= 40);
  t.notMatch(commandHelpOf("up", SHORT), "--signatures");
  t.match(commandHelpOf("up", SHORT), "--help-all");
  t.strictSame(missingIn(commandHelpOf("up", ALL), UP_OPTIONS), []);
  t.strictSame(missingIn(overviewOf(ALL), TESTNET_OPTIONS), []);
});

t.test("TN40: a command's help is about that command, and its example is valid", async (t) => {
  for (const name of COMMANDS.filter((each) => each !== "up")) {
    const help = commandHelpOf(name, SHORT);
    t.strictSame([...new Set(help.match(/(?<=sealstone testnet )\w+/g))], [name]);
    t.notMatch(help, "--validators");
    t.ok(help.split("\n").length <= 30, name);
    // The example of `admit` names a candidate.
    const validators = name === "admit" ? 5 : 4;
    if (name !== "logs") t.doesNotThrow(() => commandOf(commandRowOf(name)[0].split(" "), { validators, kinds: [] }), name);
  }
  t.match(commandHelpOf("partition", SHORT), /GROUPS.*quorum/s);
  t.match(commandHelpOf("drop", SHORT), "--kind");
  t.notMatch(commandHelpOf("cut", SHORT), "--kind");
  for (const word of ["half-open", "slow_disk"]) t.ok(isLiveCommand(word) && commandHelpOf(word, SHORT).startsWith("Usage: "), word);
});

t.test("TN40: no line of help is wider than 100 columns, or shows a module's flag", async (t) => {
  const texts = [SHORT, ALL].flatMap((choice) => [overviewOf(choice), ...COMMANDS.map((name) => commandHelpOf(name, choice))]);
  const text = [...texts, listWorkloads(["--help"], modules), EXPORT_USAGE].join("\n");
  t.strictSame(text.match(/^.{101,}$/gm), null);
  const hidden = moduleOptionsOf(modules);
  t.strictSame(
    // These two are also options of `up`.
    flagsIn(text).filter((flag) => flag in hidden && flag !== "custody" && flag !== "evm-port"),
    [],
  );
});
