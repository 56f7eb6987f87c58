/** MK51: compares each module's account with its liabilities, and runs an application's invariants. The ledger and the simulator's model
 *  both use it. No validator does, and no result depends on it. */

import type { Named } from "../../types/modules/declaration.ts";
import type { Taking } from "../bank/intake.ts";
import type { Funds } from "./funds.ts";

export interface AuditedModule {
  readonly name: string;
  readonly account: string;
  readonly funds: Funds | undefined;
  /** Defined for an application, even if it declares none. */
  readonly invariants: Named<() => unknown> | undefined;
}

/** The state after a block. */
export interface AuditedState {
  readonly modules: readonly AuditedModule[];
  /** Since the last check. */
  readonly takings: readonly Taking[];
  /** Undefined: the account is not open. */
  postedOf(account: string, asset: number): { readonly creditsPosted: bigint; readonly debitsPosted: bigint } | undefined;
  /** Runs `body` as a read-only call without a bound on its work. */
  read(body: () => void): void;
}

export interface AuditViolation {
  readonly invariant: "conservation" | "application" | "work";
  readonly detail: string;
}

/** One account in one asset: the figures of its last comparison, and what the module has taken since. */
interface Position {
  surplus: bigint;
  credits: bigint;
  taken: bigint;
}

interface Book {
  readonly positions: Map<number, Position>;
  blocksToSkip: number;
}

/** A module with more liabilities is compared less often, so an audit reads about so many for each module and block. */
const LIABILITIES_PER_BLOCK = 64;

export class Audit {
  readonly #feeAsset: number;
  readonly #books = new Map<string, Book>();

  constructor(feeAsset: number) {
    this.#feeAsset = feeAsset;
  }

  /** Call after each block. Returns the first violation. */
  check(state: AuditedState): AuditViolation | undefined {
    let violation: AuditViolation | undefined;
    for (const module of state.modules) {
      const book = this.#books.get(module.account) ?? { positions: new Map(), blocksToSkip: 0 };
      this.#books.set(module.account, book);
      for (const taking of state.takings) if (taking.account === module.account) note(positionIn(book, taking.asset), taking);
      const detail = findBrokenInvariant(module, state) ?? (book.blocksToSkip-- > 0 ? undefined : this.#compare(module, book, state));
      if (detail !== undefined) violation ??= { invariant: module.invariants === undefined ? "conservation" : "application", detail };
    }
    return violation;
  }

  #compare({ name, account, funds }: AuditedModule, book: Book, state: AuditedState): string | undefined {
    const owed = new Map<number, bigint>();
    let count = 0;
    const outcome = evaluate(state, () => {
      const liabilities = funds === undefined ? [] : funds.liabilities();
      for (const { asset = this.#feeAsset, amount } of liabilities ?? []) {
        owed.set(asset, (owed.get(asset) ?? 0n) + amount);
        count++;
      }
      return liabilities !== undefined;
    });
    if (outcome !== true) return outcome === false ? undefined : `${name}.liabilities failed: ${String(outcome)}`;
    book.blocksToSkip = Math.floor(count / LIABILITIES_PER_BLOCK);
    let error: string | undefined;
    for (const asset of new Set([this.#feeAsset, ...book.positions.keys(), ...owed.keys()])) {
      const { creditsPosted: credits = 0n, debitsPosted: debits = 0n } = state.postedOf(account, asset) ?? {};
      const [before, holds, owes] = [positionIn(book, asset), credits - debits, owed.get(asset) ?? 0n];
      const surplus = holds - owes;
      const giftsMax = credits - before.credits - (funds?.keepsFees === true && asset === this.#feeAsset ? 0n : before.taken);
      const wrong = describeChange(surplus - before.surplus, giftsMax);
      if (wrong !== undefined) error ??= `${name} holds ${holds} of asset ${asset}, and its liabilities are ${owes}: ${wrong}`;
      book.positions.set(asset, { surplus, credits, taken: 0n });
    }
    return error;
  }
}

function note(position: Position, { amount, isSeizure }: Taking): void {
  if (isSeizure === true) position.surplus = position.surplus > amount ? position.surplus - amount : 0n;
  else position.taken += amount;
}

function describeChange(growth: bigint, giftsMax: bigint): string | undefined {
  if (growth < 0n) return `it has paid or promised ${-growth} more than its tables allow`;
  return growth > giftsMax ? `it keeps ${growth - giftsMax} that its tables owe to nobody` : undefined;
}

function positionIn({ positions }: Book, asset: number): Position {
  const position = positions.get(asset) ?? { surplus: 0n, credits: 0n, taken: 0n };
  positions.set(asset, position);
  return position;
}

function findBrokenInvariant({ name, invariants = {} }: AuditedModule, state: AuditedState): string | undefined {
  for (const [invariant, holds] of Object.entries(invariants)) {
    const outcome = evaluate(state, holds);
    if (outcome === true) continue;
    const why = typeof outcome === "string" ? outcome : `it returned ${typeof outcome === "boolean" ? outcome : typeof outcome}, not true`;
    return `the invariant ${name}.${invariant} does not hold: ${why}`;
  }
  return undefined;
}

/** What `body` returns, or a message if it throws. */
function evaluate(state: AuditedState, body: () => unknown): unknown {
  let outcome: unknown;
  state.read(() => {
    try {
      outcome = body();
    } catch (error) {
      outcome = `it threw ${error instanceof Error ? String(error.stack) : String(error)}`;
    }
  });
  return outcome;
}
