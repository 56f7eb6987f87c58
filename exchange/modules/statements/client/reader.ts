/** BR14, BR20: the proven statement of a watched account. The head of its movements and its totals are proven under certified state roots,
 *  and the movements must lead to both. */

import { postedTotalsIn } from "../../../../client/account_proof.ts";
import type { Asset } from "../../../../client/modules/assets.ts";
import { readCurrent } from "../../../../client/modules/consistency.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import { type Failure, fail, unanswered, withAdvice } from "../../../../client/modules/failures.ts";
import { createRead, readRpc } from "../../../../client/modules/reads.ts";
import type { Session } from "../../../../client/modules/session.ts";
import { verifyEntry } from "../../../../client/modules/table_proof.ts";
import { formatUnits } from "../../../../client/units.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { modulesRoute, tableRoutesOf } from "../../../../types/rpc/module_routes.ts";
import { type Head, MOVEMENTS_MAX, type Moved, statements, ZERO_HASH } from "../api.ts";
import { fetchMovements } from "./movements.ts";

/** One change of an account's posted balance. */
export interface StatementEntry {
  /** From 1, since watching began. */
  readonly sequence: number;
  readonly height: number;
  readonly timeMs: number;
  /** Undefined: a module moved the money at the start or the end of the block. */
  readonly transaction: string | undefined;
  readonly counterparty: AccountId;
  /** A decimal in whole units, negative if it left the account. Undefined if the asset's decimals are. */
  readonly amount: string | undefined;
  readonly units: bigint;
  readonly reference: number | undefined;
  /** posted: a pending transfer. other: deposits, rent, and whatever a module takes or pays. */
  readonly kind: "transfer" | "posted" | "fee" | "other";
  /** The event that is hashed. */
  readonly event: Moved;
}

/** A Merkle proof, the header that names its state root, and that header's certificate, in hex. */
export interface StatementProof {
  readonly proof: string;
  readonly header: string;
  readonly certificate: string;
}

/** All movements of an account in one asset from `fromMs` to `cutOffMs`, as the validators certified them. */
export interface Statement extends Asset {
  readonly account: AccountId;
  /** When watching began. `fromMs` is later if you asked for that, or if the nodes have pruned the movements before it. */
  readonly sinceMs: number;
  readonly fromMs: number;
  /** The time of the block `height`. */
  readonly cutOffMs: number;
  readonly height: number;
  /** The posted balances before and after the entries, in smallest units. */
  readonly opening: bigint;
  readonly closing: bigint;
  /** Oldest first; at most the newest million. */
  readonly entries: readonly StatementEntry[];
  /** The number and the digest of the newest movement. */
  readonly head: { readonly count: number; readonly digest: string };
  readonly proofs: { readonly head: StatementProof; readonly account: StatementProof };
}

export interface StatementRequest {
  readonly account: AccountId;
  readonly asset: Asset;
  readonly fromMs: number | undefined;
  readonly after: Statement | undefined;
  readonly minHeight: number;
  readonly signal: AbortSignal | undefined;
}

type Encoded = Readonly<Record<keyof StatementProof, Uint8Array>>;
type ProvenHead = { readonly head: Head | undefined; readonly height: number; readonly shown: Encoded };

const TABLE = statements.tables.watched;
const WHAT = { what: "The statement cannot be proven" };

/** Certified state is a few blocks old. The long part is read while the newest block gets its certificate. Throws ClientError. */
export async function readStatement(session: Session, request: StatementRequest): Promise<Statement> {
  const { signal } = request;
  const { executedHeight } = await readRpc(session, (rpc) => rpc.status({ signal }), { signal });
  const newest = { ...request, minHeight: Math.max(request.minHeight, session.seen.written, executedHeight, request.after?.height ?? 0) };
  const first = request.after ?? (await readOnce(session, request));
  const isNew = request.after === undefined && first !== undefined && first.height >= newest.minHeight;
  const statement = isNew ? first : await readOnce(session, { ...newest, after: first });
  if (statement !== undefined) return statement;
  const advice = "Its owner begins that with `sealstone statement watch`; only later movements can be proven.";
  throw readError("notWatched", `The account ${request.account} is not watched in ${request.asset.symbol}`, advice);
}

