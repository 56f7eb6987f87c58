/** HO1 Accounts, and HO2 the public amounts that enter and leave them. */

import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountRecord, HiddenInput, PoolRecord } from "../api.ts";
import { addAmount, commit } from "../crypto/commitments.ts";
import { parseScalar } from "../crypto/scalars.ts";
import type { Statement } from "../crypto/statements.ts";
import { hasNeedsKeyError } from "../versions.ts";
import { POOL_ACCOUNTS_MAX, POOL_GRAINS_LIMIT } from "../wire/terms.ts";
import { isBandValid, isPaused, setBand } from "./bands.ts";
import { repayClaims } from "./claims.ts";
import { changeOwn, entryOf, findFreeMember, type HiddenContext, type Member, NO_BYTES, NO_POINT, type Outcome } from "./context.ts";
import { bandEdgesOf, commitmentsOf, scopeOf, verify } from "./proofs.ts";

type Asset = "size" | "cash";

const NEW_ACCOUNT: AccountRecord = {
  version: 0,
  size: NO_POINT,
  cash: NO_POINT,
  status: "free",
  change: "none",
  closedAt: 0,
  note: NO_BYTES,
  sizePoint: NO_POINT,
  factors: NO_BYTES,
  reserveAtMs: 0,
  exemptAtMs: 0,
};

export function deposit(context: HiddenContext, { pool: number, version, note, asset, grains }: HiddenInput<"deposit">): Outcome {
  const { tables, bank, sender, parameters, markets } = context;
  // HO27: a withdrawal has a proof, so it cannot be a part of a call (MK44).
  if (sender.isInCall && context.changes.hiddenNeedsKey) return hasNeedsKeyError(context.api.version) ? "needsKey" : "badSignature";
  const key = { pool: number, owner: sender.id };
  const pool = tables.pools.get({ pool: number });
  if (pool === undefined) return "poolNotFound";
  if (!pool.isLive) return "poolRetired";
  if (pool.kind === "margin" && asset === "size") return "wrongKind";
  const account = tables.accounts.get(key) ?? NEW_ACCOUNT;
  if (account.version !== version) return "staleVersion";
  if (account.status === "locked") return "locked";
  if (grains === 0) return "badAmount";
  const accounts = pool.accounts + (account === NEW_ACCOUNT ? 1 : 0);
  if (accounts > POOL_ACCOUNTS_MAX || pool[`${asset}Held`] + grains >= POOL_GRAINS_LIMIT) return "poolFull";
  if (account === NEW_ACCOUNT) {
    bank.take({ amount: parameters.accountFee });
    bank.pay({ to: markets.parameters.venue, amount: parameters.accountFee });
  }
  bank.take(movementOf(pool, asset, grains));
  move(context, { key, pool: { ...pool, accounts }, account }, { note, asset, grains });
  context.emit.deposited({ ...key, asset, grains });
  return "ok";
}

export function withdraw(context: HiddenContext, input: HiddenInput<"withdraw">): Outcome {
  const { note, asset, grains, proof } = input;
  const member = findFreeMember(context, { pool: input.pool, owner: context.sender.id }, input.version);
  if (typeof member === "string") return member;
  const { key, pool } = member;
  if (pool.kind === "margin" && asset === "size") return "wrongKind";
  if (isPaused(pool)) return "paused";
  if (grains === 0 || grains > pool[`${asset}Held`]) return "badAmount";
  const hasBand = context.tables.bands.has(key);
  if (hasBand && !isBandValid(pool, input)) return "badBand";
  const about = { scope: scopeOf(context, member), account: commitmentsOf(member) };
  const statement: Statement = hasBand
    ? { type: "band", purpose: "withdrawal", ...about, change: { size: 0n, cash: -BigInt(grains) }, edges: bandEdgesOf(input) }
    : { type: "withdrawal", ...about, asset, amount: BigInt(grains) };
  const result = verify(context, { statement, proof }, member, { isExempt: !hasBand });
  if (result !== "ok") return result;
  if (hasBand) setBand(context, key, input);
  context.bank.pay({ to: key.owner, ...movementOf(pool, asset, grains) });
  move(context, member, { note, asset, grains: -grains });
  context.emit.withdrawn({ ...key, asset, grains });
  repayClaims(context, key);
  payVenue(context, key.pool);
  return "ok";
}

export function close(context: HiddenContext, { pool: number, version, sizeBlinding, cashBlinding }: HiddenInput<"close">): Outcome {
  const member = findFreeMember(context, { pool: number, owner: context.sender.id }, version);
  if (typeof member === "string") return member;
  const { key, pool, account } = member;
  const isZero = (commitment: string, hex: string): boolean => {
    const blinding = parseScalar(fromHex(hex));
    return blinding !== undefined && toHex(commit(fromHex(pool.key), { amount: 0n, blinding })) === commitment;
  };
  if (!isZero(account.size, sizeBlinding) || !isZero(account.cash, cashBlinding)) return "notEmpty";
  // HO9: a new account in this place would have its turns at once.
  if (context.block.timeMs < Math.max(account.reserveAtMs, account.exemptAtMs)) return "busy";
  const { tables } = context;
  tables.accounts.delete(key);
  tables.bands.delete(key);
  tables.pools.put({ pool: number }, { ...pool, accounts: pool.accounts - 1 });
  repayClaims(context, key);
  context.emit.accountClosed(key);
  return "ok";
}

/** HO7: what the venue's account cannot take now stays due. */
export function payVenue({ tables, bank, markets }: HiddenContext, number: number): void {
  for (const asset of ["size", "cash"] as const) {
    const pool = entryOf(tables.pools, { pool: number });
    const due = pool[`${asset}Due`];
    if (due > 0 && bank.tryPay({ to: markets.parameters.venue, ...movementOf(pool, asset, due) }) === "ok") {
      tables.pools.put({ pool: number }, { ...pool, [`${asset}Due`]: 0 });
    }
  }
}

function move(context: HiddenContext, member: Member, { note, asset, grains }: { note: Uint8Array; asset: Asset; grains: number }): void {
  const { key, pool, account } = member;
  context.tables.pools.put({ pool: key.pool }, { ...pool, [`${asset}Held`]: pool[`${asset}Held`] + grains });
  changeOwn(context, member, { note, [asset]: toHex(addAmount(fromHex(account[asset]), BigInt(grains))) });
}

function movementOf(pool: PoolRecord, asset: Asset, grains: number): { readonly asset: number; readonly amount: bigint } {
  return { asset: pool[`${asset}Asset`], amount: BigInt(grains) * 10n ** BigInt(pool[`${asset}Digits`]) };
}
