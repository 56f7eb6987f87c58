/** The operations of margin accounts: PM1 deals, PM2 renewals and PM4 takeovers. */

import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { HiddenInput } from "../api.ts";
import { addAmount, addPoints, isPoint, splitCiphertext, subtractPoints } from "../crypto/commitments.ts";
import type { BandStatement, DealSide, DealStatement } from "../crypto/statements.ts";
import { storesHolds, takesOverWithoutIndex } from "../versions.ts";
import { changeOf, decodePositions, type TakenPosition } from "../wire/lists.ts";
import { offerSigningBytes } from "../wire/offer.ts";
import { type Band, edgesOf, isNearEdge, LOT_GRAINS_LIMIT, PERCENT, takeoverPriceOf, type Valuation } from "../wire/terms.ts";
import { closePosition, isBandValid, isPaused, setBand, slowToleranceOf } from "./bands.ts";
import { addClaim, repayClaims } from "./claims.ts";
import {
  type AccountKey,
  changeOwn,
  entryOf,
  findFreeMember,
  findMember,
  type HiddenContext,
  type HiddenError,
  holdOf,
  type Member,
  type Outcome,
} from "./context.ts";
import { bandEdgesOf, commitmentsOf, scopeOf, verify } from "./proofs.ts";
import { chargedPriceOf, gapOf } from "./wind_up.ts";

export function deal(context: HiddenContext, input: HiddenInput<"deal">): Outcome {
  const { pool, size, expiresAtMs } = input;
  const second = inMarginPool(findFreeMember(context, { pool, owner: context.sender.id }, input.version));
  if (typeof second === "string") return second;
  if (input.first === second.key.owner) return "badSignature";
  const first = findFreeMember(context, { pool, owner: input.first }, input.firstVersion);
  if (typeof first === "string") return first;
  if (isPaused(second.pool)) return "paused";
  if (context.block.timeMs > expiresAtMs) return "expired";
  const firstBand = { centre: input.firstCentre, lotValue: input.firstLotValue, rate: input.firstRate };
  if (!isBandValid(second.pool, firstBand) || !isBandValid(second.pool, input)) return "badBand";
  const signed = offerSigningBytes(context.chainId, { ...input, second: second.key.owner });
  if (!context.verifyEd25519(fromHex(context.keyOf(input.first)), signed, input.signature)) return "badSignature";
  const cash = fromHex(input.cash);
  const versionOf = ({ key, account }: Member) => ({ owner: key.owner, version: account.version });
  const terms = { scope: scopeOf(context, second), first: versionOf(first), second: versionOf(second), size, cash, expiresAtMs };
  const statement: DealStatement = { type: "deal", terms, first: sideOf(first, firstBand), second: sideOf(second, input) };
  const result = verify(context, { statement, proof: input.proof }, second, { isExempt: false });
  if (result !== "ok") return result;
  const { commitment, point } = splitCiphertext(size);
  // MK44: a dry run takes a proof for true, also one whose points are none.
  if (![commitment, point, cash].every(isPoint)) return "badProof";
  const book = (member: Member, band: Band, note: Uint8Array, apply: typeof addPoints): void => {
    const after = (before: string, moved: Uint8Array): string => toHex(apply(fromHex(before), moved));
    const { account } = member;
    const points = { size: after(account.size, commitment), sizePoint: after(account.sizePoint, point), cash: after(account.cash, cash) };
    changeOwn(context, member, { ...points, note });
    setBand(context, member.key, band);
  };
  book(first, firstBand, input.firstNote, addPoints);
  book(second, input, input.note, subtractPoints);
  context.emit.dealt({ pool, first: first.key.owner, second: second.key.owner });
  for (const { key } of [first, second]) repayClaims(context, key);
  return "ok";
}

export function renew(context: HiddenContext, input: HiddenInput<"renew">): Outcome {
  const member = inMarginPool(findMember(context, { pool: input.pool, owner: context.sender.id }, input.version));
  if (typeof member === "string") return member;
  const { key, pool } = member;
  const band = context.tables.bands.get(key);
  if (band === undefined) return "noBand";
  if (holdOf(context, key.pool)?.isWindingUp === true) return "paused";
  if (!isBandValid(pool, input, slowToleranceOf(context, input))) return "badBand";
  const isPressing = band.request !== 0 || isNearEdge(edgesOf(band), pool, PERCENT.renewal);
  const statement = bandStatementOf(context, member, input, { purpose: "renewal", change: { size: 0n, cash: 0n } });
  const result = verify(context, { statement, proof: input.proof }, member, { isExempt: isPressing });
  if (result !== "ok") return result;
  changeOwn(context, member, { note: input.note, status: "free" });
  setBand(context, key, input);
  context.emit.renewed(key);
  return "ok";
}

