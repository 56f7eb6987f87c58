/** CL60: reads assets, markets and marks out of the tables that a state root commits to. The layouts follow the modules' rules, and are
 *  implemented here independently, so that no client has to load their declarations. */

import "./codecs.ts";

import "../../client/codecs.ts";

import { hashPair, sha256 } from "../../crypto/hashes.ts";
import { SYMBOL_LENGTH_MAX } from "../../types/assets/symbols.ts";
import { bytesEqual, fromHex } from "../../types/bytes.ts";
import type { StateRoot } from "../../types/ids.ts";
import { CONTAINER_DEPTH, STATE_FIELDS } from "../../types/markets/root_limits.ts";
import { ENTRY_STATUS } from "../../types/modules/table_layout.ts";
import { META_FIELD, MODULE_LEAVES, MODULES_DEPTH, type WholeTable } from "../../types/modules/table_proof.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import { type Field, type Infer, t } from "../../types/schema/index.ts";
import { MARKET_FIELDS } from "../types/markets/market_proof.ts";
import { MARKS_TABLES, type marksProofRoute, TERMS_TABLES, type termsProofRoute } from "../types/markets/terms_proof.ts";
import type { Catalog } from "./catalog.ts";
import { catalogOfTerms } from "./genesis_catalog.ts";
import type { ProvenPrice } from "./market_preview.ts";

export type TermsProof = ResponseOf<typeof termsProofRoute>;

/** Where a root stands in the state's tree: its index in its level, and the number of levels above it. */
interface Position {
  readonly index: number;
  readonly levels: number;
}

const RECORD_BYTES = 128;
const ZERO = new Uint8Array(32);
/** Of the ledger's assets, and of the markets' assets and markets. */
const FIXED_DEPTH = 16;
const FEED_SYMBOL_LENGTH_MAX = 25;
/** CL61: how much worse than a proven price a best price may be and still count, in millionths. */
const SPREAD_PPM = 20_000;
const MINUTE_MS = 60_000;

const below = ({ index, levels }: Position, child: number, depth: number): Position => ({
  index: index * 2 ** depth + child,
  levels: levels + depth,
});
const fieldOf = (field: number): Position => ({ index: field, levels: CONTAINER_DEPTH });
/** MK15: the field is H(meta, H(modules, tag)). */
const MODULES = below(fieldOf(META_FIELD), 0b10, 2);

/** The fields of a record that matter here, each with its offset in bytes. In a declared table the value begins at 12. */
type Offsets = Readonly<Record<string, readonly [number, Field<unknown>]>>;
type Row<O extends Offsets> = { readonly [Name in keyof O]: Infer<O[Name][1]> } & { readonly slot: number };

const ENTRY = { key: [0, t.u32], status: [8, t.u32] } as const;
const ASSET = { issuer: [0, t.account], asset: [32, t.u32], decimals: [36, t.u32] } as const;
const TRADED = { asset: [0, t.u32], grainDigits: [4, t.u32], unit: [8, t.u64] } as const;
const MARKET = {
  base: [0, t.u32],
  quote: [4, t.u32],
  lot: [8, t.u64],
  tickValue: [16, t.u64],
  clearing: [36, t.u32],
  isIsolated: [116, t.bool],
} as const;
const SYMBOL = { ...ENTRY, symbol: [12, t.text(SYMBOL_LENGTH_MAX)] } as const;
const FEED = { ...ENTRY, symbol: [12, t.text(FEED_SYMBOL_LENGTH_MAX)] } as const;
const CONTRACT = { ...ENTRY, feed: [12, t.u32], sizeDecimals: [28, t.u8], fund: [68, t.u16] } as const;
const SERIES = {
  ...ENTRY,
  perpetual: [12, t.u32],
  expiryMs: [16, t.u64],
  kind: [24, t.enum("future", "call", "put")],
  strike: [28, t.u32],
} as const;

