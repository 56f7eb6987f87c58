/** The process that keeps a testnet running after `npm run testnet -- up`. See testnet/control/host.ts. */

import { runCommand } from "../../command/run.ts";
import { MODULES } from "../../modules/index.ts";
import { runHost } from "../../testnet/control/host.ts";
import { loadTestnetModules } from "../../testnet/modules/module_testnet.ts";

await runCommand({ name: "testnet", run: async (args) => runHost(args, await loadTestnetModules(MODULES)) });
