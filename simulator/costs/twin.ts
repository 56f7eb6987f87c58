/** CO5 Counted work decides results, so it must not depend on what a node has cached. Compares a ledger that makes dry runs with a twin that
 *  is restored from snapshots and makes none. */

import { readAndDryRun } from "../../chaos/combined/reads.ts";
import { restoreFrom } from "../../chaos/combined/twins.ts";
import type { Stream } from "../../chaos/trace/streams.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { assert } from "../../types/assert.ts";
import type { ObservedBlock } from "../combined/observe.ts";

export interface WorkDifference {
  /** An operation, or a module's hooks. */
  readonly subject: string;
  readonly detail: string;
}

const RESTORE_EVERY_MS = 1_500;

export class WorkTwin {
  readonly #stream: Stream;
  #twin: Ledger | undefined;
  #last: ObservedBlock | undefined;
  #restoreMs = 0;

  constructor(stream: Stream) {
    this.#stream = stream;
  }

  /** Returns the differences in the block before this one, which the observed ledger has executed by now. */
  follow(observed: ObservedBlock): readonly WorkDifference[] {
    const { ledger, block } = observed;
    const differences = this.#twin === undefined || this.#last === undefined ? [] : compare(this.#last, this.#twin);
    if (this.#twin === undefined) this.#twin = observed.copyLedger();
    else if (block.timeMs >= this.#restoreMs || this.#twin.root !== ledger.root) {
      assert(restoreFrom(ledger, this.#twin), "a snapshot restores");
      this.#restoreMs = block.timeMs + RESTORE_EVERY_MS;
    }
    readAndDryRun(ledger, block, this.#stream);
    this.#twin.execute(block);
    this.#last = observed;
    return differences;
  }
}

function compare({ ledger, block, operations }: ObservedBlock, twin: Ledger): readonly WorkDifference[] {
  const [own, other] = [ledger.query("work"), twin.query("work")];
  const namesAt = (at: number): readonly string[] => {
    const names = operations.filter(({ transaction }) => transaction === block.transactions.at(at)).map(({ name }) => name);
    return names.length === 0 ? ["a transaction"] : [...new Set(names)];
  };
  const differing = Array.from(own.transactions).flatMap((work, at) => (work === other.transactions[at] ? [] : [at]));
  const figures = [
    ...differing.map((at) => [namesAt(at).join(", "), own.transactions[at], other.transactions[at]] as const),
    ["a bundle", own.bundle, other.bundle] as const,
    ...Object.keys({ ...own.hooks, ...other.hooks }).map((name) => [`${name} hooks`, own.hooks[name], other.hooks[name]] as const),
  ];
  return figures.flatMap(([subject, work = 0, ofTwin = 0]) =>
    work === ofTwin ? [] : [{ subject, detail: `at height ${block.height} it counted ${work} work, and ${ofTwin} on a restored ledger` }],
  );
}
