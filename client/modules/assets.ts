/** CL19: resolves a symbol or an asset number to an asset with its decimals, from a proof or from the genesis. A node that could choose
 *  either could make the client pay another asset, or a thousand times the amount. */

import { isSymbol, SYMBOL_RULE, skeletonOf, symbols } from "../../types/assets/symbols.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { TableApi } from "../../types/modules/declaration.ts";
import { fetchAssetCatalog, findAsset } from "../catalog.ts";
import { formatUnits, InputError } from "../units.ts";
import { inputError, orThrow, show } from "./errors.ts";
import type { TableClient } from "./interface.ts";
import { chainOf, createRead, createTableClient, readRpc } from "./reads.ts";
import type { Session } from "./session.ts";

export interface Asset {
  readonly asset: number;
  /** Such as "USD". An asset without a symbol is called "asset 7". */
  readonly symbol: string;
  /** Undefined if nothing proves them: the client has a `chainId`, and the asset has no symbol and is not in the genesis. */
  readonly decimals: number | undefined;
}

/** Takes a symbol in any case, or a number. The default is the fee asset. Throws ClientError. */
export type ResolveAsset = (name?: string | number) => Promise<Asset>;

const CACHED_MAX = 1_024;
const WHAT = { what: "The asset could not be looked up" } as const;

export function createAssetResolver(session: Session): ResolveAsset {
  /** SY2, SY4: a symbol keeps its asset, and that keeps its decimals. */
  const cache = createBoundedMap<string | number, Promise<Asset>>(CACHED_MAX);
  const read = createRead(session, symbols);
  const assets = createTableClient(symbols, symbols.tables.assets, read) as TableClient<typeof symbols.tables.assets>;
  const taken = createTableClient(symbols, symbols.tables.taken, read) as TableClient<typeof symbols.tables.taken>;

  async function byNumber(asset: number, genesis: Genesis): Promise<Asset> {
    const entry = await proveLatest(assets, { asset });
    const named = lacksSymbols(entry, genesis) ? undefined : orThrow(entry, WHAT).value;
    if (named !== undefined) return { asset, ...named };
    const symbol = `asset ${asset}`;
    const first = genesis.assets.find((each) => each.asset === asset);
    if (first !== undefined || session.options.chainId !== undefined) return { asset, symbol, decimals: first?.decimals };
    // CL16: without a chain id the node is trusted anyway.
    return { asset, symbol, decimals: (await reported(asset)).decimals };
  }

  async function bySymbol(symbol: string, genesis: Genesis): Promise<Asset> {
    const entry = await proveLatest(taken, { skeleton: skeletonOf(symbol) });
    if (lacksSymbols(entry, genesis)) throw inputError(`This chain has no symbols. Name the asset by its number, not ${show(symbol)}.`);
    const { value } = orThrow(entry, WHAT);
    if (value === undefined) {
      await reported(symbol);
      throw inputError(`A node lists the asset ${symbol}, but the certified state does not have it. Try another node.`);
    }
    const found = await byNumber(value.asset, genesis);
    if (found.symbol !== symbol) throw inputError(`The chain has no asset "${symbol}". Did you mean ${found.symbol}?`);
    return found;
  }

  /** One node's word. If it has no such asset, the error lists those that it has. */
  async function reported(name: string | number) {
    const catalog = await readRpc(session, (rpc) => fetchAssetCatalog(rpc.call));
    return asInput(() => findAsset(catalog, name));
  }

  return async (given) => {
    const name = given === undefined ? undefined : parseAssetName(given);
    const { genesis } = await chainOf(session);
    const key = name ?? genesis.parameters.feeAsset;
    const found = cache.get(key) ?? (typeof key === "number" ? byNumber(key, genesis) : bySymbol(key, genesis));
    cache.set(key, found);
    let asset: Asset | undefined;
    try {
      asset = await found;
      return asset;
    } finally {
      if (asset?.decimals === undefined) cache.delete(key);
    }
  };
}

/** The certified state is a block or more behind the executed one. If only the latter has the entry, this waits for its proof. */
async function proveLatest<Table extends TableApi>(table: TableClient<Table>, key: Parameters<TableClient<Table>["prove"]>[0]) {
  const entry = await table.prove(key);
  if (!entry.ok || entry.value !== undefined) return entry;
  const executed = await table.get(key);
  return executed.ok && executed.value !== undefined ? table.prove(key, { minHeight: executed.height }) : entry;
}

/** A node's claim that there are no symbols counts only if the genesis does not contradict it. */
const lacksSymbols = (entry: { readonly ok: boolean; readonly reason?: string }, { plan }: Genesis): boolean =>
  (entry.reason === "moduleInactive" || entry.reason === "otherDeclaration") && plan?.modules.some(({ id }) => id === symbols.id) !== true;

/** Returns a number, or a symbol in capitals. Throws ClientError "badInput". */
export function parseAssetName(name: string | number): string | number {
  const text = typeof name === "string" || typeof name === "number" ? String(name).trim() : "";
  const number = Number(/^(?:asset )?(\d{1,10})$/i.exec(text)?.[1]);
  if (number < 2 ** 32) return number;
  // Checked before the case is changed, which would turn some other letters into A to Z.
  if (typeof name === "string" && /^\w+$/.test(text) && isSymbol(text.toUpperCase())) return text.toUpperCase();
  throw inputError(`An asset is named by its number or by its symbol (${SYMBOL_RULE}), not ${show(name)}.`);
}

/** Turns the InputError of a conversion into ClientError "badInput". */
export function asInput<T>(convert: () => T): T {
  try {
    return convert();
  } catch (error) {
    throw error instanceof InputError ? inputError(`${error.message.replace(/^./, (first) => first.toUpperCase())}.`) : error;
  }
}

export const describeUnits = (units: bigint, { symbol, decimals }: Asset): string =>
  decimals === undefined ? `${units} smallest units of ${symbol}` : `${formatUnits(units, decimals)} ${symbol}`;
