/** Follows what is public: contracts, tickers and a book. */

import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { attention } from "../../../../../client/dashboard/attention.ts";
import { useStore } from "../../../../../client/dashboard/store.ts";
import { type Load, loadHistory, loadJson, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { objectOf } from "../../../../../client/json.ts";
import { t } from "../../../../../types/schema/index.ts";
import { isSettled, type MarketInfo } from "../../../../client/catalog.ts";
import { bookOf, type ShownBook, type Ticker, tickersOf } from "../../../markets/panel/responses.ts";
import type { StoredContract } from "../../client/views.ts";
import { contractsOutput } from "../../wire/query_outputs.ts";
import { createBlockClock } from "./block_clock.ts";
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

const blockClock = createBlockClock();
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
  const tickers = usePolled("tickers", loadHistory(`${node}/v1/tickers`, tickersOf), 2 * EVERY_MS);
  return {
    contracts: !hasMargin(props) || listed.value === null ? [] : listed.value?.contracts,
    tickers: new Map(tickers.value?.map((ticker) => [ticker.market, ticker])),
    staleSinceMs: listed.staleSinceMs ?? tickers.staleSinceMs,
  };
}

export interface LiveBook {
  readonly book: ShownBook | undefined;
  readonly staleSinceMs: number | undefined;
  /** The time of the block that the book is from. */
  readonly blockMs: number | undefined;
  /** That block is too old for a chain that runs. */
  readonly isStalled: boolean;
}

/** Without a market it reads nothing. */
export function useBook(node: string, info: MarketInfo | undefined): LiveBook {
  const { value, staleSinceMs } = usePolled(
    info && `${info.market}`,
    loadJson(`${node}/v1/markets/${info?.market}/book?depth=${DEPTH}`, bookOf),
    BOOK_EVERY_MS,
  );
  const book = value ?? undefined;
  return { book, staleSinceMs, blockMs: book?.timeMs, isStalled: useStall(book) };
}

/** For a page that shows no book. It reads one all the same, since a book names the time of its block. */
export function useAnyBook({ node, catalog }: Pick<ScreenProps, "node" | "catalog">): LiveBook {
  return useBook(
    node,
    catalog.markets.find((each) => !isSettled(each)),
  );
}

function useStall(block: Pick<ShownBook, "height" | "timeMs"> | undefined): boolean {
  const isHidden = useStore(attention) === "hidden";
  const height = block?.height;
  const seenHeight = useRef<number | undefined>(undefined);
  const leftMs = useMemo(() => {
    if (block === undefined) return QUIET_MS_MAX;
    const hasJustArrived = block.height > (seenHeight.current ?? Number.POSITIVE_INFINITY);
    seenHeight.current = block.height;
    return QUIET_MS_MAX - blockClock.ageMsOf(block.timeMs, { nowMs: Date.now(), hasJustArrived });
  }, [height]);
  if (isHidden) seenHeight.current = undefined;
  const [stalledHeight, setStalledHeight] = useState<number | undefined>(undefined);
  // A halted chain pushes nothing, so only a timer can notice it. A hidden page reads nothing, and must first get the time to catch up.
  useEffect(() => {
    if (height === undefined || isHidden) return undefined;
    const timer = setTimeout(() => setStalledHeight(height), leftMs);
    return () => clearTimeout(timer);
  }, [height, isHidden]);
  return height !== undefined && (leftMs <= 0 || stalledHeight === height);
}
