/** Reads the venue's signers and announcements, and puts them in symbols and decimals. */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { symbols } from "../../../../types/assets/symbols.ts";
import type { AccountId, Height } from "../../../../types/ids.ts";
import { markets } from "../../../../types/markets/declaration.ts";
import { MARKET_OPERATION_KINDS } from "../../../../types/markets/market_operation.ts";
import { localErrorOf } from "../../../../types/modules/result_codes.ts";
import { createCodeNames } from "../../../../types/transactions/result_codes.ts";
import type { Catalog } from "../../../client/catalog.ts";
import { readMarkets } from "../../../client/terms.ts";
import { type Announced, approversOf, decodeKeys, VENUE_OPERATIONS } from "../../../types/venue/announcement.ts";
import { venue as api, type VenueState } from "../../../types/venue/venue.ts";
import { margin } from "../../margin/api.ts";
import { options as series } from "../../options/api.ts";
import { oracles } from "../../oracles/api.ts";
import { announcedAdmissionsOf, type ChainNames, type Description, describeAnnouncement } from "../wire/description.ts";

export interface AnnouncementView extends Description {
  readonly announcement: number;
  readonly approvedBy: readonly AccountId[];
  /** It has reached the threshold, and runs at `dueMs`. Otherwise it expires then. */
  readonly isApproved: boolean;
  readonly dueMs: number;
}

export interface EnactedView {
  readonly announcement: number;
  /** Such as "margin.setTerms". */
  readonly operation: string;
  /** "ok", or the name of the error with which the operation failed. */
  readonly result: string;
  readonly height: Height;
  readonly timeMs: number;
}

export interface VenueView {
  readonly keys: readonly AccountId[];
  readonly threshold: number;
  readonly guardian: AccountId;
  readonly delayMs: number;
  readonly announcements: readonly AnnouncementView[];
  /** The block that this describes. */
  readonly height: Height;
  readonly timeMs: number;
}

export const READING = { what: "The venue could not be read" } as const;

/** An operation of any other module is shown in hex. */
const KNOWN = [symbols, api, oracles, margin, series];
const ENACTED_COUNT = 10;

export async function readState(client: Client, options?: ReadOptions): Promise<VenueState & { readonly height: Height }> {
  const { value, height } = orThrow(await client.use(api).venue.status({}, options), READING);
  if (value === undefined) throw inputError("The node knows no signers of the venue.");
  return { ...value, height };
}

export async function readEnacted(client: Client, options?: ReadOptions): Promise<readonly EnactedView[]> {
  const { events } = orThrow(await client.use(api).venue.events.enacted({ count: ENACTED_COUNT }, options), READING).value;
  const nameOf = createCodeNames([markets]);
  return events.map(({ height, timeMs, fields: { announcement, module, operation, code } }) => {
    const known = [markets, ...KNOWN].find(({ id }) => id === module);
    const name =
      known === markets
        ? VENUE_OPERATIONS.find((each) => MARKET_OPERATION_KINDS[each] === operation)
        : Object.keys(known?.operations ?? {})[operation];
    const result = localErrorOf(code, module, KNOWN)?.name ?? nameOf(code);
    return { announcement, operation: `${known?.name ?? `module ${module}`}.${name ?? operation}`, result, height, timeMs };
  });
}

export const readCatalog = (client: Client): Promise<Catalog> => readMarkets(client, (rpc) => rpc.catalog());

/** `proven` replaces the names that are the node's word. */
export async function viewOf(
  client: Client,
  state: VenueState & { readonly height: Height },
  proven?: Partial<ChainNames>,
): Promise<VenueView> {
  const { threshold, guardian, delayMs, height, timeMs } = state;
  const names = state.announcements.length === 0 ? undefined : { ...(await namesOf(client, state)), ...proven };
  const announcements = state.announcements.map(({ announcement, isApproved, dueMs, ...each }) => ({
    announcement,
    ...describeAnnouncement(each, names as ChainNames),
    approvedBy: approversOf(each, state),
    isApproved,
    dueMs,
  }));
  return { keys: decodeKeys(state.keys), threshold, guardian, delayMs, announcements, height, timeMs };
}

/** CL60: the proven symbol and decimals of the feed that an operation of margin names. */
export async function provenFeedOf(client: Client, { module, operation, payload }: Announced): Promise<ChainNames["feed"]> {
  const layout = module === margin.id ? Object.values(margin.operations).find(({ number }) => number === operation) : undefined;
  const input = layout?.bytes === payload.length ? layout.decode(payload, 0) : undefined;
  if (input === undefined || !("feed" in input)) return () => undefined;
  const { value } = orThrow(await proveLatestEntry(client.use(oracles).oracles.terms, { feed: Number(input.feed) }), READING);
  return (feed) => (feed === input.feed ? value : undefined);
}

async function namesOf(client: Client, { announcements }: VenueState): Promise<ChainNames> {
  const needsFeeds = announcements.some(({ module }) => module === margin.id);
  const [catalog, feeds] = await Promise.all([readCatalog(client), needsFeeds ? client.use(oracles).oracles.feeds({}) : undefined]);
  return {
    apis: KNOWN,
    admissions: [...catalog.traded, ...announcedAdmissionsOf(announcements)],
    orderUnitsMin: catalog.rules?.orderUnitsMin ?? 0,
    asset: (number) => catalog.assets.find(({ asset }) => asset === number),
    market(number) {
      const symbol = catalog.markets.find(({ market }) => market === number)?.symbol;
      return symbol && `${symbol} (${number})`;
    },
    pair: (number) => catalog.markets.find(({ market }) => market === number),
    feed: (number) => (feeds?.ok === true ? feeds.value?.feeds.find(({ feed }) => feed === number) : undefined),
  };
}
