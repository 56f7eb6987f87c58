/** The commands of the previous release: a script finds every command, subcommand and flag. */

import t from "tap";
import { commandOf } from "../../testnet/control/words.ts";
import { COMMANDS, listCommands, TESTNET_LINES } from "./command_surface.ts";
import { missingNames, readListing } from "./comparison.ts";
import { SURFACE_RELEASE } from "./releases.ts";

t.setTimeout(240_000);

const present = listCommands(COMMANDS);

t.test("its commands take their flags and arguments", async (t) => {
  t.strictSame(missingNames(readListing(`commands_${SURFACE_RELEASE}.txt`), present), []);
});

for (const [release, lines] of Object.entries(TESTNET_LINES)) {
  t.test(`release ${release}: a running testnet understands its lines`, async (t) => {
    for (const line of lines) t.doesNotThrow(() => commandOf(line.split(" "), { validators: 7, kinds: [], resumesSigning: false }), line);
  });
}
