/** `createClient(…).use(rent)`: leases, renewal and eviction. The client itself revives. The methods throw ClientError. */

import { type AccountKey, encodeAccountKeys, SEGMENT_LEAVES_MAX } from "../../types/rent/leaf.ts";
import { rent as api } from "../../types/rent/rent.ts";
import type { InferShape } from "../../types/schema/index.ts";
import type { ClientExtension } from "../modules/client.ts";
import { checkKeys, inputError, orThrow } from "../modules/errors.ts";
import type { OperationOptions, ReadOptions, Receipt } from "../modules/interface.ts";
import { idOf } from "../modules/session.ts";

export type RentStatus = InferShape<typeof api.queries.status.output>;
export type LapsedAccount = InferShape<typeof api.queries.lapsed.output>["accounts"][number];

export interface AccountChoice {
  /** Default: the client's own account. */
  readonly account?: string | undefined;
  /** A symbol or a number. Default: the fee asset. */
  readonly asset?: string | number | undefined;
}

export interface Lease {
  /** Days count from the activation of rent. */
  readonly lapseDay: number;
  /** From 0 on, anybody can evict the account. */
  readonly daysLeft: number;
}

/** Reads are one node's word. */
export interface RentClient {
  status(options?: ReadOptions): Promise<RentStatus>;
  /** Undefined if the account is not open. */
  lease(of?: AccountChoice, options?: ReadOptions): Promise<Lease | undefined>;
  /** Pays for the account up to 180 days from today. */
  renew(of?: AccountChoice, options?: OperationOptions): Promise<Receipt>;
  /** Yields the accounts that can be evicted now, a page at a time. */
  lapsed(options?: ReadOptions): AsyncGenerator<readonly LapsedAccount[], void, undefined>;
  /** Evicts those of up to 512 accounts that have lapsed. */
  evict(accounts: readonly AccountKey[], options?: OperationOptions): Promise<Receipt>;
}

const WHAT = { what: "Rent could not be read" } as const;

/** The extension for rent and eviction: `createClient(options).use(rent)`. */
export const rent: ClientExtension<"rent", RentClient> = {
  name: "rent",
  extend(client) {
    const raw = client.use(api).rent;
    async function keyOf(of: AccountChoice): Promise<AccountKey> {
      checkKeys(of, ["account", "asset"], '{ account, asset: "USD" }');
      const account = of.account ?? client.account;
      if (account === undefined) throw inputError("Name an `account` here, or give one to `createClient`.");
      return { account: idOf(account, "account"), asset: (await client.asset(of.asset)).asset };
    }
    return {
      status: async (options) => orThrow(await raw.status({}, options), WHAT).value as RentStatus,
      async lease(of = {}, options = {}) {
        const { today = 0, lease } = orThrow(await raw.lease(await keyOf(of), options), WHAT).value ?? {};
        return lease ? { lapseDay: lease.lapseDay, daysLeft: lease.lapseDay - today } : undefined;
      },
      renew: async (of = {}, options = {}) => client.send([raw.operations.renew(await keyOf(of))], { sealed: false, ...options }),
      async *lapsed(options) {
        for (let from = 1; from !== 0;) {
          const { accounts = [], next = 0 } = orThrow(await raw.lapsed({ from }, options), WHAT).value ?? {};
          yield accounts;
          from = next > from ? next : 0;
        }
      },
      async evict(accounts, options) {
        const isList = Array.isArray(accounts) && accounts.length > 0 && accounts.length <= SEGMENT_LEAVES_MAX;
        if (!isList || accounts.some((key) => api.operations.renew.check(key) !== undefined))
          throw inputError(`Give 1 to ${SEGMENT_LEAVES_MAX} accounts, each as { account, asset } with the number of the asset.`);
        return await client.send([raw.operations.evict({ accounts: encodeAccountKeys(accounts) })], { sealed: false, ...options });
      },
    };
  },
};
