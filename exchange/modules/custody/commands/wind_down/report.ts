/** CU122: what the claims of a wind-down do not give to its holders, for the draft's output. */

import { formatTable } from "../../../../../command/result.ts";
import { formatUnits } from "../../../../../types/assets/units.ts";
import { claimsOf, type WindDown } from "../../client/claims.ts";
import { sumOf } from "./amounts.ts";
import type { ReadLedger } from "./tables.ts";
import type { Deposit } from "./withholding.ts";

/** In whole units. */
export interface Caveats {
  readonly withheld: readonly (Omit<Deposit, "amount"> & { readonly amount: string })[];
  /** What lies in a module that names no holder for it. It goes to the owner or the trustee (CU141). */
  readonly inModules: readonly { readonly module: string; readonly amount: string }[];
  readonly inChannels: string;
}

const ROWS_SHOWN = 20;

export function caveatsOf(
  ledger: ReadLedger,
  { file, asset, withheld }: { readonly file: WindDown; readonly asset: number; readonly withheld: readonly Deposit[] },
): Caveats {
  const shown = (units: bigint): string => formatUnits(units, file.decimals);
  const { active } = ledger.modules;
  const inModules = active.flatMap(({ api, account }) => {
    const amount = sumOf(claimsOf(file, account));
    return amount > 0n ? { module: api.name, amount: shown(amount) } : [];
  });
  const channels = active.find(({ api }) => api.name === "channels");
  const parties = (channels && ledger.query("owners", asset).inModules.get(channels.account)) ?? [];
  return { withheld: withheld.map((each) => ({ ...each, amount: shown(each.amount) })), inModules, inChannels: shown(sumOf(parties)) };
}

/** One paragraph for each kind that occurs. */
export function describeCaveats({ withheld, inModules, inChannels }: Caveats): readonly string[] {
  const deposits = withheld.slice(0, ROWS_SHOWN).map(({ entry, account, from = "unknown", amount }) => [`${entry}`, account, from, amount]);
  return [
    withheld.length > 0 && [
      "These deposits have replaced forged payments, and get no claim for that part. The venue must repay honest senders by hand.",
      formatTable([["Entry", "Account", "Sender", "Withheld"], ...deposits]),
      ...(withheld.length > ROWS_SHOWN ? [`--json lists all ${withheld.length}.`] : []),
    ],
    inModules.length > 0 && [
      "The chain knows no holder of this money, so it is part of `toOwner` or `toTrustee`:",
      formatTable([["Module", "Amount"], ...inModules.map(({ module, amount }) => [module, amount])]),
      "The trustee must pass on what belongs to customers, as in hidden pools, rollups and private transfers (`validity`).",
      "Nothing enforces that, and no command lets a holder prove such a balance to the trustee.",
    ],
    inChannels !== "0" && [
      `Channels hold ${inChannels}. Each party gets its amount as on the chain, without the payments made off the chain.`,
      "The parties must settle the difference between themselves.",
    ],
  ].flatMap((lines) => (lines === false ? [] : lines.join("\n")));
}