export function take(context: HiddenContext, input: HiddenInput<"take">): Outcome {
  const member = inMarginPool(findFreeMember(context, { pool: input.pool, owner: context.sender.id }, input.version));
  if (typeof member === "string") return member;
  const { key, pool, account } = member;
  const hold = holdOf(context, key.pool);
  if (hold?.isWindingUp === true) return "paused";
  // HO40: a generous price moves the taker's cash to another account, as a withdrawal would.
  if (!pool.hasIndex && !takesOverWithoutIndex(context.api.version)) return "paused";
  // HO35: while v is held, a takeover is priced by the market.
  const valuation = { value: hold?.target ?? pool.value, lotValue: pool.lotValue };
  const positions = decodePositions(input.positions) ?? [];
  if (positions.length === 0 || new Set(positions.map(({ owner }) => owner)).size < positions.length) return "notOpened";
  const refusal = positions.map((position) => refusalOf(context, key, { position, valuation })).find((each) => each !== undefined);
  if (refusal !== undefined) return refusal;
  if (!isBandValid(pool, input, slowToleranceOf(context, input))) return "badBand";
  if (hold !== undefined && isNearEdge(edgesOf(input), valuation, PERCENT.lapse)) return "badBand";
  const change = changeOf(positions);
  const statement = bandStatementOf(context, member, input, { purpose: "takeover", change });
  const result = verify(context, { statement, proof: input.proof }, member, { isExempt: true });
  if (result !== "ok") return result;
  for (const position of positions) handOver(context, key, { position, valuation });
  const after = (asset: "size" | "cash"): string => toHex(addAmount(fromHex(account[asset]), change[asset]));
  changeOwn(context, member, { note: input.note, size: after("size"), cash: after("cash") });
  setBand(context, key, input);
  repayClaims(context, key);
  return "ok";
}

interface Takeover {
  readonly position: TakenPosition;
  readonly valuation: Valuation;
}

/** HO35: an owner beyond its band is charged the market's price less the discount, and the taker has a claim to the difference. */
function handOver(context: HiddenContext, taker: AccountKey, { position: { owner, lots, price }, valuation }: Takeover): void {
  const key = { pool: taker.pool, owner };
  const band = entryOf(context.tables.bands, key);
  const charged = gapOf(band, valuation.value) > 0 ? chargedPriceOf(band, valuation) : price;
  closePosition(context, key, charged);
  if (charged !== price) {
    context.emit.closedApart({ ...key, price: charged });
    addClaim(context, key.pool, { debtor: owner, creditor: taker.owner, grains: BigInt(lots) * BigInt(price - charged) });
  }
  context.emit.takenOver({ ...key, taker: taker.owner, lots: Math.abs(lots), isShort: lots < 0, price });
}

function refusalOf(context: HiddenContext, { pool }: AccountKey, { position, valuation }: Takeover): HiddenError | undefined {
  const { owner, lots, price } = position;
  const band = context.tables.bands.get({ pool, owner });
  if (band === undefined || band.lots === 0 || lots !== (band.isShort ? -band.lots : band.lots)) return "notOpened";
  const edges = edgesOf(band);
  const worst = takeoverPriceOf(lots, edges, valuation);
  // HO34: in version 2, v may have passed the edge on the side where the position gains.
  const best = storesHolds(context.api.version) ? { low: 0, high: LOT_GRAINS_LIMIT } : edges;
  const [lowest, highest] = lots > 0 ? [worst, best.high] : [Math.max(0, best.low), worst];
  return price >= lowest && price <= highest ? undefined : "badPrice";
}

function inMarginPool(member: Member | HiddenError): Member | HiddenError {
  if (typeof member === "string") return member;
  if (member.pool.kind !== "margin") return "wrongKind";
  return member.pool.isLive ? member : "poolRetired";
}

const sideOf = ({ account }: Member, band: Band): DealSide => ({
  size: fromHex(account.size),
  cash: fromHex(account.cash),
  edges: bandEdgesOf(band),
});

function bandStatementOf(
  context: HiddenContext,
  member: Member,
  band: Band,
  rest: Pick<BandStatement, "purpose" | "change">,
): BandStatement {
  return { type: "band", scope: scopeOf(context, member), account: commitmentsOf(member), edges: bandEdgesOf(band), ...rest };
}
