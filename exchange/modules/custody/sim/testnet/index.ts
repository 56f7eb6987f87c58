/** The part of custody in a testnet: anvil with the contract and its programs, a genesis without money, and customers. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleNeeds, ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { VenueHooks } from "../../../../testnet/workload.ts";
import { ANVIL_PEER } from "../../commands/evm/anvil.ts";
import { COMPILER_PEERS } from "../../commands/evm/compile.ts";
import { requirePeers } from "../../commands/evm/libraries.ts";
import type { CustodySettings } from "./run.ts";

const [CUSTOMERS_DEFAULT, CUSTOMERS_MAX] = [4, 64];
/** They send transactions from the first block on, when nobody has money. */
const EARLY_SENDERS = ["load", "sealed", "builders"];

const needsOf = (settings: CustodySettings): ModuleNeeds<CustodySettings> => ({
  settings,
  accounts: 0,
  extraAssets: 0,
  fundsOthers: true,
  offOption: "leaving out --custody",
  traffic: settings.customers === 0 ? undefined : `${settings.customers} customers who deposit and withdraw`,
});

export const testnet: ModuleTestnet<CustodySettings> & VenueHooks = {
  options: {
    custody: { type: "boolean", about: "run this workload" },
    customers: {
      type: "string",
      value: "N",
      default: `${CUSTOMERS_DEFAULT}`,
      about: `who deposit, pay and withdraw, up to ${CUSTOMERS_MAX}`,
    },
    "evm-port": { type: "string", value: "N", default: "any free one", about: "the port of anvil" },
  },
  about: "Customers deposit on anvil and withdraw, and each witness dies with its validator.",
  plan(values, { application, kept, clusters = 1, staysUp }) {
    const [count, port] = [values.customers, values["evm-port"]] as (string | undefined)[];
    if (values.custody !== true && (count ?? port) !== undefined) throw usageFailure("--customers and --evm-port need --custody");
    if (values.custody !== true) return undefined;
    if (application === "null") throw usageFailure("--custody needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --custody: a chain with modules always certifies results");
    if (kept !== undefined || clusters > 1) throw usageFailure("--custody needs one new network, since anvil keeps nothing");
    const early = EARLY_SENDERS.find((name) => (values[name] ?? "0") !== "0");
    if (early !== undefined) throw usageFailure(`--${early} goes without --custody, whose chain begins without money`);
    requirePeers(["viem", ...COMPILER_PEERS, ANVIL_PEER]);
    const isWorkload = staysUp !== true || [values.workload ?? []].flat().some((each) => /^\s*custody\b/.test(String(each)));
    return needsOf({
      customers: integerOf(count, { name: "--customers", min: 0, max: CUSTOMERS_MAX, fallback: isWorkload ? CUSTOMERS_DEFAULT : 0 }),
      port: integerOf(port, { name: "--evm-port", min: 0, max: 65_535, fallback: 0 }),
    });
  },
  workload: () => ({ leftOut: "needs a chain that begins without money; add --custody" }),
  venueNeeds: needsOf({ customers: 0, port: 0 }),
  amendGenesis: async (genesis) => (await import("./genesis.ts")).withCustody(genesis),
  start: async (settings, context) => (await import("./run.ts")).startCustody(settings, context),
};
