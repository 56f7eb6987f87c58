/** The process of one validator or builder in a testnet. */

import { MODULES } from "../../modules/index.ts";
import { launch } from "../../testnet/launcher.ts";

launch(MODULES);
