/** Decides whether a new ledger gets markets that nobody has asked for. Testnets and `network init` both ask here. */

import { markets } from "../../types/markets/declaration.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { hasEarlierDefaults } from "../../types/revisions.ts";

interface NewLedger {
  /** The user's own, from `--application FILE`. */
  readonly application: ModuleApi | undefined;
  /** The other modules that its genesis activates. */
  readonly modules: readonly ModuleApi[];
  /** Undefined unless the user chose one. */
  readonly revision: number | undefined;
}

/** A chain that is founded for an application has none unless a module needs them, so its nodes load nothing of the exchange.
 *  An earlier revision keeps them, and so repeats its chain id (UP17). */
export function hasDefaultMarkets({ application, modules, revision }: NewLedger): boolean {
  return hasMarketsUnasked({ application, revision }) || [application ?? [], modules].flat().some(bringsMarkets);
}

/** The part of that which is known before any module is loaded. */
export const hasMarketsUnasked = ({ application, revision }: { readonly application: unknown } & Pick<NewLedger, "revision">): boolean =>
  application === undefined || hasEarlierDefaults(revision);

const bringsMarkets = ({ id, needs }: ModuleApi): boolean => id === markets.id || needs.some(bringsMarkets);
