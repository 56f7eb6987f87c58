/** A validator process that offers and loads snapshots after a few blocks: `short_chain_validator.ts CONFIG PASSPHRASE_FILE
 *  [--resume-signing | --application FILE]`. */

import process from "node:process";
import { withApplication } from "../../node/modules/application_file.ts";
import { runValidator } from "../../node/operator/validator_process.ts";
import { withDistances } from "../../testnet/processes/state_sync_distances.ts";
import { MODULES } from "./modules.ts";

const [configFile, passphraseFile, flag, application] = process.argv.slice(2);
const parts = withDistances({}, { commonHeightsApart: 16, joiningLead: 24, farBlocksMs: 600_000 });

process.exit(
  await runValidator({
    modules: await withApplication(MODULES, application),
    configFile,
    passphraseFile,
    acceptMissingCounter: false,
    resumeSigning: flag === "--resume-signing",
    parts,
  }),
);
