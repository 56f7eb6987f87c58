/** Checks each block of one end: the invariants across both chains, and then every result, event and balance against the model (BR58). */

import { FUNDS } from "../../../../chaos/workload/genesis.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { localErrorOf } from "../../../../types/modules/result_codes.ts";
import { bridges } from "../api.ts";
import type { Finality } from "../wire/evidence.ts";
import { OWN_ASSET } from "./cast.ts";
import type { ChainView } from "./chain_view.ts";
import { type BridgeEvent, describeEvent, eventsOf } from "./events.ts";
import { EndBooks, findImbalance } from "./invariants.ts";
import { EndModel } from "./model.ts";
import { bucketOf } from "./setup.ts";
import { codesOf, type Side } from "./side.ts";

export class EndAudit {
  readonly view: ChainView;
  readonly books = new EndBooks();
  /** The headers of the relays that have succeeded. */
  readonly accepted: Finality[] = [];
  /** How often each lie or error has occurred, such as "relay wrongSet". */
  readonly refused = new Map<string, number>();
  readonly #side: Side;
  readonly #model = new EndModel();
  #peer: EndAudit = this;

  constructor(side: Side) {
    this.#side = side;
    this.view = side.view;
    const { users, pledger, buyer, thief } = side.cast;
    for (const { account } of [...users, pledger, buyer, thief]) this.#model.fund(account, OWN_ASSET, FUNDS);
  }

  connect(peer: EndAudit): void {
    this.#peer = peer;
    this.#model.peer = peer.#model;
  }

  follow(block: ExecutableBlock, result: ExecutionResult): string | undefined {
    const failure = result.moduleFailures?.find(({ module }) => module === bridges.name);
    if (failure !== undefined) return `bridges.${failure.handler} failed: ${failure.message}`;
    const events = eventsOf(result.moduleEvents);
    return (
      this.#findViolation(events) ?? this.#compareResults(block, result, events) ?? this.#compareEvents(events) ?? this.#compareBalances()
    );
  }

  #findViolation(events: readonly BridgeEvent[]): string | undefined {
    const [peer, bucket] = [this.#peer, bucketOf(this.#side)];
    for (const event of events) {
      const error = this.books.note(event, { peer: peer.books, thief: this.#side.cast.thief.account });
      if (error !== undefined) return error;
    }
    return findImbalance(this, peer, bucket) ?? findImbalance(peer, this, bucket);
  }

  #compareResults({ height, timeMs }: ExecutableBlock, { receipts }: ExecutionResult, events: readonly BridgeEvent[]): string | undefined {
    const isPledgeRefused = (packet: number): boolean =>
      events.some((event) => event.name === "received" && event.packet === packet && event.result === "operationFailed");
    this.#model.beginBlock(timeMs, this.view.ledger.query("changesAt", height));
    for (const receipt of receipts.slice()) {
      const steps = receipt.operationCodes.length > 0 ? (this.#side.steps.get(receipt.hash) ?? []) : [];
      const codes = codesOf(steps, receipt.operationCodes);
      for (const [at, { intent, evidence }] of steps.entries()) {
        if (intent === undefined) continue;
        const code = codes[at] as number;
        const why = this.#model.apply(intent, { isOk: code === 0, isPledgeRefused });
        const name = localErrorOf(code, bridges.id, [bridges])?.name ?? this.view.ledger.describeCode(code);
        if ((why === undefined) !== (code === 0))
          return `BR58: the ${intent.type} in ${receipt.hash} has the result ${name}; in the model it ${why === undefined ? "succeeds" : `fails, since ${why}`}`;
        if (code === 0 && intent.type === "relay") this.accepted.push(...(evidence?.finalities ?? []));
        const refusal =
          intent.type === "lie" ? intent.what : `${intent.type === "relay" && intent.forged ? "forged " : ""}${intent.type} ${name}`;
        if (code !== 0) this.refused.set(refusal, (this.refused.get(refusal) ?? 0) + 1);
      }
    }
    this.#model.endBlock(height);
    return undefined;
  }

  #compareEvents(events: readonly BridgeEvent[]): string | undefined {
    const [got, wanted] = [events.flatMap((event) => describeEvent(event) ?? []), this.#model.events];
    const at = (got.length > wanted.length ? got : wanted).findIndex((_, index) => got[index] !== wanted[index]);
    return at < 0 ? undefined : `BR58: the block has the event "${got[at] ?? "none"}" where the model has "${wanted[at] ?? "none"}"`;
  }

  /** On cluster 1 the pledger and the buyer also move the chain's own asset in and out of the markets. */
  #compareBalances(): string | undefined {
    const { cluster, cast } = this.#side;
    for (const [key, wanted] of this.#model.balances) {
      const [account, asset] = key.split(" ") as [AccountId, string];
      const isTrader = cluster === 1 && Number(asset) === OWN_ASSET && [cast.pledger, cast.buyer].some((each) => each.account === account);
      const got = this.view.balanceOf(account, Number(asset));
      if (!isTrader && got !== wanted) return `BR58: ${account} has ${got} of asset ${asset}, and ${wanted} in the model`;
    }
    return undefined;
  }
}
