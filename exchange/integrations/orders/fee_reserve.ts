/** OM13: a gateway stops placing orders while its key can still pay to cancel all of them and to close its positions. */

import { COMMON_GAS_LIMIT } from "../../../client/fees.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { type FeeAccount, feeAccountReader } from "../../../command/sdk/fee_funds/account.ts";
import { FeeFunds } from "../../../command/sdk/fee_funds/funds.ts";
import { costAt } from "../../../types/fees/prices.ts";
import { costsIn } from "../../../types/modules/costs.ts";
import { readMarkets } from "../../client/terms.ts";
import { margin } from "../../modules/margin/api.ts";
import { POSITIONS_MAX } from "../../modules/margin/wire/contracts.ts";
import type { Refusal } from "./order.ts";
import type { Terms } from "./terms.ts";

/** The gateway's live orders, those of them with a request, and those that are triggers. */
export type OrderCounts = Readonly<Record<"live" | "due" | "triggers", number>>;

const TRIGGER_GAS = costsIn(margin).gas.cancelTrigger ?? 0;
/** A close may fill in parts. */
const CLOSE_ATTEMPTS = 3;
/** Between two reads, each operation is taken to cost so much gas, which is more than any does. */
const ASSUMED_GAS = 4 * TRIGGER_GAS;

/** Such an order may use the reserve, because it needs no cancel afterwards. */
export const isClosing = (terms: Terms | undefined): boolean =>
  terms?.isReduceOnly === true && terms.trigger === undefined && (terms.mode === "immediateOrCancel" || terms.mode === "fillOrKill");

export class FeeReserve {
  readonly signer: string | undefined;
  readonly funds: FeeFunds;
  /** The order manager sets it. */
  countOrders = (): OrderCounts => ({ live: 0, due: 0, triggers: 0 });
  #account: FeeAccount | undefined;
  #perpetuals = 0;
  /** Operations that the last read may not show. */
  #unread = 0;
  #reading: Promise<void> | undefined;

  /** `remedy` says how to add money, where a payment is not the best way. */
  constructor(client: Client, { log, remedy }: { readonly log: (line: string) => void; readonly remedy?: string }) {
    this.signer = client.account;
    const read = feeAccountReader(client, (how) => readMarkets(client, (rpc) => rpc.catalog(how), how));
    this.funds = new FeeFunds(async (signal) => {
      const unread = this.#unread;
      const account = await read(signal);
      if (account === undefined) return undefined;
      this.#account = account;
      this.#unread = Math.max(0, this.#unread - unread);
      this.#perpetuals = account.catalog.markets.filter(({ isContract, series }) => isContract && series === undefined).length;
      const reading = account.readingWith(this.#reserveAt(account));
      return { ...reading, remedy: remedy ?? reading.remedy };
    }, log);
  }

  noteSent(operations: number): void {
    this.#unread += operations;
  }

  /** Refuses what would break into the reserve. It asks the node only if the balance may be near that. */
  async check(signal: AbortSignal): Promise<Refusal | undefined> {
    const account = this.#account;
    // The SDK revives an account that is in cold storage, and explains one that is missing.
    if (account?.available === undefined) return undefined;
    if (account.available - this.#unread * costAt(account.quote.prices, ASSUMED_GAS, "sealed") >= this.#reserveAt(account))
      return undefined;
    this.#reading ??= this.funds.refresh(signal).finally(() => {
      this.#reading = undefined;
    });
    await this.#reading.catch((error: unknown) => {
      // The last reading decides then, and sending reports the node.
      if (!(error instanceof ClientError)) throw error;
    });
    if (this.funds.level !== "reserve") return undefined;
    return { reason: "insufficientForFee", text: `The gateway only cancels and closes, since its key ${this.funds.describe()}` };
  }

  #reserveAt({ quote: { prices } }: FeeAccount): number {
    const { live, due, triggers } = this.countOrders();
    const cancels = (live + 2) * costAt(prices, 1, "open") + 2 * triggers * TRIGGER_GAS * prices.gas;
    return cancels + (due + CLOSE_ATTEMPTS * Math.min(POSITIONS_MAX, this.#perpetuals)) * costAt(prices, COMMON_GAS_LIMIT, "sealed");
  }
}
