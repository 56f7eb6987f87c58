/** Starts a testnet with the application in the given file, and stops it. `cluster_alone.test.ts` traces its imports. */

import process from "node:process";
import { startTestnet } from "../../scripts/entries/testnet.ts";

await (await startTestnet({ validators: 1, application: process.argv[2] })).stop();
