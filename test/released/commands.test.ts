/** The commands of release 9268fa6b: a script finds every command, subcommand and flag. */

import t from "tap";
import { commandOf } from "../../testnet/control/words.ts";
import { COMMANDS, listCommands, TESTNET_LINES } from "./command_surface.ts";
import { missingNames, readListing } from "./comparison.ts";

t.setTimeout(240_000);

t.test("release 9268fa6b: its commands take their flags and arguments", async (t) => {
  t.strictSame(missingNames(readListing("commands_9268fa6b.txt"), listCommands(COMMANDS)), []);
});

t.test("release 9268fa6b: a running testnet understands its lines", async (t) => {
  for (const line of TESTNET_LINES)
    t.doesNotThrow(() => commandOf(line.split(" "), { validators: 7, kinds: [], resumesSigning: false }), line);
});
