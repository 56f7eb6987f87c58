/** The faucet of a testnet. It pays from the issuer of the genesis assets, so it never runs dry.
 *
 *  TN23 One request gives a bounded amount, and only a bounded number of requests are open at a time. */

import { type AssetInfo, fetchAssetCatalog, findAsset } from "../../client/catalog.ts";
import type { Answer } from "../../client/http.ts";
import { createJoiner } from "../../client/joiner.ts";
import { openAccount, transfer } from "../../client/operations.ts";
import type { Rpc } from "../../client/rpc.ts";
import type { Sender } from "../../client/sender.ts";
import type { FaucetReceipt } from "../../client/testnet.ts";
import { formatUnits, InputError, parseUnits } from "../../client/units.ts";
import { type AccountId, parseHash } from "../../types/ids.ts";
import { FAUCET_AMOUNT, faucetRequest } from "../../types/rpc/faucet.ts";
import { t } from "../../types/schema/index.ts";
import type { Operation } from "../../types/transactions/transaction.ts";

/** Takes the JSON body of a request. Throws FaucetError. */
export type Faucet = (body: unknown) => Promise<FaucetReceipt>;

export interface FaucetOptions {
  readonly issuer: AccountId;
  /** TN42: an asset that a module issues, and that the faucet pays from its balance. */
  readonly held?: number | undefined;
  readonly rpc: Pick<Rpc, "call" | "account" | "submit" | "transaction">;
  /** Signs as the issuer. */
  readonly sender: Pick<Sender, "prepare" | "follow">;
}

const HTTP_STATUS = { badRequest: 400, busy: 503, notExecuted: 503 } as const;

export class FaucetError extends Error {
  override readonly name = "FaucetError";
  readonly code: keyof typeof HTTP_STATUS;
  readonly httpStatus: number;
  /** The hash of a transfer that was sent, and may still be executed. */
  readonly pending: string | undefined;

  constructor(code: keyof typeof HTTP_STATUS, message: string, pending?: string) {
    super(message);
    this.pending = pending;
    this.code = code;
    this.httpStatus = HTTP_STATUS[code];
  }
}

/** Enough for a test that funds its accounts all at once, and half of the nonces that one sender may reserve. */
export const FAUCET_REQUESTS_MAX = 64;

/** People paste an id in upper case or with 0x, and write numbers without quotes. */
const looseRequest = t.object({ account: t.string, amount: t.optional(t.json), asset: t.optional(t.json) });
const FIELDS = Object.keys(faucetRequest.shape);

/** Requests that wait together share a transaction, since a block takes few of one sender's. */
const JOINED = { sizeMax: 256, underWayMax: 4 } as const;

interface Funding {
  readonly size: number;
  readonly operations: readonly Operation[];
}

interface Chain extends FaucetOptions {
  readonly readCatalog: () => ReturnType<typeof fetchAssetCatalog>;
  readonly send: (funding: Funding) => ReturnType<typeof sendTogether>;
}

export function createFaucet(options: FaucetOptions): Faucet {
  let open = 0;
  let reading: ReturnType<Chain["readCatalog"]> | undefined;
  const chain: Chain = {
    ...options,
    readCatalog: () => (reading ??= fetchAssetCatalog(options.rpc.call).finally(() => (reading = undefined))),
    send: createJoiner({ ...JOINED, send: (fundings: readonly Funding[]) => sendTogether(options, fundings) }),
  };
  return async (body) => {
    if (open >= FAUCET_REQUESTS_MAX) throw new FaucetError("busy", `the faucet is working on ${open} requests; try again in a moment`);
    open++;
    try {
      return await fund(chain, body);
    } catch (error) {
      throw error instanceof InputError ? new FaucetError("badRequest", error.message) : error;
    } finally {
      open--;
    }
  };
}

