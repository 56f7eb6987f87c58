/** fast-check with a fixed seed: a property fails because of a change, never by chance. PROPERTY_SEED=N draws other inputs. */

import process from "node:process";
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });

export { fc };
