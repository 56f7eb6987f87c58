/** CU121: which block a wind-down may use. The command and the search for the bounds both decide it here. */

import type { Ledger } from "../../../../../ledger/ledger.ts";
import { custody } from "../../api.ts";
import { deficitOf } from "../../wire/books.ts";
import type { LogHead } from "../../wire/log.ts";
import { ownFundsOf } from "./claims.ts";
import { journalIn, type ReadLedger, rowsIn } from "./tables.ts";
import { type ContractFacts, Withholding } from "./withholding.ts";

export type BlockLedger = ReadLedger & Pick<Ledger, "height">;

export interface ChoiceFacts extends ContractFacts {
  readonly asset: number;
  /** Whether the contract's log has this hash at this count. */
  isTrue(head: LogHead): boolean;
}

export interface Refusal {
  readonly reason: "otherLog" | "repair" | "recycled";
  /** The highest block that may be usable. */
  readonly heightMax: number;
}

interface BlockSummary extends LogHead {
  readonly height: number;
  /** A repair makes the logs agree at once, while the false money is still in the accounts. */
  readonly hasRepairDeficit: boolean;
}

/** Undefined: the claims of this state keep the bounds of a theft. */
export function findRefusal(ledger: BlockLedger, facts: ChoiceFacts): Refusal | undefined {
  const { height } = ledger;
  const reason = findFalseMoney(summaryOf(ledger), facts);
  if (reason !== undefined) return { reason, heightMax: height - 1 };
  const { unbounded } = new Withholding(ledger, ownFundsOf(ledger, facts.asset), facts);
  if (unbounded === undefined) return undefined;
  return { reason: "recycled", heightMax: Math.min(height, unbounded.height ?? journalIn(ledger)[0]?.height ?? height) - 1 };
}

/** Finds the last usable block before a refused one. Replay up to `height`, `note` each state on the way, and repeat until `accepts`.
 *  The last state alone cannot name that block, since a repair forgets the entries that it undoes. */
export class BlockSearch {
  height: number;
  /** Of the present replay. Of consecutive blocks with the same summary, only the last is kept. */
  #blocks: BlockSummary[] = [];
  #firstHeight = Number.POSITIVE_INFINITY;

  constructor({ heightMax }: Refusal) {
    this.height = heightMax;
  }

  /** `accepts` asks `isTrue` about no lower count. */
  get countMin(): number {
    return this.#blocks.reduce((least, { count }) => Math.min(least, count), Number.POSITIVE_INFINITY);
  }

  note(ledger: BlockLedger): void {
    this.#firstHeight = Math.min(this.#firstHeight, ledger.height);
    const [last, block] = [this.#blocks.at(-1), summaryOf(ledger)];
    if (block === undefined) return;
    if (last?.logHash === block.logHash && last.hasRepairDeficit === block.hasRepairDeficit) this.#blocks.pop();
    this.#blocks.push(block);
  }

  /** Lowers `height` unless this state is usable. */
  accepts(ledger: BlockLedger, facts: ChoiceFacts): boolean {
    const refusal = findRefusal(ledger, facts);
    if (refusal === undefined) return true;
    const block = this.#blocks.findLast((each) => each.height <= refusal.heightMax && findFalseMoney(each, facts) === undefined);
    this.height = block?.height ?? Math.min(refusal.heightMax, this.#firstHeight - 1);
    this.#blocks = [];
    this.#firstHeight = Number.POSITIVE_INFINITY;
    return false;
  }
}

/** Undefined: the chain has no custody yet. */
function summaryOf(ledger: BlockLedger): BlockSummary | undefined {
  const [log] = rowsIn(ledger, custody, "log");
  if (log === undefined) return undefined;
  const [controls] = rowsIn(ledger, custody, "controls");
  const hasRepairDeficit = controls?.isUnderRepair === true && deficitOf({ ...log, ...controls }) > 0n;
  return { height: ledger.height, count: log.count, logHash: log.logHash, hasRepairDeficit };
}

function findFalseMoney(block: BlockSummary | undefined, facts: ChoiceFacts): Refusal["reason"] | undefined {
  if (block === undefined || !facts.isTrue(block)) return "otherLog";
  return block.hasRepairDeficit ? "repair" : undefined;
}
