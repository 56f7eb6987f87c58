/** A testnet's venue has one key and no delay, so that its operator lists markets and feeds at once. `--parameters` changes that.
 *  The module also runs the file of `testnet up --venue`. */

import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { encodeKeys } from "../../../../types/venue/announcement.ts";

export const testnet: Partial<ModuleTestnet> = {
  readVenue: async (...given) => (await import("../../../../testnet/testnet_venue.ts")).readTestnetVenue(...given),
  parametersOf: ({ operator }) => ({
    keys: encodeKeys([operator]),
    threshold: 1,
    guardian: operator,
    delayMs: 0,
  }),
};
