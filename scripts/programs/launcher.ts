/** The process of one validator or builder in a testnet. */

import { LISTED_MODULES } from "../../modules/list.ts";
import { launch } from "../../testnet/launcher.ts";

launch(LISTED_MODULES);