/** The catalog of the state with this root, without its prices, fees and minimums. Undefined: the proof does not lead to that root. */
export function provenCatalogOf(
  proof: TermsProof,
  { root, feeAsset }: { readonly root: StateRoot; readonly feeAsset: number },
): Catalog | undefined {
  if (!leadsTo(proof, fromHex(root))) return undefined;
  const { declared } = proof;
  const markets = rowsOf(proof.markets, MARKET);
  // Without these tables a contract would look settled, and its symbol could go to another one.
  if (declared === undefined && markets.some(({ clearing }) => clearing !== 0)) return undefined;
  const symbols = entriesOf(declared?.symbols, SYMBOL);
  const feeds = entriesOf(declared?.feeds, FEED);
  const contracts = entriesOf(declared?.contracts, CONTRACT);
  const series = entriesOf(declared?.series, SERIES);
  const assets = rowsOf(proof.assets, ASSET)
    .filter(({ issuer }) => /[^0]/.test(issuer))
    .map(({ asset, decimals, issuer }) => ({ asset, decimals, issuer, symbol: symbols.get(asset)?.symbol ?? null }));
  const listed = markets.map(({ slot: market, base, quote, lot, tickValue, isIsolated }) => {
    const listing = contracts.get(market);
    const contract = listing && {
      feed: feeds.get(listing.feed)?.symbol ?? "",
      sizeDecimals: listing.sizeDecimals,
      takerPpm: 0,
      makerPpm: 0,
      isolatedFund: isIsolated ? listing.fund : undefined,
    };
    return { market, base, quote, lot, tickValue, contract, series: series.get(market) };
  });
  return catalogOfTerms({ feeAsset, assets }, { markets: listed, traded: rowsOf(proof.traded, TRADED) });
}

/** CL61: by market, with prices in ticks. */
export interface ProvenMarks {
  readonly perpetuals: ReadonlyMap<unknown, { readonly mark: number; readonly initialPpm: number; readonly fundingSum: bigint }>;
  /** It lacks a contract without a mark, and a spot market that has never traded. */
  readonly prices: ReadonlyMap<unknown, ProvenPrice>;
  /** CL62: all spot markets, in which a pool may hold collateral. The slot is the market's number. */
  readonly spots: readonly Readonly<Record<"slot" | "quote", number>>[];
}

/** Undefined: the proof does not lead to this root. */
export function provenMarksOf(
  { markets, declared }: ResponseOf<typeof marksProofRoute>,
  { root, nowMs }: { readonly root: StateRoot; readonly nowMs: number },
): ProvenMarks | undefined {
  if (!isFixed(markets, inMarkets(MARKET_FIELDS.markets), fromHex(root))) return undefined;
  const rows = rowsOf(markets, { ...MARKET, minute: [64, t.u32], mean: [68, t.u32] } as const);
  if (declared === undefined ? rows.some(({ clearing }) => clearing !== 0) : !areDeclared(declared, MARKS_TABLES, fromHex(root)))
    return undefined;
  const rates = entriesOf(declared?.contracts, { ...ENTRY, initialPpm: [48, t.u32] } as const);
  const marks = entriesOf(declared?.marks, { ...ENTRY, mark: [16, t.u32], fundingSum: [20, t.u128] } as const);
  const series = entriesOf(declared?.series, { ...SERIES, mark: [32, t.u32] } as const);
  const prices = rows.flatMap(({ slot: market, clearing, minute, mean }): [number, ProvenPrice][] => {
    const price = clearing === 0 ? mean : ((marks.get(market) ?? series.get(market))?.mark ?? 0);
    // A last price says less as it ages, and an option's spread is wide compared with its own price.
    const idleMinutes = Math.max(0, Math.floor(nowMs / MINUTE_MS) - minute - 1);
    const scale = clearing === 0 ? mean * Math.sqrt(1 + idleMinutes) : marks.get(series.get(market)?.perpetual)?.mark || price;
    return price === 0 ? [] : [[market, { price, spread: Math.ceil((scale * SPREAD_PPM) / 1_000_000) }]];
  });
  return {
    perpetuals: new Map([...marks].map(([market, row]) => [market, { ...row, initialPpm: rates.get(market)?.initialPpm ?? 0 }])),
    prices: new Map(prices),
    spots: rows.filter(({ clearing }) => clearing === 0),
  };
}