async function fund({ issuer, held, rpc, readCatalog, send }: Chain, body: unknown): Promise<FaucetReceipt> {
  const { account, amount, asset } = readRequest(body);
  if (account === issuer) throw new InputError("this account is the faucet itself");
  const catalog = answered(await readCatalog());
  const own = catalog.assets.filter((each) => each.issuer === issuer || each.asset === held);
  const wanted = asset === undefined ? own : [findAsset(catalog, asset)];
  const foreign = wanted.find((each) => !own.includes(each));
  if (foreign !== undefined)
    throw new InputError(`the faucet does not issue ${foreign.symbol}; it has ${own.map(({ symbol }) => symbol).join(", ")}`);
  const payments = wanted.map((each) => ({ ...each, units: unitsOf(amount, each) }));
  const balances = await Promise.all(wanted.map(({ asset }) => rpc.account({ account, asset }, { nonces: 0 })));
  const unopened = wanted.filter((_, index) => answered(balances[index] as (typeof balances)[number]).available === undefined);
  const openings = unopened.map(({ asset }) => openAccount({ account, asset }));
  const transfers = payments.map(({ asset, units }) => transfer({ to: account, asset, amount: units }));
  const funding = { size: openings.length + transfers.length, operations: [...openings, ...transfers] };
  const { hash, status, fundings } = await send(funding);
  const { height, codeName, operationCodeNames } = status;
  const end = fundings.slice(0, fundings.indexOf(funding) + 1).reduce((sum, { size }) => sum + size, 0);
  // An opening fails harmlessly if another request has opened the account in the meantime.
  const ofTransfers = operationCodeNames.slice(end - transfers.length, end);
  const failed = operationCodeNames.length === 0 ? codeName : ofTransfers.find((name) => name !== "ok");
  if (failed !== undefined) throw new InputError(`the chain refused the transfer: ${failed}`);
  const sent = payments.map(({ asset, symbol, decimals, units }) => ({ asset, symbol, amount: formatUnits(units, decimals) }));
  return { account, hash, height, sent };
}

async function sendTogether({ rpc, sender }: FaucetOptions, fundings: readonly Funding[]) {
  const operations = fundings.flatMap((each) => each.operations);
  const transaction = await sender.prepare(operations, { isSealed: false });
  if ("type" in transaction) throw new FaucetError("notExecuted", `nothing was sent (${transaction.reason})`);
  const result = await sender.follow(transaction, { via: rpc });
  if (result.type !== "executed") {
    const advice = '"sealstone testnet status" shows whether blocks become final';
    if (result.mayHappenUntil === "never") throw new FaucetError("notExecuted", `no validator has taken the transfer; ${advice}`);
    const { hash } = result.transaction ?? transaction;
    throw new FaucetError("notExecuted", `the transfer ${hash} has not been executed, though it still may be; ${advice}`, hash);
  }
  return { hash: (result.transaction ?? transaction).hash, status: result.status, fundings };
}

function readRequest(body: unknown): { readonly account: AccountId; readonly amount: string | number; readonly asset?: string | number } {
  const { account: text, amount = FAUCET_AMOUNT.default, asset } = looseRequest.read(body) ?? {};
  if (text === undefined || !isScalar(amount) || !(asset === undefined || isScalar(asset)))
    throw new InputError('send JSON such as {"account":"64 hex digits","amount":"12.5","asset":"ETH"}; amount and asset may be left out');
  const unknown = Object.keys(body as object).find((key) => !FIELDS.includes(key));
  if (unknown !== undefined) throw new InputError(`${JSON.stringify(unknown.slice(0, 40))} is not one of ${FIELDS.join(", ")}`);
  const account = parseHash<AccountId>(text.trim().toLowerCase().replace(/^0x/, ""));
  if (account === undefined) throw new InputError("the account must be 64 hex digits");
  return asset === undefined ? { account, amount } : { account, amount, asset };
}

const isScalar = (value: unknown): value is string | number => typeof value === "string" || typeof value === "number";

function unitsOf(amount: string | number, { symbol, decimals }: AssetInfo): bigint {
  const units = parseUnits(amount, decimals);
  if (units > 0n && units <= parseUnits(FAUCET_AMOUNT.max, decimals)) return units;
  throw new InputError(`the faucet gives more than 0 and at most ${FAUCET_AMOUNT.max} ${symbol} at a time, not ${amount}`);
}

function answered<T>(answer: Answer<T>): T {
  if (answer.ok) return answer.value;
  throw new FaucetError(
    "notExecuted",
    `nothing was sent: ${"message" in answer.failure ? answer.failure.message : "no validator answers"}`,
  );
}
