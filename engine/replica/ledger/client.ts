/** EL1: the engine's end of the messages. It pairs replies with requests, and updates the view before anybody reads a reply. */

import { assert } from "../../../types/assert.ts";
import type { LedgerPort, LedgerReplies, LedgerReply, LedgerRequest } from "./messages.ts";
import type { LedgerView } from "./view.ts";

export class LedgerClient {
  readonly view: LedgerView;
  /** True once a reply has not come at once. */
  isOnThread = false;
  readonly #port: LedgerPort;
  /** Each flow bounds its own open requests. */
  readonly #waiting: ((reply: never) => void)[] = [];

  constructor(view: LedgerView, port: LedgerPort) {
    this.view = view;
    this.#port = port;
  }

  get isAwaited(): boolean {
    return this.#waiting.length > 0;
  }

  /** `onReply` runs at once, or within a later `receive`. */
  ask<Request extends LedgerRequest>(request: Request, onReply: (reply: LedgerReplies[Request["type"]]) => void): void {
    this.#waiting.push(onReply);
    const reply = this.#port(request);
    assert(reply === undefined || this.#waiting.length === 1, "EL1: no reply overtakes another");
    if (reply === undefined) this.isOnThread = true;
    else this.receive(reply);
  }

  receive(reply: LedgerReply): void {
    const onReply = this.#waiting.shift();
    assert(onReply !== undefined, "EL1: a request has one reply");
    if ("update" in reply) this.view.apply(reply.update);
    onReply(reply as never);
  }
}
