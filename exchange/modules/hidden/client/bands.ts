/** Renewals and takeovers in a margin pool, and the keeper that sends them (PM11, PM12). */

import { ClientError, checkKeys, inputError } from "../../../../client/modules/errors.ts";
import type { Receipt } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { formatSize } from "../../../client/catalog.ts";
import { grainsOrZeroOf } from "../../margin/client/context.ts";
import { takesOverWithoutIndex } from "../versions.ts";
import { changeOf, type TakenPosition } from "../wire/lists.ts";
import { BAND_RATES, type Band, edgesOf, isNearEdge, PERCENT, TAKEOVER_POSITIONS_MAX, type Valuation } from "../wire/terms.ts";
import {
  bandOf,
  type HiddenContext,
  type HiddenOptions,
  INDEX_MS_MAX,
  type OwnState,
  POLL_MS,
  type PoolName,
  pause,
  refusal,
  SEND_KEYS,
} from "./context.ts";
import { requireBand } from "./deals.ts";
import { renewalOf, takeoverOf } from "./operations.ts";
import type { OpenedPosition, ProvenMember } from "./proven.ts";
import { advanceOf, offerFor, takerBandOf, worthTaking } from "./takeovers.ts";
import { priceOfValue, type StoredMember } from "./views.ts";
import { leastEquity } from "./wallet.ts";

export { offeredPriceOf } from "./takeovers.ts";

export interface HiddenRenewal extends HiddenOptions {
  readonly pool: PoolName;
  /** "10%", "20%" or "50%". Default: the account's rate; a renewal takes a lower one if the account does not cover that,
   *  which shows everybody that its position has lost. */
  readonly rate?: string | undefined;
}

export interface HiddenTakeover extends HiddenRenewal {
  /** Takes these accounts' positions, even at a loss. Default: all that bring the discount and that the account covers. */
  readonly owners?: readonly string[] | undefined;
  /** The most that it pays beyond the market's price for positions that hold the pool, as a decimal. It comes back, with the discount,
   *  only if their owners are solvent and move money again. Default: the value of one lot. */
  readonly advanceMax?: string | undefined;
}

/** `size` is negative if short. */
export interface HiddenPosition {
  readonly owner: string;
  readonly size: string;
  readonly price: string;
}

export type HiddenKeeperEvent =
  | { readonly type: "renewed"; readonly height: number; readonly rate: string }
  | { readonly type: "taken"; readonly height: number; readonly positions: readonly HiddenPosition[] }
  /** The keeper goes on. An error that repeats is reported once. */
  | { readonly type: "error"; readonly reason: string; readonly message: string };

