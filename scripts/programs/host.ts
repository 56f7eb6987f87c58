/** The process that keeps a testnet running after `npm run testnet -- up`. See testnet/control/host.ts. */

import { runCommand } from "../../command/run.ts";
import { modulesFor } from "../../modules/named.ts";
import { runHost } from "../../testnet/control/host.ts";
import { loadTestnetModules } from "../../testnet/modules/module_testnet.ts";

await runCommand({ name: "testnet", run: (args) => runHost(args, async (names) => loadTestnetModules(await modulesFor(names))) });
