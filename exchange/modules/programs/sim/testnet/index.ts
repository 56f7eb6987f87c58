/** The part of programs in a testnet: depositors who call a vault, and a program whose timer renews itself. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { ProgramSettings } from "./run.ts";

const PER_SECOND_MAX = 5_000;
/** MK12: a block takes one waiting transaction of a sender, so the calls come from several. One more account is the attacker's. */
const DEPOSITORS = 16;

export const testnet: ModuleTestnet<ProgramSettings> = {
  options: {
    programs: { type: "string", key: "rate", value: "N", default: "100", about: `calls per second, up to ${PER_SECOND_MAX}` },
    "hostile-programs": { type: "boolean", key: "hostile", about: "also deploy and call compile bombs, endless loops and mutated code" },
  },
  about: "Depositors call a vault that is written as a WebAssembly program.",
  parameters: { deposit: 1_000_000n, byteDeposit: 100n, cellDeposit: 10_000n, isOpen: true, deployers: new Uint8Array(0) },
  plan(values, { application }) {
    const perSecond = integerOf(values.programs as string | undefined, { name: "--programs", min: 0, max: PER_SECOND_MAX, fallback: 0 });
    const isHostile = values["hostile-programs"] === true;
    if (perSecond === 0 && isHostile) throw usageFailure("--hostile-programs needs --programs N");
    if (perSecond === 0) return undefined;
    if (application === "null") throw usageFailure("--programs needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --programs: a chain with modules always certifies results");
    const traffic = `${perSecond} calls of a vault a second`;
    return {
      settings: { perSecond, isHostile },
      accounts: DEPOSITORS + 1,
      extraAssets: 0,
      activates: true,
      offOption: "--programs 0",
      traffic,
    };
  },
  workload: () => ({ options: { programs: "2" } }),
  isIndependent: true,
  start: async (settings, context) => (await import("./run.ts")).startPrograms(settings, context),
};
