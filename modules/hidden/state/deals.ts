/** The operations of margin accounts: PM1 deals, PM2 renewals and PM4 takeovers. */

import { addAmount, addPoints, isPoint, splitCiphertext, subtractPoints } from "../../../crypto/hidden/commitments.ts";
import type { BandStatement, DealSide, DealStatement } from "../../../crypto/hidden/statements.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import type { HiddenInput } from "../../../types/hidden/hidden.ts";
import { changeOf, decodePositions, type TakenPosition } from "../../../types/hidden/lists.ts";
import { offerSigningBytes } from "../../../types/hidden/offer.ts";
import { type Band, edgesOf, isNearEdge, PERCENT, takeoverPriceOf } from "../../../types/hidden/terms.ts";
import { closePosition, isBandValid, isPaused, setBand } from "./bands.ts";
import { changeOwn, findFreeMember, findMember, type HiddenContext, type HiddenError, type Member, type Outcome } from "./context.ts";
import { bandEdgesOf, commitmentsOf, scopeOf, verify } from "./proofs.ts";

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
  if (!context.verifyEd25519(fromHex(input.first), signed, input.signature)) return "badSignature";
  const cash = fromHex(input.cash);
  const versionOf = ({ key, account }: Member) => ({ owner: key.owner, version: account.version });
  const terms = { scope: scopeOf(context, second), first: versionOf(first), second: versionOf(second), size, cash, expiresAtMs };
  const statement: DealStatement = { type: "deal", terms, first: sideOf(first, firstBand), second: sideOf(second, input) };
  const verdict = verify(context, { statement, proof: input.proof }, second, { isExempt: false });
  if (verdict !== "ok") return verdict;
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
  return "ok";
}

export function renew(context: HiddenContext, input: HiddenInput<"renew">): Outcome {
  const member = inMarginPool(findMember(context, { pool: input.pool, owner: context.sender.id }, input.version));
  if (typeof member === "string") return member;
  const { key, pool } = member;
  const band = context.tables.bands.get(key);
  if (band === undefined) return "noBand";
  if (!isBandValid(pool, input)) return "badBand";
  const isPressing = band.request !== 0 || isNearEdge(edgesOf(band), pool, PERCENT.renewal);
  const statement = bandStatementOf(context, member, input, { purpose: "renewal", change: { size: 0n, cash: 0n } });
  const verdict = verify(context, { statement, proof: input.proof }, member, { isExempt: isPressing });
  if (verdict !== "ok") return verdict;
  changeOwn(context, member, { note: input.note, status: "free" });
  setBand(context, key, input);
  context.emit.renewed(key);
  return "ok";
}

export function take(context: HiddenContext, input: HiddenInput<"take">): Outcome {
  const member = inMarginPool(findFreeMember(context, { pool: input.pool, owner: context.sender.id }, input.version));
  if (typeof member === "string") return member;
  const { key, pool, account } = member;
  const positions = decodePositions(input.positions) ?? [];
  if (positions.length === 0 || new Set(positions.map(({ owner }) => owner)).size < positions.length) return "notOpened";
  const refusal = positions.map((position) => refusalOf(context, member, position)).find((each) => each !== undefined);
  if (refusal !== undefined) return refusal;
  if (!isBandValid(pool, input)) return "badBand";
  const change = changeOf(positions);
  const statement = bandStatementOf(context, member, input, { purpose: "takeover", change });
  const verdict = verify(context, { statement, proof: input.proof }, member, { isExempt: true });
  if (verdict !== "ok") return verdict;
  for (const { owner, lots, price } of positions) {
    closePosition(context, { pool: key.pool, owner }, price);
    context.emit.takenOver({ pool: key.pool, owner, taker: key.owner, lots: Math.abs(lots), isShort: lots < 0, price });
  }
  const after = (asset: "size" | "cash"): string => toHex(addAmount(fromHex(account[asset]), change[asset]));
  changeOwn(context, member, { note: input.note, size: after("size"), cash: after("cash") });
  setBand(context, key, input);
  return "ok";
}

function refusalOf({ tables }: HiddenContext, taker: Member, { owner, lots, price }: TakenPosition): HiddenError | undefined {
  const band = tables.bands.get({ pool: taker.key.pool, owner });
  if (band === undefined || band.lots === 0 || lots !== (band.isShort ? -band.lots : band.lots)) return "notOpened";
  const edges = edgesOf(band);
  const worst = takeoverPriceOf(lots, edges, taker.pool);
  const [lowest, highest] = lots > 0 ? [worst, edges.high] : [Math.max(0, edges.low), worst];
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
