/** `createClient(…).use(venue)`: announces and approves the venue's operations, and acts as its guardian (X64). The methods throw
 *  ClientError. */

import { findAsset } from "../../../../client/catalog.ts";
import { parseId } from "../../../../client/keys.ts";
import { asInput } from "../../../../client/modules/assets.ts";
import type { Client, ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleOperation, OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { decodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { MarketState } from "../../../../types/markets/terms.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { findMarket } from "../../../client/catalog.ts";
import { admitAsset, openMarket } from "../../../client/market_operations.ts";
import { decimalOf, type MarketName } from "../../../client/markets/context.ts";
import { listingOf, stateChangeOf } from "../../../client/markets/venue.ts";
import { checkIsOpen, type OpenOption } from "../../../client/open_accounts.ts";
import { quoteAdmissionOf } from "../../../types/markets/listing.ts";
import {
  type Announced,
  announcementOf,
  areSigners,
  encodeKeys,
  isVenueSlot,
  type VenueOperation,
  venueAnnouncementOf,
} from "../../../types/venue/announcement.ts";
import { ALL_ANNOUNCEMENTS, venue as api, VENUE_KEYS_MAX } from "../../../types/venue/venue.ts";
import { provenAdmissionsOf } from "./proven_names.ts";
import {
  entrustingOf,
  feeAccountChangeOf,
  feesChangeOf,
  type IssuerChange,
  issuerChangeOf,
  rulesIn,
  type SpotFeeTier,
  type TickChange,
  tickChangeOf,
} from "./terms.ts";
import {
  type AnnouncementView,
  type EnactedView,
  provenFeedOf,
  READING,
  readCatalog,
  readEnacted,
  readState,
  type VenueView,
  viewOf,
} from "./views.ts";

type Announceable = ModuleOperation | Operation;

export interface AnnounceResult {
  /** One for each operation, in order. Empty if they have run already, as on a venue without a delay. */
  readonly announcements: readonly AnnouncementView[];
  readonly receipt: Receipt;
}

export interface VenueClient {
  /** The signers and what waits, as one node reports them. */
  status(options?: ReadOptions): Promise<VenueView>;
  /** The last ten announcements that have run, newest first, with their results. As one node reports them. */
  enacted(options?: ReadOptions): Promise<readonly EnactedView[]>;
  /** One announcement with a proof, so that no node can make a key approve another operation. The symbols and decimals in which
   *  it is shown, and the keys, are the node's word. */
  announcement(announcement: number, options?: ReadOptions): Promise<AnnouncementView>;
  /** Announces operations such as `setMarketState(…)`, or those of a module's `operations`. It counts as this key's approval. */
  announce(operations: Announceable | readonly Announceable[], options?: OperationOptions): Promise<AnnounceResult>;
  /** Announces a spot market, as in `{ symbol: "ETH/USD", tick: "0.01", lot: "0.001" }`, and before it the assets that it needs. */
  announceMarket(
    market: Readonly<Record<"symbol" | "tick" | "lot", string>> & { readonly minimum?: string | undefined },
    options?: OperationOptions,
  ): Promise<AnnounceResult>;
  /** Announces that an asset is admitted, with the minimum order of the markets that will be quoted in it. */
  announceAsset(
    admission: { readonly asset: string | number; readonly minimum: string },
    options?: OperationOptions,
  ): Promise<AnnounceResult>;
  /** `batchMs`: the market then trades in auctions, so many ms apart. Default: 1,000 for a contract that becomes `noTakers`; 0: none. */
  announceState(
    change: { readonly market: MarketName; readonly state: MarketState; readonly batchMs?: number | undefined },
    options?: OperationOptions,
  ): Promise<AnnounceResult>;
  /** When it runs, all other announcements end. */
  announceSigners(
    signers: { readonly keys: readonly string[]; readonly threshold: number; readonly guardian: string } & OpenOption,
    options?: OperationOptions,
  ): Promise<AnnounceResult>;
  /** All later fees go to this account, which must have opened its spot subaccount 0. */
  announceFeeAccount(account: string, options?: OperationOptions): Promise<AnnounceResult>;
  /** The new issuer must have an account in the asset. Its balance there is redeemed. */
  announceIssuer(change: IssuerChange, options?: OperationOptions): Promise<AnnounceResult>;
  /** For an issuer that the genesis does not name: lets the venue replace it in this asset. It cannot be taken back. */
  entrust(asset: string | number, options?: OperationOptions): Promise<Receipt>;
  /** Replaces the fee tiers of all spot markets. Resting orders stay. */
  announceSpotFees(tiers: readonly SpotFeeTier[], options?: OperationOptions): Promise<AnnounceResult>;
  /** Ends the orders of a spot market, and gives its symbol a new market number with this tick. */
  announceTick(change: TickChange, options?: OperationOptions): Promise<AnnounceResult>;
  approve(announcements: number | readonly number[], options?: OperationOptions): Promise<Receipt>;
  /** For the guardian. A key can strike out its own announcement while that is below the threshold. */
  strike(announcements: number | readonly number[] | "all", options?: OperationOptions): Promise<Receipt>;
  /** For the guardian: makes a market cancel-only at once. */
  halt(market: MarketName, options?: OperationOptions): Promise<Receipt>;
  /** For the guardian: runs at once an approved announcement that sets the state of a market that is not open. */
  reopen(announcement: number, options?: OperationOptions): Promise<Receipt>;
}

/** The extension for a venue with keys and a delay: `createClient(options).use(venue)`. */
export const venue: ClientExtension<"venue", VenueClient> = {
  name: "venue",
  extend(client) {
    const { operations } = client.use(api).venue;
    return {
      status: async (options) => viewOf(client, await readState(client, options)),
      enacted: (options) => readEnacted(client, options),
      announcement: (number, options) => prove(client, number, options),
      announce: (given, options) => announce(client, [given].flat(), options),
      announceMarket: async (market, options) => announce(client, await listingIn(client, market), options),
      announceAsset: async (asset, options) => announce(client, [await admissionOf(client, asset)], options),
      announceState: async (change, options) => announce(client, [await stateChangeIn(client, change)], options),
      announceSigners: async (signers, options) =>
        announce(client, [operations.setSigners(await signersOf(client, signers, options?.signal))], options),
      announceFeeAccount: async (account, options) => announce(client, [await feeAccountChangeOf(client, account)], options),
      announceIssuer: async (change, options) => announce(client, [await issuerChangeOf(client, change)], options),
      entrust: async (asset, options) => client.send([await entrustingOf(client, asset)], options),
      announceSpotFees: async (tiers, options) => announce(client, [await feesChangeOf(client, tiers)], options),
      announceTick: async (change, options) => announce(client, [await tickChangeOf(client, change)], options),
      approve: async (given, options) =>
        client.send(
          numbersOf(given).map((announcement) => operations.approve({ announcement })),
          options,
        ),
      async strike(given, options) {
        const numbers = given === "all" ? [ALL_ANNOUNCEMENTS] : numbersOf(given);
        return client.send(
          numbers.map((announcement) => operations.strike({ announcement })),
          { urgent: true, ...options },
        );
      },
      halt: async (name, options) => client.send([operations.halt({ market: await marketOf(client, name) })], { urgent: true, ...options }),
      reopen: async (given, options) =>
        client.send(
          numbersOf(given).map((announcement) => operations.reopen({ announcement })),
          options,
        ),
    };
  },
};

async function announce(client: Client, given: readonly Announceable[], options?: OperationOptions): Promise<AnnounceResult> {
  const announced = given.map(announcedOf);
  const { announced: last } = await readState(client);
  const receipt = await client.send(announced.map(client.use(api).venue.operations.announce), options);
  const state = await readState(client);
  const own = state.announcements.filter((each) => each.announcement > last && announced.some((sent) => isSame(sent, each)));
  const { announcements } = await viewOf(client, state);
  return { announcements: announcements.filter(({ announcement }) => own.some((each) => each.announcement === announcement)), receipt };
}

const isSame = (left: Announced, right: Announced): boolean =>
  left.module === right.module && left.operation === right.operation && left.payload.join() === right.payload.join();

function announcedOf(operation: Announceable): Announced {
  if (typeof operation !== "object" || operation === null) throw inputError(`\`announce\` takes operations, not ${show(operation)}.`);
  if ("api" in operation) {
    const error = operation.api.operations[operation.name]?.check(operation.input);
    if (error !== undefined) throw inputError(`${operation.api.name}.${operation.name}: ${error}`);
    return announcementOf(operation.api, operation.name, operation.input as Values);
  }
  const decoded = decodeMarketOperation(operation);
  const announced = decoded && venueAnnouncementOf(decoded as VenueOperation);
  if (announced !== undefined && isVenueSlot(announced)) return announced;
  throw inputError("Of the operations on markets, the venue announces admitAsset, openMarket and setMarketState.");
}

async function prove(client: Client, given: number, options?: ReadOptions): Promise<AnnouncementView> {
  const [announcement = 0] = numbersOf(given);
  const raw = client.use(api).venue;
  const { value, height } = orThrow(await raw.announcements.prove({ announcement }, options), READING);
  if (value === undefined) throw inputError(`No announcement ${announcement} is waiting. It has run, expired or been struck out.`);
  const state = await readState(client, { ...options, minHeight: height });
  const [{ traded }, announced, feed] = await Promise.all([
    readCatalog(client),
    provenAdmissionsOf(client, state),
    provenFeedOf(client, value),
  ]);
  const alone = { ...state, announcements: [{ announcement, ...value }] };
  return (await viewOf(client, alone, { admissions: [...traded, ...announced], feed })).announcements[0] as AnnouncementView;
}

async function listingIn(client: Client, request: Parameters<VenueClient["announceMarket"]>[0]): Promise<readonly Operation[]> {
  checkKeys(request, ["symbol", "tick", "lot", "minimum"], 'announceMarket({ symbol: "ETH/USD", tick: "0.01", lot: "0.001" })');
  const [catalog, state] = await Promise.all([readCatalog(client), readState(client)]);
  // Of two admissions of one asset the first counts.
  const admitted = [...catalog.traded, ...(await provenAdmissionsOf(client, state))].reverse();
  const { assets, markets } = listingOf(request, { catalog, rules: rulesIn(catalog), admitted });
  return [...assets.map(admitAsset), ...markets.map((terms) => openMarket({ market: 0, ...terms }))];
}

async function admissionOf(client: Client, request: Parameters<VenueClient["announceAsset"]>[0]): Promise<Operation> {
  checkKeys(request, ["asset", "minimum"], 'announceAsset({ asset: "ETH", minimum: "0.005" })');
  const catalog = await readCatalog(client);
  const asset = asInput(() => findAsset(catalog, request.asset));
  if (catalog.traded.some((each) => each.asset === asset.asset)) throw inputError(`${asset.symbol} is admitted already.`);
  return admitAsset(asInput(() => quoteAdmissionOf(asset, decimalOf(request.minimum, "minimum"), rulesIn(catalog))));
}

async function stateChangeIn(client: Client, change: Parameters<VenueClient["announceState"]>[0]): Promise<Operation> {
  checkKeys(change, ["market", "state", "batchMs"], 'announceState({ market: "ETH/USD", state: "open" })');
  return stateChangeOf(change, await readCatalog(client));
}

async function marketOf(client: Client, name: MarketName): Promise<number> {
  const catalog = await readCatalog(client);
  return asInput(() => findMarket(catalog, name)).market;
}

/** A mistake would otherwise show only when the announcement is due. */
async function signersOf(client: Client, named: Parameters<VenueClient["announceSigners"]>[0], signal: AbortSignal | undefined) {
  const { keys, threshold, guardian, open } = named;
  const [guardianId, ...ids] = [guardian, ...(Array.isArray(keys) ? keys : [])].map((given) => {
    const id = typeof given === "string" ? parseId<AccountId>(given) : undefined;
    if (id === undefined) throw inputError(`An account is 64 hex digits, not ${show(given)}.`);
    return id;
  });
  const signers = { keys: encodeKeys(ids), threshold, guardian: guardianId as AccountId };
  if (ids.length > VENUE_KEYS_MAX || !areSigners(signers)) throw inputError(api.errors.badSigners.advice);
  for (const account of ids) await checkIsOpen(client, { account, role: "key", open, signal });
  await checkIsOpen(client, { account: signers.guardian, role: "guardian", open, signal });
  return signers;
}

function numbersOf(given: number | readonly number[]): readonly number[] {
  const numbers = [given].flat();
  if (numbers.length > 0 && numbers.every((number) => Number.isInteger(number) && number > 0)) return numbers;
  throw inputError(`An announcement is named by its number, from 1, not ${show(given)}.`);
}
