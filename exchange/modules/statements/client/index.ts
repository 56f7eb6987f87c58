/** `createClient(…).use(statements)`: has an account watched, and proves its movements. The methods throw ClientError. */

import type { ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, show } from "../../../../client/modules/errors.ts";
import type { OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import { accountOf } from "../../../../client/modules/session.ts";
import { statements as api } from "../api.ts";
import { readStatement, type Statement, type StatementEntry, type StatementProof } from "./reader.ts";

export type { Statement, StatementEntry, StatementProof };

/** Which statement `read` proves. */
export interface StatementOptions extends ReadOptions {
  /** Default: the client's own account. */
  readonly account?: string | undefined;
  /** A symbol or a number. Default: the fee asset. */
  readonly asset?: string | number | undefined;
  /** Movements before this time need not be read. Default: all that the nodes have. */
  readonly fromMs?: number | undefined;
  /** An earlier result of `read`. Only the movements after it are fetched, and the result has all. */
  readonly after?: Statement | undefined;
}

/** What `use(statements)` adds to a client. An asset is a symbol or a number; the default is the fee asset. */
export interface StatementsClient {
  /** From now on the chain records each movement of your account in this asset. That locks a deposit, and the account cannot be closed. */
  watch(asset?: string | number, options?: OperationOptions): Promise<Receipt>;
  /** Returns the deposit. The movements so far can no longer be proven. */
  unwatch(asset?: string | number, options?: OperationOptions): Promise<Receipt>;
  /** The proven movements of any watched account. It passes over a node that lies. The error's reason is "notWatched" if the account is
   *  not, and "wrongMovements" if no node is left. */
  read(options?: StatementOptions): Promise<Statement>;
}

/** The extension for bookkeeping: `createClient(options).use(statements)`. */
export const statements: ClientExtension<"statements", StatementsClient> = {
  name: "statements",
  extend(client, session) {
    const { operations } = client.use(api).statements;
    const sending =
      (name: "watch" | "unwatch"): StatementsClient["watch"] =>
      async (asset, options) =>
        client.send([operations[name]({ asset: (await client.asset(asset)).asset })], options);
    return {
      watch: sending("watch"),
      unwatch: sending("unwatch"),
      async read(options = {}) {
        checkKeys(options, ["account", "asset", "fromMs", "after", "minHeight", "signal"], 'read({ account, asset: "USD" })');
        const { fromMs, after, minHeight = 0, signal } = options;
        if (fromMs !== undefined && !Number.isFinite(fromMs)) throw inputError(`\`fromMs\` is a time in ms, not ${show(fromMs)}.`);
        const account = accountOf(session, options.account);
        return readStatement(session, { account, asset: await client.asset(options.asset), fromMs, after, minHeight, signal });
      },
    };
  },
};
