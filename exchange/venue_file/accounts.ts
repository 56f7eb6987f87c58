/** VF3: the accounts of a venue, by name. A name must stand under `accounts` or be implied by its role, so a typo makes no new key. */

import type * as z from "zod";
import { InputError, parseUnits } from "../../types/assets/units.ts";
import type { AccountId } from "../../types/ids.ts";
import { isModuleAccountId } from "../../types/modules/table_layout.ts";
import { meantHint } from "../../types/near.ts";
import type { CORE_SHAPE } from "./core_schema.ts";
import { at } from "./mistakes.ts";
import type { SectionScope, VenueAccount } from "./venue.ts";

/** The id of the account with this name. `given` is the id that the file has for it. Called once for each. May throw InputError. */
export type AccountOf = (name: string, given: AccountId | undefined) => AccountId;

type Declared = z.output<typeof CORE_SHAPE.accounts>;

/** In whole units of the fee asset: the fees of some million transactions. */
export const FUNDS_DEFAULT = 100;
const SUPPLY_END = 2n ** 128n;

export function createAccounts(
  declared: Declared,
  { accountOf, isTestnet }: { readonly accountOf: AccountOf; readonly isTestnet?: boolean },
) {
  const known = new Map<string, { readonly id: AccountId; readonly seedFile?: string; readonly funds?: bigint }>();
  const entries = new Map(declared);

  function add(name: string, given: AccountId | undefined): AccountId {
    const id = accountOf(name, given);
    const [other] = [...known].find(([, account]) => account.id === id) ?? [];
    if (other !== undefined) throw new InputError(`${name} and ${other} are the same account; use one name for it`);
    known.set(name, { id });
    return id;
  }
  for (const [name, { id }] of declared) at(["accounts", name], () => add(name, id as AccountId | undefined));

  const account: SectionScope["account"] = (name, implied) => {
    const isImplied = name === implied?.name;
    const id = known.get(name)?.id ?? (isImplied ? add(name, undefined) : undefined);
    if (id === undefined) {
      const hint = meantHint(name, new Set([...known.keys(), implied?.name ?? []].flat()));
      throw new InputError(`there is no account ${JSON.stringify(name)}${hint}; list it under "accounts"`);
    }
    if (isImplied) known.set(name, { ...known.get(name), ...implied, id });
    return id;
  };

  /** All accounts with their balances, once the sections have named theirs. */
  function list({ asset, feeAsset }: Pick<SectionScope, "asset" | "feeAsset">): readonly VenueAccount[] {
    const supplies = new Map<string, bigint>();
    function listedOf(name: string, id: AccountId, key: "balances" | "testnetBalances"): VenueAccount["balances"] | undefined {
      const listed = entries.get(name)?.[key];
      return listed?.map(({ decimal, symbol }, index) =>
        at(["accounts", name, key, index], () => {
          const { asset: number, decimals, issuer } = asset(symbol);
          if (issuer === id) throw new InputError(`${name} issues ${symbol}, so it needs no balance in it`);
          if (isModuleAccountId(issuer) && key === "balances")
            throw new InputError(`only deposits create ${symbol}, so nobody starts with any; delete this balance`);
          if (listed.findIndex((other) => other.symbol === symbol) < index) throw new InputError(`${symbol} is listed twice`);
          const amount = parseUnits(decimal, decimals);
          const supply = (supplies.get(symbol) ?? 0n) + amount;
          if (supply >= SUPPLY_END) throw new InputError(`all balances in ${symbol} must stay below 2^128 of its smallest units`);
          supplies.set(symbol, supply);
          return { asset: number, amount };
        }),
      );
    }
    return [...known].map(([name, { id, seedFile = `accounts/${name}.seed`, funds = parseUnits(FUNDS_DEFAULT, feeAsset.decimals) }]) => {
      const isUnfunded = feeAsset.issuer === id || isModuleAccountId(feeAsset.issuer);
      const real = listedOf(name, id, "balances") ?? [{ asset: feeAsset.asset, amount: isUnfunded ? 0n : funds }];
      const testnetBalances = listedOf(name, id, "testnetBalances");
      const balances = (isTestnet === true ? (testnetBalances ?? real) : real).filter(({ amount }) => amount > 0n);
      return { name, id, seedFile, balances, ...(testnetBalances && { testnetBalances }) };
    });
  }
  return { account, list };
}
