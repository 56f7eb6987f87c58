/** The commands of the previous release: a script finds every command, subcommand and flag. */

import t from "tap";
import { commandOf } from "../../testnet/control/words.ts";
import { loadTestnetModules } from "../../testnet/modules/module_testnet.ts";
import { moduleOptionsOf } from "../../testnet/modules/workload_keys.ts";
import { MODULES } from "../support/modules.ts";
import { COMMANDS, listCommands, TESTNET_LINES, WITHDRAWN_COMMANDS } from "./command_surface.ts";
import { missingNames, readListing } from "./comparison.ts";
import { SURFACE_RELEASE } from "./releases.ts";

t.setTimeout(240_000);

const present = listCommands(COMMANDS);

/** `--workload` sets the modules' options. They were flags too, which no help showed. */
const MODULE_FLAGS = Object.keys(moduleOptionsOf(await loadTestnetModules(MODULES)));

function isWithdrawn(missing: string): boolean {
  const [, flag] = /^(?:sealstone|npm run) testnet[^:]*: --([\w-]+)=?$/.exec(missing) ?? [];
  return MODULE_FLAGS.includes(flag) || WITHDRAWN_COMMANDS.some((name) => `${missing} `.startsWith(`${name} `));
}

t.test("its commands take their flags and arguments", async (t) => {
  const missing = missingNames(readListing(`commands_${SURFACE_RELEASE}.txt`), present);
  t.strictSame(
    missing.filter((each) => !isWithdrawn(each)),
    [],
  );
});

t.test("a running testnet understands its lines", async (t) => {
  for (const line of TESTNET_LINES)
    t.doesNotThrow(() => commandOf(line.split(" "), { validators: 7, kinds: [], resumesSigning: false }), line);
});
