/** Follows what is public: contracts, tickers and a book. */

import { useEffect, useState } from "preact/hooks";
import type { MarketInfo } from "../../../../client/catalog.ts";
import { attention } from "../../../../client/dashboard/attention.ts";
import { useStore } from "../../../../client/dashboard/store.ts";
import { type Load, loadJson, usePolled } from "../../../../client/dashboard/use_polled.ts";
import { objectOf } from "../../../../client/json.ts";
import { t } from "../../../../types/schema/index.ts";
import { bookOf, type ShownBook, type Ticker, tickersOf } from "../../../markets/panel/responses.ts";
import type { StoredContract } from "../../client/views.ts";
import { contractsOutput } from "../../wire/query_outputs.ts";
import type { ScreenProps } from "./props.ts";

export interface Venue {
  /** Undefined before the first response. */
  readonly contracts: readonly StoredContract[] | undefined;
  readonly tickers: ReadonlyMap<number, Ticker>;
  readonly staleSinceMs: number | undefined;
}

const EVERY_MS = 1_000;
const BOOK_EVERY_MS = 500;
/** More levels than the book shows, for grouping and for the cost of a large order. */
const DEPTH = 100;
/** An idle chain makes a block each second. */
const QUIET_MS_MAX = 8_000;

const readContracts = t.object(contractsOutput).read;

/** `path` is the module and its query, such as "margin/queries/contracts". */
export const loadQuery = <Output>(node: string, path: string, read: (output: unknown) => Output | undefined): Load<Output> =>
  loadJson(`${node}/v1/modules/${path}`, (json) => (objectOf(json)?.output === null ? null : read(objectOf(json)?.output)));

export const hasMargin = ({ catalog }: Pick<ScreenProps, "catalog">): boolean => catalog.markets.some(({ isContract }) => isContract);

export const useContracts = (node: string, { isWanted }: { readonly isWanted: boolean }) =>
  usePolled(isWanted ? "contracts" : undefined, loadQuery(node, "margin/queries/contracts", readContracts), EVERY_MS);

export function useVenue(props: Pick<ScreenProps, "node" | "catalog">): Venue {
  const { node } = props;
  const listed = useContracts(node, { isWanted: hasMargin(props) });
  const tickers = usePolled("tickers", loadJson(`${node}/v1/tickers`, tickersOf), 2 * EVERY_MS);
  return {
    contracts: !hasMargin(props) || listed.value === null ? [] : listed.value?.contracts,
    tickers: new Map(tickers.value?.map((ticker) => [ticker.market, ticker])),
    staleSinceMs: listed.staleSinceMs ?? tickers.staleSinceMs,
  };
}

export interface LiveBook {
  readonly book: ShownBook | undefined;
  readonly staleSinceMs: number | undefined;
  /** Set if the node responds, but has executed no block since this time. */
  readonly stalledSinceMs: number | undefined;
}

export function useBook(node: string, { market }: MarketInfo): LiveBook {
  const { value, staleSinceMs } = usePolled(
    `${market}`,
    loadJson(`${node}/v1/markets/${market}/book?depth=${DEPTH}`, bookOf),
    BOOK_EVERY_MS,
  );
  const isHidden = useStore(attention) === "hidden";
  const [stall, setStall] = useState<{ readonly height: number; readonly sinceMs: number } | undefined>(undefined);
  const height = value?.height;
  const isStalled = stall !== undefined && stall.height === height;
  // A halted chain pushes nothing, so only a timer can notice it.
  useEffect(() => {
    if (height === undefined || isHidden || isStalled) return undefined;
    const sinceMs = Date.now();
    const timer = setTimeout(() => setStall({ height, sinceMs }), QUIET_MS_MAX);
    return () => clearTimeout(timer);
  }, [height, isHidden]);
  return { book: value ?? undefined, staleSinceMs, stalledSinceMs: isStalled && staleSinceMs === undefined ? stall.sinceMs : undefined };
}