/** Undefined if the account is not watched. */
async function readOnce(session: Session, request: StatementRequest): Promise<Statement | undefined> {
  const { account, asset, fromMs = -Infinity, after, signal } = request;
  // In this order the totals are those of a block in which the account was watched, and the head is not older than they are.
  const first = await proveHead(session, request);
  if (first.head === undefined) return undefined;
  const totals = await proveTotals(session, { ...request, minHeight: first.height });
  const { head, height, shown } =
    totals.height === first.height ? first : await proveHead(session, { ...request, minHeight: totals.height });
  if (head?.sinceMs !== first.head.sinceMs) return undefined;
  const cutOffMs = await proveTime(session, height, signal);
  const isContinued = after?.account === account && after.asset === asset.asset && after.sinceMs === head.sinceMs;
  const isEnough = (oldest: Moved): boolean => oldest.previousMs < fromMs && oldest.height <= totals.height;
  const knownCount = isContinued ? after.head.count : 0;
  const { movements, before } = await fetchMovements(session, { account, asset: asset.asset, head, height, isEnough, knownCount, signal });
  const known = isContinued && before.digest === after.head.digest ? after : undefined;
  const all = (known?.entries ?? []).concat(movements.map((event) => entryOf(event, asset)));
  const entries = all.slice(-MOVEMENTS_MAX);
  checkTotals(entries, { head, totals });
  const { sequence, previousMs } = entries[0]?.event ?? { sequence: head.count + 1, previousMs: head.lastMs };
  const closing = head.credits - head.debits;
  return {
    account,
    ...asset,
    sinceMs: head.sinceMs,
    fromMs: sequence === 1 ? head.sinceMs : previousMs + 1,
    cutOffMs,
    height,
    opening: entries.reduce((balance, { units }) => balance - units, closing),
    closing,
    entries,
    head: { count: head.count, digest: head.digest },
    proofs: { head: hexOf(shown), account: hexOf(totals.shown) },
  };
}

/** BR14: the kernel keeps the totals, and the module the head. If they agree, no movement has passed the module. */
function checkTotals(entries: readonly StatementEntry[], { head, totals }: { readonly head: Head; readonly totals: ProvenTotals }): void {
  let { debits, credits } = head;
  for (const { units } of entries.slice(entries.findLastIndex(({ height }) => height <= totals.height) + 1)) {
    if (units < 0n) debits += units;
    else credits -= units;
  }
  if (debits === totals.debits && credits === totals.credits) return;
  throw readError("wrongTotals", "The movements do not add up to the account's totals", "Try again, or use a node with a longer history.");
}

async function proveHead(session: Session, { account, asset, minHeight, signal }: StatementRequest): Promise<ProvenHead> {
  const key = { account, asset: asset.asset };
  const read = createRead(session, statements)({ minHeight, signal }, async ({ call, light }) => {
    const answer = await call(tableRoutesOf(statements, TABLE).prove, { ...key, fast: 1 }, { signal });
    if (!answer.ok) return unanswered(answer.failure);
    const proven = await verifyEntry({ api: statements, table: TABLE, key }, answer.value, light, () => call(modulesRoute, {}, { signal }));
    if (!proven.ok) return proven as Failure;
    return { ok: true as const, head: proven.value as Head | undefined, height: proven.height, shown: answer.value as Encoded };
  });
  return orThrow(await read, WHAT);
}

interface ProvenTotals {
  readonly debits: bigint;
  readonly credits: bigint;
  readonly height: number;
  readonly shown: Encoded;
}

async function proveTotals(session: Session, { account, asset, minHeight, signal }: StatementRequest): Promise<ProvenTotals> {
  const key = { account, asset: asset.asset };
  const read = readCurrent(session, { minHeight, signal }, async ({ rpc }, { light }) => {
    const answer = await rpc.account(key, { nonces: 0, signal });
    if (!answer.ok) return unanswered(answer.failure);
    const shown = answer.value.certified;
    const proven = await light.verifyBalance({ ...key, certified: shown });
    if (!proven.ok) return withAdvice(proven);
    const height = proven.header.executedHeight;
    if (shown === undefined || height < minHeight) return fail("behind");
    const totals = proven.value === undefined ? undefined : postedTotalsIn(shown);
    return { ok: true as const, debits: 0n, credits: 0n, ...totals, height, shown };
  });
  return orThrow(await read, WHAT);
}

/** BR20: the header that certifies a state is later than that state, and a payment may lie between the two. */
async function proveTime({ nodes }: Session, height: number, signal: AbortSignal | undefined): Promise<number> {
  const read = nodes.ask(async ({ light }) => {
    const proven = await light.block(height as Parameters<typeof light.block>[0]);
    return proven.ok ? proven : withAdvice(proven);
  }, signal);
  return orThrow(await read, WHAT).header.timeMs;
}

function entryOf(event: Moved, { decimals }: Asset): StatementEntry {
  const { sequence, height, timeMs, counterparty, kind } = event;
  const units = event.isCredit ? event.amount : -event.amount;
  const amount = decimals === undefined ? undefined : formatUnits(units, decimals);
  const transaction = event.transaction === ZERO_HASH ? undefined : event.transaction;
  return { sequence, height, timeMs, transaction, counterparty, amount, units, reference: event.reference || undefined, kind, event };
}

const hexOf = ({ proof, header, certificate }: Encoded): StatementProof => ({
  proof: toHex(proof),
  header: toHex(header),
  certificate: toHex(certificate),
});

const readError = (reason: string, what: string, advice: string): ClientError =>
  new ClientError(`${what} (${reason}). ${advice}`, { type: "read", reason, advice });
