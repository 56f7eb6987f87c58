/** Renewals and takeovers in a margin pool, and the keeper that sends them (PM11, PM12). */

import { changeOf, type TakenPosition } from "../../types/hidden/lists.ts";
import {
  BAND_RATES,
  type Band,
  edgesOf,
  isNearEdge,
  PERCENT,
  TAKEOVER_POSITIONS_MAX,
  takeoverPriceOf,
  type Valuation,
} from "../../types/hidden/terms.ts";
import { formatSize } from "../catalog.ts";
import { ClientError, checkKeys, inputError } from "../modules/errors.ts";
import type { Receipt } from "../modules/interface.ts";
import { idOf } from "../modules/session.ts";
import { bandOf, type HiddenContext, type HiddenOptions, type OwnState, type PoolName, pause, refusal, SEND_KEYS } from "./context.ts";
import { requireBand } from "./deals.ts";
import { renewalOf, takeoverOf } from "./operations.ts";
import type { OpenedPosition, ProvenMember } from "./proven.ts";
import { priceOfValue, type StoredMember } from "./views.ts";
import { leastEquity, withChange } from "./wallet.ts";

export interface HiddenRenewal extends HiddenOptions {
  readonly pool: PoolName;
  /** "10%", "20%" or "50%". Default: the account's rate; a renewal takes a lower one if the account does not cover that. */
  readonly rate?: string | undefined;
}

export interface HiddenTakeover extends HiddenRenewal {
  /** Takes these accounts' positions, even at a loss. Default: all that bring the discount and that the account covers. */
  readonly owners?: readonly string[] | undefined;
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
  readonly onEvent?: ((event: HiddenKeeperEvent) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

const NO_CHANGE = { size: 0n, cash: 0n };
/** PM12: a taker gives up this share of a lot's value, so that its price still holds after a move in the owner's favour. */
const SLACK = { losing: 0.0025, gaining: 0.01 } as const;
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

/** `known` is a state that was just proven. The first attempt uses it, since another reading may wait for a certificate. */
export async function take(
  context: HiddenContext,
  request: HiddenTakeover,
  known?: OwnState & { readonly member: ProvenMember },
): Promise<Receipt & { readonly positions: readonly HiddenPosition[] }> {
  checkKeys(request, ["pool", "rate", "owners", ...SEND_KEYS], 'take({ pool: "BTC-PERP" })');
  const { pool: name, rate, owners: given, ...how } = request;
  if (given !== undefined && !Array.isArray(given)) throw inputError("`owners` must be a list of accounts.");
  const owners = given?.map((owner) => idOf(owner, "owners"));
  const pool = await context.numberOf(name);
  let first = known;
  return context.submit(how, async () => {
    const state = first ?? (await context.readFunded(pool, "margin"));
    first = undefined;
    const { stored, market } = state;
    if (state.member.status !== "free") throw refusal("lapsed");
    const band = bandOf(state, rate);
    const opened = await openedPositions(context, state);
    const taken = owners === undefined ? worthTaking(state, opened, band) : opened.filter(({ owner }) => owners.includes(owner));
    if (owners !== undefined && (taken.length !== owners.length || taken.length > TAKEOVER_POSITIONS_MAX)) throw refusal("notOpened");
    if (taken.length === 0)
      throw refusal("notOpened", opened.length === 0 ? "No position is opened." : "No opened position is covered and brings a discount.");
    requireBand(state, { change: changeOf(taken), band });
    const funding = stored.isHeld ? 0 : stored.lotValue - stored.value;
    const positions = taken.map(({ owner, lots, price }) => ({
      owner,
      size: formatSize(market, lots),
      price: priceOfValue(market, price + funding),
    }));
    return { operation: context.module.operations.take(takeoverOf(state.wallet, taken, band)), positions };
  });
}

/** Resolves when the signal aborts or the pool is retired. Rejects only if its first reading of the account fails. */
export async function keep(context: HiddenContext, request: HiddenKeeper): Promise<void> {
  checkKeys(request, ["pool", "take", "onEvent", "signal"], 'keep({ pool: "BTC-PERP", signal })');
  const { onEvent = () => undefined, signal } = request;
  const pool = await context.numberOf(request.pool);
  await context.readFunded(pool, "margin");
  let lastReason: string | undefined;
  let provenAtMs = Number.NEGATIVE_INFINITY;
  // A node's report can only make the keeper look sooner: a node that kept saying "all is well" could make the band lapse.
  const look = async (): Promise<HiddenKeeperEvent | undefined> => {
    const isDue = lastReason !== undefined || performance.now() - provenAtMs >= KEEPER_MS.proof;
    if (!isDue && !(await isWorkReported(context, { ...request, pool }))) return undefined;
    provenAtMs = performance.now();
    return act(context, { ...request, pool });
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
  { pool, take: takes, signal }: HiddenKeeper & { readonly pool: number },
): Promise<HiddenKeeperEvent | undefined> {
  const state = await context.readFunded(pool, "margin");
  if (needsRenewal(state.member, state.stored)) {
    const { height, rate } = await renew(context, { pool, signal });
    return { type: "renewed", height, rate };
  }
  if (takes !== true || worthTaking(state, await openedPositions(context, state), bandOf(state)).length === 0) return undefined;
  const { height, positions } = await take(context, { pool, signal }, state);
  return { type: "taken", height, positions };
}

const needsRenewal = ({ band, status }: Pick<StoredMember, "band" | "status">, valuation: Valuation): boolean =>
  band !== null && (status !== "free" || isNearEdge(band, valuation, PERCENT.renewal));

function coveredBand(state: OwnState): Band {
  const band = bandOf(state);
  const lower = BAND_RATES.filter((rate) => rate <= band.rate).map((rate) => ({ ...band, rate }));
  return lower.findLast((each) => leastEquity(state.wallet.held, edgesOf(each)) >= 0n) ?? lower[0] ?? band;
}

async function openedPositions(
  context: HiddenContext,
  { stored: { value, lotValue }, wallet, report }: OwnState,
): Promise<TakenPosition[]> {
  const opened = (await context.proven.opened(report)).filter(({ owner }) => owner !== wallet.owner);
  return opened.map((position) => ({ owner: position.owner, lots: position.lots, price: offeredPriceOf(position, { value, lotValue }) }));
}

export function offeredPriceOf({ band, lots }: Omit<OpenedPosition, "owner">, { value, lotValue }: Valuation): number {
  const slack = lots * (value - band.centre) > 0 ? SLACK.gaining : SLACK.losing;
  const moved = value + Math.sign(lots) * Math.floor(slack * lotValue);
  return Math.min(Math.max(takeoverPriceOf(lots, band, { value: moved, lotValue }), band.low), band.high);
}

/** PM12: while the pool is held at an edge, its value is not the market's, and a takeover would lose the difference. */
function worthTaking({ stored, wallet }: OwnState, opened: readonly TakenPosition[], band: Band): TakenPosition[] {
  const taken: TakenPosition[] = [];
  for (const position of stored.isHeld || !stored.hasIndex ? [] : opened) {
    const isCovered = leastEquity(withChange(wallet.held, changeOf([...taken, position])), edgesOf(band)) >= 0n;
    if (isCovered && position.lots * (stored.value - position.price) > 0 && taken.length < TAKEOVER_POSITIONS_MAX) taken.push(position);
  }
  return taken;
}
