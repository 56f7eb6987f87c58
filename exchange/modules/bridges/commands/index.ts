/** The commands of bridges and pledges. `sealstone pay --bridge` calls `payOverBridge` of packets.ts. */

import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { smallFeeAmount } from "../../../../node/config/plan_values.ts";
import { NO_THAW } from "../api.ts";
import { HOLD_MS_DEFAULT } from "../wire/terms.ts";
import { addReading, addVenue } from "./bridge.ts";
import { addCall, addPledges } from "./packets.ts";
import { addRelay } from "./relay.ts";

export const commands: ModuleCommands = {
  planForm: { fields: { packetFee: smallFeeAmount, gasFee: smallFeeAmount } },
  // BR34: the counters of an earlier thaw would let packets run twice.
  planPresent: (listed) => ({ ...listed, ...NO_THAW }),
  planDefaults: (terms) => ({ packetFee: terms.feePerTransaction, gasFee: terms.feePerOperation, holdMs: HOLD_MS_DEFAULT, ...NO_THAW }),
  add(program, ending) {
    const bridge = program.command("bridge").description("show and manage the bridges to other chains");
    addReading(bridge);
    addCall(bridge, ending);
    addVenue(bridge);
    addRelay(bridge);
    addPledges(bridge, ending);
  },
  examples: {
    bridge: ["bridge show", "pay 12.50 USD --bridge venue --from 1 --to 2 --open"],
    "bridge show": ["bridge show", "bridge show venue --json"],
    "bridge claim": ["bridge claim venue 7 --from 1"],
    "bridge call": ['bridge call venue --carry "5 USD" --pay "5 HUSD" --to 2 --from 1'],
    "bridge open": ["bridge open venue --peer https://other.example --peer-chain CHAIN_ID --seed-file venue.seed"],
    "bridge route": ["bridge route venue USD --limit 10000 --from 0", "bridge route venue USD --voucher HUSD --limit 10000 --from 0"],
    "bridge limit": ["bridge limit venue USD --limit 500 --seed-file guardian.seed"],
    "bridge freeze": ["bridge freeze venue --seed-file guardian.seed"],
    "bridge relay": [
      "bridge relay --from 9",
      "bridge relay --node https://a.example --node https://b1.example,https://b2.example --seed-file relayer.seed",
    ],
    "bridge pledge": ["bridge pledge 2 ETH --bridge venue --from 1"],
    "bridge release": ["bridge release 2 ETH --bridge venue --from 1"],
  },
};
