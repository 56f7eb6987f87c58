/** EL3: one block on its way through the ledger. MK45: asking whether its proofs are verified is a dry run, so a block that waits is tried
 *  again only after a validation result. */

import { assert } from "../../../types/assert.ts";
import type { LedgerClient } from "./client.ts";
import type { ExecutedReply, ExecuteRequest } from "./messages.ts";

export class LedgerJob {
  /** Undefined until the block is executed. After `advance`, that of a later block. */
  reply: ExecutedReply | undefined;
  isAwaitingProofs = false;
  readonly #ledger: LedgerClient;
  /** A validation result has come since the last request, whose reply may not know of it. */
  #hasNewResult = false;
  #later: ExecutedReply[] = [];

  constructor(ledger: LedgerClient, request: ExecuteRequest) {
    this.#ledger = ledger;
    this.#send(request);
  }

  get hasLater(): boolean {
    return this.#later.length > 0;
  }

  /** EL7: moves `reply` and the view to the next block that the ledger has executed with the first. */
  advance(): void {
    this.reply = this.#later.shift();
    assert(this.reply !== undefined, "the ledger has executed a later block");
    this.#ledger.view.apply(this.reply.update);
  }

  noteProofsVerified(): void {
    if (this.isAwaitingProofs) this.#send({ type: "retry" });
    else this.#hasNewResult = true;
  }

  #send(request: ExecuteRequest | { readonly type: "retry" }): void {
    this.isAwaitingProofs = false;
    this.#hasNewResult = false;
    this.#ledger.ask(request, (reply) => {
      if (reply.type === "executed") {
        this.reply = reply;
        this.#later = [...(reply.later ?? [])];
      } else if (this.#hasNewResult) this.#send({ type: "retry" });
      else this.isAwaitingProofs = true;
    });
  }
}