/** SH2. Undefined: the proof does not lead to this root, or lacks the market. */
export function provenShardOf(
  proof: TermsProof,
  { root, market }: { readonly root: StateRoot; readonly market: number },
): number | undefined {
  if (!isFixed(proof.markets, inMarkets(MARKET_FIELDS.markets), fromHex(root))) return undefined;
  return rowsOf(proof.markets, { shard: [112, t.u32] } as const)[market - 1]?.shard;
}

const leadsTo = ({ assets, traded, markets, declared }: TermsProof, root: Uint8Array): boolean =>
  isFixed(assets, fieldOf(STATE_FIELDS.assets), root) &&
  isFixed(traded, inMarkets(MARKET_FIELDS.assets), root) &&
  isFixed(markets, inMarkets(MARKET_FIELDS.markets), root) &&
  (declared === undefined || areDeclared(declared, TERMS_TABLES, root));

const inMarkets = (field: number): Position => below(fieldOf(STATE_FIELDS.markets), field, CONTAINER_DEPTH);

const isFixed = (table: WholeTable, position: Position, root: Uint8Array): boolean =>
  isAt(rootOf(table.records, FIXED_DEPTH), table, position, root);

function areDeclared<Name extends string>(
  tables: Readonly<Record<NoInfer<Name>, WholeTable>>,
  places: Readonly<Record<Name, Readonly<Record<"module" | "number" | "depth", number>>>>,
  root: Uint8Array,
): boolean {
  return (Object.keys(places) as Name[]).every((name) => {
    const [table, { module, number, depth }] = [tables[name], places[name]];
    const leaf = below(MODULES, module, MODULES_DEPTH);
    if (table.records.length === 0) return isAt(ZERO, table, leaf, root);
    return isAt(rootOf(table.records, depth), table, below(leaf, MODULE_LEAVES.tables + number, Math.log2(MODULE_LEAVES.count)), root);
  });
}

function isAt(node: Uint8Array | undefined, { siblings }: WholeTable, { index, levels }: Position, root: Uint8Array): boolean {
  if (node === undefined || siblings.length !== levels || siblings.some(({ length }) => length !== ZERO.length)) return false;
  const top = siblings.reduce((own, sibling, level) => ((index >>> level) & 1 ? hashPair(sibling, own) : hashPair(own, sibling)), node);
  return bytesEqual(top, root);
}

/** L9: the root of an SSZ list of at most 2^depth records. Undefined if the bytes are no such list. */
function rootOf(records: Uint8Array, depth: number): Uint8Array | undefined {
  const count = records.length / RECORD_BYTES;
  if (!Number.isInteger(count) || count < 1 || count > 2 ** depth) return undefined;
  const halfAt = (at: number): Uint8Array => sha256(records.subarray(at, at + RECORD_BYTES / 2));
  let nodes = Array.from({ length: count }, (_, slot) => hashPair(halfAt(slot * RECORD_BYTES), halfAt((slot + 0.5) * RECORD_BYTES)));
  for (let level = 0, empty: Uint8Array = ZERO; level < depth; level++, empty = hashPair(empty, empty)) {
    const [children, missing] = [nodes, empty];
    const parentOf = (at: number): Uint8Array => hashPair(children[2 * at] as Uint8Array, children[2 * at + 1] ?? missing);
    nodes = Array.from({ length: Math.ceil(children.length / 2) }, (_, at) => parentOf(at));
  }
  const length = new Uint8Array(ZERO.length);
  new DataView(length.buffer).setUint32(0, count, true);
  return hashPair(nodes[0] as Uint8Array, length);
}

/** Slot 0 is reserved in every table. */
function rowsOf<O extends Offsets>(table: WholeTable | undefined, offsets: O): readonly Row<O>[] {
  const { records = new Uint8Array(0) } = table ?? {};
  return Array.from({ length: records.length / RECORD_BYTES - 1 }, (_, at) => {
    const slot = at + 1;
    const fields = Object.entries(offsets).map(([name, [offset, field]]) => [name, field.decode(records, slot * RECORD_BYTES + offset)]);
    return { ...Object.fromEntries(fields), slot };
  });
}

function entriesOf<O extends typeof ENTRY>(table: WholeTable | undefined, offsets: O): ReadonlyMap<unknown, Row<O>> {
  return new Map(rowsOf(table, offsets).flatMap((row) => (row.status === ENTRY_STATUS.used ? [[row.key, row]] : [])));
}
