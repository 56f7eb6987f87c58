/** Follows the logged-in trader's subaccounts and balances. */

import { useEffect, useState } from "preact/hooks";
import { accountOf } from "../../../../../client/dashboard/explorer/account_response.ts";
import { useSession } from "../../../../../client/dashboard/session.ts";
import { useStore } from "../../../../../client/dashboard/store.ts";
import { loadAll, loadJson, loadOn, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { pageFeed } from "../../../../../client/dashboard/watch.ts";
import { t } from "../../../../../types/schema/index.ts";
import type { TradedAsset } from "../../../../client/catalog.ts";
import { heldOf } from "../../../markets/panel/responses.ts";
import { isPlain } from "../../client/preview.ts";
import { MARGIN_SUBACCOUNT } from "../../client/terms.ts";
import type { StoredContract } from "../../client/views.ts";
import { feeTiersOutput, healthOutput } from "../../wire/query_outputs.ts";
import type { Own } from "./own.ts";
import type { ScreenProps } from "./props.ts";
import { revalue } from "./revalue.ts";
import { hasMargin, loadQuery, useContracts } from "./use_venue.ts";
import { watchHealth } from "./watch_health.ts";

export interface Trading {
  readonly isLoggedIn: boolean;
  /** Undefined while nobody is logged in, and until all of it has been read. */
  readonly own: Own | undefined;
  readonly staleSinceMs: number | undefined;
}

const EVERY_MS = 1_000;
/** Each balance of the main account takes a request. */
const MAIN_ASSETS_MAX = 12;
const FEES_EVERY_MS = 30_000;
const readFees = t.object(feeTiersOutput).read;
const readHealth = t.object(healthOutput).read;

/** The main account is read in the `wanted` assets, in those of the spot subaccount, and then in the venue's first ones.
 *  A screen that shows marks gives its `venue`, so that positions have the same ones. */
export function useOwn(
  props: Pick<ScreenProps, "node" | "catalog" | "subaccount">,
  wanted: readonly TradedAsset[],
  venue?: { readonly contracts: readonly StoredContract[] | undefined },
): Trading {
  const { node, catalog, subaccount = MARGIN_SUBACCOUNT } = props;
  const owner = useStore(useSession().account);
  const marginKey = hasMargin(props) ? owner && `${owner} ${subaccount}` : undefined;
  const path = `${node}/v1/accounts/${owner}`;
  const queryOf = (name: string): string => `margin/queries/${name}?owner=${owner}&subaccount=${subaccount}`;
  // The page cannot value collateral, futures or options, so it asks the node about an account that has them.
  const [isAsked, setAsked] = useState(false);
  const loadHealth = loadQuery(node, queryOf("health"), readHealth);
  const askHealth = owner && loadOn(loadHealth, (poll, shown) => watchHealth(poll, { account: owner, everyMs: EVERY_MS, shown }));
  const health = usePolled(marginKey, isAsked && askHealth ? askHealth : loadHealth, EVERY_MS);
  useEffect(() => setAsked(health.value ? !isPlain(health.value) : false), [health.value]);
  const listed = useContracts(node, { isWanted: venue === undefined && marginKey !== undefined && pageFeed.current !== undefined });
  const fees = usePolled(marginKey, loadQuery(node, queryOf("feeTiers"), readFees), FEES_EVERY_MS).value ?? undefined;
  const margined = usePolled(marginKey, loadJson(`${path}/subaccounts/${subaccount}`, heldOf), EVERY_MS);
  const spot = usePolled(owner, loadJson(`${path}/subaccounts/0`, heldOf), EVERY_MS);
  const holdings = spot.value?.holdings ?? [];
  const assets = [...new Set([...wanted, ...holdings, ...catalog.traded].map(({ asset }) => asset))].slice(0, MAIN_ASSETS_MAX);
  const loadMain = loadAll(
    assets.map((asset) => `${path}?asset=${asset}`),
    (values) => {
      const records = values.map((json) => (json === null ? null : accountOf(json)));
      return records.includes(undefined) ? undefined : new Map(assets.map((asset, at) => [asset, records[at]?.available ?? 0n]));
    },
  );
  const main = usePolled(owner, loadMain, EVERY_MS * Math.ceil(assets.length / 3));
  const parts = marginKey === undefined ? [spot, main] : [spot, main, health, margined];
  const state = { isLoggedIn: owner !== undefined, staleSinceMs: parts.find(({ staleSinceMs }) => staleSinceMs)?.staleSinceMs };
  if (owner === undefined || parts.some(({ value }) => value === undefined)) return { ...state, own: undefined };
  const valued = health.value ? revalue(health.value, catalog, (venue ?? listed.value)?.contracts) : undefined;
  const positions = valued?.positions.filter(({ size }) => size !== 0) ?? [];
  const orders = [...(subaccount === 0 ? [] : (margined.value?.orders ?? [])), ...(spot.value?.orders ?? [])];
  const own = { owner, subaccount, health: valued, fees, positions, orders, holdings, main: main.value ?? new Map() };
  return { ...state, own: { ...own, isStale: state.staleSinceMs !== undefined } };
}