export interface HiddenKeeper {
  readonly pool: PoolName;
  /** Also takes over other accounts' opened positions. */
  readonly take?: boolean | undefined;
  /** As in `take`, for all takeovers of this keeper together. */
  readonly advanceMax?: string | undefined;
  /** Renews only at this rate. Default: the account's, or else a lower one, which shows everybody that its position has lost. */
  readonly rate?: string | undefined;
  readonly onEvent?: ((event: HiddenKeeperEvent) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

type FundedState = OwnState & { readonly member: ProvenMember };

/** The opened positions of other accounts, and the market's value if it is known. */
interface Takeovers {
  readonly state: FundedState;
  readonly opened: readonly OpenedPosition[];
  readonly valuation: Valuation | undefined;
}

const NO_CHANGE = { size: 0n, cash: 0n };
const KEEPER_MS = { look: 200, proof: 1_000, afterError: 1_000 } as const;

export async function renew(context: HiddenContext, request: HiddenRenewal): Promise<Receipt & { readonly rate: string }> {
  checkKeys(request, ["pool", "rate", ...SEND_KEYS], 'renew({ pool: "BTC-PERP" })');
  const { pool: name, rate, ...how } = request;
  const pool = await context.numberOf(name);
  return context.submit(how, async () => {
    const state = await context.readFunded(pool, "margin");
    if (state.member.band === null) throw refusal("noBand");
    const band = rate === undefined ? coveredBand(state) : bandOf(state, rate);
    requireBand(state, { change: NO_CHANGE, band });
    return { operation: context.module.operations.renew(renewalOf(state.wallet, band)), rate: `${band.rate}%` };
  });
}

export async function take(
  context: HiddenContext,
  request: HiddenTakeover,
  known?: FundedState,
): Promise<Receipt & { readonly positions: readonly HiddenPosition[] }> {
  checkKeys(request, ["pool", "rate", "owners", "advanceMax", ...SEND_KEYS], 'take({ pool: "BTC-PERP" })');
  const { pool: name, rate, owners: given, advanceMax, ...how } = request;
  if (given !== undefined && !Array.isArray(given)) throw inputError("`owners` must be a list of accounts.");
  const owners = given?.map((owner) => idOf(owner, "owners"));
  const state = known ?? (await context.readFunded(await context.numberOf(name), "margin"));
  const choice = { rate, owners, advanceMax: advanceMaxOf(state, advanceMax) };
  const { advanced: _, ...receipt } = await sendTakeover(context, await readTakeovers(context, state), { ...choice, how });
  return receipt;
}

/** The first attempt uses what was just proven, since another reading may wait for a certificate. */
function sendTakeover(
  context: HiddenContext,
  proven: Takeovers,
  { rate, owners, advanceMax, how }: Pick<HiddenTakeover, "rate" | "owners"> & { readonly advanceMax: bigint; readonly how: HiddenOptions },
) {
  let first: Takeovers | undefined = proven;
  return context.submit(how, async () => {
    const read = await withIndex(context, first ?? (await readAgain(context, proven)), how.signal);
    first = undefined;
    const { state, opened } = read;
    const { stored, market } = state;
    if (state.member.status !== "free") throw refusal("lapsed");
    const [band, valuation] = [bandFor(read, rate), read.valuation ?? stored];
    if (band === undefined)
      throw refusal(
        "badBand",
        "The pool is held too far from the market's price for this rate. Name a higher one, or wait for the wind-up.",
      );
    const named = opened.filter(({ owner }) => owners?.includes(owner)).map((position) => offerFor(position, valuation));
    const taken = owners === undefined ? chosenOf(read, { band, advanceMax }) : named;
    if (owners !== undefined && (taken.length !== owners.length || taken.length > TAKEOVER_POSITIONS_MAX)) throw refusal("notOpened");
    if (taken.length === 0)
      throw refusal("notOpened", opened.length === 0 ? "No position is opened." : "No opened position is covered and brings a discount.");
    requireBand(state, { change: changeOf(taken), band });
    const funding = stored.isHeld && read.valuation === undefined ? 0 : stored.lotValue - valuation.value;
    const positions = taken.map(({ owner, lots, price }) => ({
      owner,
      size: formatSize(market, lots),
      price: priceOfValue(market, price + funding),
    }));
    const operation = context.module.operations.take(takeoverOf(state.wallet, taken, band));
    return { operation, positions, advanced: advanceOf(taken, valuation) };
  });
}

/** Resolves when the signal aborts or the pool is retired. Rejects only if its first reading of the account fails. */
export async function keep(context: HiddenContext, request: HiddenKeeper): Promise<void> {
  checkKeys(request, ["pool", "take", "advanceMax", "rate", "onEvent", "signal"], 'keep({ pool: "BTC-PERP", signal })');
  const { onEvent = () => undefined, signal } = request;
  const pool = await context.numberOf(request.pool);
  const first = await context.readFunded(pool, "margin");
  // A wrong rate must fail now, and not when the band is about to lapse.
  bandOf(first, request.rate);
  const budget = { advanceMax: advanceMaxOf(first, request.advanceMax) };
  let lastReason: string | undefined;
  let provenAtMs = Number.NEGATIVE_INFINITY;
  // A node's report can only make the keeper look sooner: a node that kept saying "all is well" could make the band lapse.
  const look = async (): Promise<HiddenKeeperEvent | undefined> => {
    const isDue = lastReason !== undefined || performance.now() - provenAtMs >= KEEPER_MS.proof;
    if (!isDue && !(await isWorkReported(context, { ...request, pool }))) return undefined;
    provenAtMs = performance.now();
    return act(context, { ...request, pool }, budget);
  };
  while (signal?.aborted !== true) {
    const event = await look().catch((error: unknown): HiddenKeeperEvent | undefined => {
      if (signal?.aborted === true) return undefined;
      if (!(error instanceof ClientError)) throw error;
      return { type: "error", reason: error.reason, message: error.message };
    });
    const reason = event?.type === "error" ? event.reason : undefined;
    if (reason === "poolRetired") return;
    if (event !== undefined && (reason === undefined || reason !== lastReason)) onEvent(event);
    lastReason = reason;
    // The pause rejects only for the signal, which ends the loop.
    await pause(reason === undefined ? KEEPER_MS.look : KEEPER_MS.afterError, signal).catch(() => undefined);
  }
}

async function isWorkReported(context: HiddenContext, { pool, take: takes }: HiddenKeeper & { readonly pool: number }): Promise<boolean> {
  const { stored } = await context.proven.report(pool);
  const isWork = (member: StoredMember): boolean =>
    member.owner === context.account
      ? stored !== undefined && needsRenewal(member, stored)
      : takes === true && !stored?.isHeld && member.lots !== null;
  return stored?.members.some(isWork) === true;
}

/** Results are proven, since later reads wait for the height at which a node says that an operation ran. */
async function act(
  context: HiddenContext,
  { pool, take: takes, rate: fixed, signal }: HiddenKeeper & { readonly pool: number },
  budget: { advanceMax: bigint },
): Promise<HiddenKeeperEvent | undefined> {
  const state = await context.readFunded(pool, "margin");
  if (needsRenewal(state.member, state.stored)) {
    const { height, rate } = await renew(context, { pool, rate: fixed, signal });
    return { type: "renewed", height, rate };
  }
  if (takes !== true) return undefined;
  const read = await readTakeovers(context, state);
  const band = bandFor(read, fixed);
  if (band === undefined || chosenOf(read, { band, ...budget }).length === 0) return undefined;
  const { height, positions, advanced } = await sendTakeover(context, read, { rate: fixed, ...budget, how: { signal } });
  budget.advanceMax -= advanced;
  return { type: "taken", height, positions };
}

const needsRenewal = ({ band, status }: Pick<StoredMember, "band" | "status">, valuation: Valuation): boolean =>
  band !== null && (status !== "free" || isNearEdge(band, valuation, PERCENT.renewal));

function coveredBand(state: OwnState): Band {
  const band = bandOf(state);
  const lower = BAND_RATES.filter((rate) => rate <= band.rate).map((rate) => ({ ...band, rate }));
  return lower.findLast((each) => leastEquity(state.wallet.held, edgesOf(each)) >= 0n) ?? lower[0] ?? band;
}

/** Undefined while the market's value is not known: without a valid index, and in version 1 while the pool is held. */
async function marketValuationOf(context: HiddenContext, { stored, report }: OwnState): Promise<Valuation | undefined> {
  const { value, lotValue, isHeld, hasIndex } = stored;
  const hold = isHeld ? await context.proven.hold(report) : undefined;
  if (hold?.isWindingUp === true) throw refusal("paused", "The pool is being wound up.");
  return !hasIndex || (isHeld && hold === undefined) ? undefined : { value: hold?.target ?? value, lotValue };
}

async function readTakeovers(context: HiddenContext, state: FundedState): Promise<Takeovers> {
  const [opened, valuation] = await Promise.all([context.proven.opened(state.report), marketValuationOf(context, state)]);
  return { state, valuation, opened: opened.filter(({ owner }) => owner !== state.wallet.owner) };
}

const readAgain = async (context: HiddenContext, { state }: Takeovers): Promise<Takeovers> =>
  readTakeovers(context, await context.readFunded(state.stored.pool, "margin"));

/** HO23, HO40: from version 2 on, a takeover waits for a valid index. */
async function withIndex(context: HiddenContext, first: Takeovers, signal: AbortSignal | undefined): Promise<Takeovers> {
  if (first.state.stored.hasIndex || takesOverWithoutIndex(await context.version())) return first;
  for (const untilMs = performance.now() + INDEX_MS_MAX; performance.now() < untilMs;) {
    await pause(5 * POLL_MS, signal);
    const read = await readAgain(context, first);
    if (read.state.stored.hasIndex) return read;
  }
  throw refusal("paused", "Nobody takes over while the index is not valid. Try again later.");
}

const bandFor = ({ state, valuation }: Takeovers, rate: string | undefined): Band | undefined =>
  takerBandOf(bandOf(state, rate), valuation ?? state.stored, { isRateNamed: rate !== undefined });

function chosenOf({ state, valuation, opened }: Takeovers, { band, advanceMax }: { band: Band; advanceMax: bigint }): TakenPosition[] {
  return valuation === undefined ? [] : worthTaking({ valuation, opened, held: state.wallet.held, band, advanceMax });
}

/** HO38: by default the value of one lot, which frees a pool from dust. */
function advanceMaxOf({ market, stored }: OwnState, text: string | undefined): bigint {
  return BigInt(text === undefined ? stored.lotValue : grainsOrZeroOf(market.quote, text, "advanceMax"));
}
