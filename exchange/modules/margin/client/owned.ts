/** X461: the methods that name no market, and so concern subaccount 1 and those that products have to themselves. */

import { ClientError, checkKeys, inputError } from "../../../../client/modules/errors.ts";
import type { ReadOptions, Receipt, WaitOptions } from "../../../../client/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { type Catalog, findMarket } from "../../../client/catalog.ts";
import { onFailure, URGENT } from "../../../client/markets/cancel.ts";
import { withRetry } from "../../../client/markets/retry.ts";
import { type OpenOrderView, openOrderViewOf } from "../../../client/markets/views.ts";
import { hasSegregation, SEGREGATION_VERSION } from "../versions.ts";
import type { MarginContext, OfAnyAccount, OfMarginAccount, OwnedAccount } from "./context.ts";
import * as reads from "./reads.ts";
import { purposeOfSubaccount, subaccountFor, subaccountsBesideFirst } from "./subaccounts.ts";
import { MARGIN_SUBACCOUNT } from "./terms.ts";
import { type HealthView, healthViewOf, type MarginAccountId, type PositionView } from "./views.ts";
import { isWaiting } from "./waiting_triggers.ts";

export interface MarginAccountView extends HealthView {
  /** What the SDK uses it for by default: "perpetuals", "options", "collateral" or an isolated contract's symbol. */
  readonly for: string | undefined;
}

/** `subaccount` is present unless the entry is of the subaccount that was asked for. */
export type Located<Entry> = Entry & { readonly subaccount?: number };

type Sent = Receipt | { readonly receipt: Receipt };

type Request = OfMarginAccount & { readonly market?: string | number | undefined; readonly id?: number | undefined };

export async function accounts(context: MarginContext, given: Pick<OfAnyAccount, "owner"> = {}): Promise<readonly MarginAccountView[]> {
  checkKeys(given, ["owner"], "accounts({ owner })");
  const { owner } = await context.accountOf(given);
  const [owned, { markets }] = await Promise.all([context.accountsOf(owner, { from: 0 }), context.currentCatalog()]);
  const views = owned.map(async ({ subaccount, health }) => ({
    ...(await context.lookUp((catalog) => healthViewOf(catalog, { owner, subaccount }, health))),
    ...(await reads.lastDayOf(context, health)),
    for: purposeOfSubaccount(subaccount, markets),
  }));
  return Promise.all(views);
}

export const positions = (context: MarginContext, given: OfAnyAccount = {}): Promise<readonly Located<PositionView>[]> =>
  gather(context, given, async (account) => (await reads.health(context, account))?.positions ?? []);

export const orders = (context: MarginContext, given: OfAnyAccount = {}): Promise<readonly Located<OpenOrderView>[]> =>
  gather(context, given, async (account) => {
    const { owner, subaccount: number } = await context.accountOf(account);
    const { orders: open = [] } = (await context.subaccount({ owner, number })) ?? {};
    return context.lookUp((catalog) => open.map((each) => openOrderViewOf(findMarket(catalog, each.market), each)));
  });

export async function notices(context: MarginContext, given: OfAnyAccount = {}): Promise<readonly Located<reads.MarginNotice>[]> {
  const segregated = (await context.segregation()) === undefined ? [] : [subaccountFor("collateral", []), subaccountFor("options", [])];
  const others = await otherAccountsOf(context, given, segregated);
  const hasFirst = others.length === 0 || (await context.health(await context.accountOf(given))) !== undefined;
  const lists = others.map((id) => locate(id, reads.notices(context, id)));
  const all = await Promise.all([hasFirst ? reads.notices(context, given) : [], ...lists]);
  return all.flat().sort((left, right) => right.height - left.height || right.index - left.index);
}

/** Sends a cancel or a timer for each subaccount. That of subaccount 1 waits for no read (CL44), and its result is returned if it is open.
 *  It succeeds only after it has listed the owner's accounts in a state that includes that transaction, and has served each. */
export async function inEvery<Given extends Request, Result extends Sent>(
  context: MarginContext,
  request: Given,
  send: (request: Given) => Promise<Result>,
): Promise<Result> {
  if (request?.subaccount !== undefined || request?.market !== undefined) return send(request);

  async function finish(sent: Map<number, Promise<Sent>>, retried?: WaitOptions): Promise<Sent> {
    function sendTo(owned: readonly OwnedAccount[]): void {
      for (const { subaccount } of owned) if (!sent.has(subaccount)) sent.set(subaccount, send({ ...request, ...retried, subaccount }));
    }
    async function retry(options?: WaitOptions): Promise<Receipt> {
      const resume = (error: unknown) => (error instanceof ClientError ? error.retry(options) : Promise.reject(error));
      const resumed = new Map([...sent].map(([subaccount, each]) => [subaccount, each.catch(resume)]));
      const result = await finish(resumed, { ...options, signal: options?.signal });
      return "receipt" in result ? result.receipt : result;
    }
    // The first list only saves time, so it may fail.
    const sendEarly = async (): Promise<unknown> => {
      sendTo(await knownOthersOf(context));
      return Promise.allSettled(sent.values());
    };
    await Promise.allSettled([...sent.values(), sendEarly()]);
    await resultsOf(sent, retry);
    sendTo(await accountsBesideFirst(context, context.account));
    const [result] = await resultsOf(sent, retry);
    return result ?? (sent.get(MARGIN_SUBACCOUNT) as Promise<Sent>);
  }
  return (await finish(new Map<number, Promise<Sent>>([[MARGIN_SUBACCOUNT, send(request)]]))) as Result;
}

/** The results of the subaccounts that are open. Of several errors it throws one whose transaction may still be executed. */
async function resultsOf(sent: ReadonlyMap<number, Promise<Sent>>, retry: ClientError["retry"]): Promise<readonly Sent[]> {
  const settled = await Promise.allSettled(sent.values());
  const errors = settled
    .flatMap((each): unknown[] => (each.status === "rejected" ? [each.reason] : []))
    .filter((each) => !(each instanceof ClientError && each.reason === "subaccountNotFound"));
  if (errors.length === 0) return settled.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  // A read that fails after one cancel has succeeded must not hide the failure of another.
  const failed = errors.find((each) => !(each instanceof ClientError && each.type === "read" && each.receipt !== undefined));
  const error = errors.find((each) => each instanceof ClientError && each.mayHappenUntil !== "never") ?? failed ?? errors[0];
  throw error instanceof ClientError ? withRetry(error, retry) : error;
}

/** The owner's accounts that products have to themselves, also for a market that was listed a moment ago. Throws if a read fails. */
export async function accountsBesideFirst(context: MarginContext, owner: AccountId, how?: ReadOptions): Promise<readonly OwnedAccount[]> {
  if (!hasSegregation(await context.version({ ...how, sufficient: SEGREGATION_VERSION }))) return [];
  const listed = await context
    .accountsOf(owner, { from: subaccountFor("options", []) }, how)
    .catch((error: unknown) => (error instanceof ClientError && error.reason === "moduleInactive" ? [] : Promise.reject(error)));
  const owned = listed.filter(({ subaccount }) => subaccount !== subaccountFor("collateral", []));
  if (owned.length === 0) return [];
  // The owner may have chosen such a number for something else.
  const ofProducts = ({ markets }: Catalog) => owned.filter(({ subaccount }) => subaccountsBesideFirst(markets).includes(subaccount));
  const known = await context.lookUp(ofProducts, how);
  return known.length === owned.length ? known : ofProducts(await context.readCatalog(how));
}

/** Cancels an order or a trigger by its id. A node may list it only after the first cancel has failed (CL44). */
export async function cancelWhereOpen<Given extends Request, Result extends Receipt>(
  context: MarginContext,
  kind: "order" | "trigger",
  request: Given,
  send: (request: Given) => Promise<Result>,
): Promise<Result> {
  const found = await whereOpen(context, kind, request);
  return onFailure(send(found), async (_, retried, error) => {
    if (error.reason !== "orderNotFound" || found.subaccount !== undefined || found.market !== undefined) throw error;
    const later = await findAmong(context, { kind, request, others: await accountsBesideFirst(context, context.account) });
    if (later.subaccount === undefined) throw error;
    return send({ ...later, ...retried });
  });
}

/** The request with the subaccount that has its order or trigger. If no node lists that, it stays as it is (CL44). */
export async function whereOpen<Given extends Request>(context: MarginContext, kind: "order" | "trigger", request: Given): Promise<Given> {
  if (request?.subaccount !== undefined || request?.market !== undefined) return request;
  return findAmong(context, { kind, request, others: await knownOthersOf(context) }, URGENT);
}

async function findAmong<Given extends Request>(
  context: MarginContext,
  { kind, request, others }: { readonly kind: "order" | "trigger"; readonly request: Given; readonly others: readonly OwnedAccount[] },
  how?: ReadOptions,
): Promise<Given> {
  if (others.length === 0) return request;
  const { account: owner } = context;
  async function has({ subaccount, health }: Pick<OwnedAccount, "subaccount"> & Partial<OwnedAccount>): Promise<boolean> {
    if (kind === "trigger" && isWaiting(context, { subaccount, id: request.id as number })) return true;
    const open =
      kind === "order"
        ? (await context.subaccount({ owner, number: subaccount }, how))?.orders
        : (health ?? (await context.health({ owner, subaccount }, how)))?.triggers;
    return open?.some(({ id }) => id === request.id) === true;
  }
  const all = [{ subaccount: MARGIN_SUBACCOUNT }, ...others];
  const found = await Promise.all(all.map(has));
  const numbers = all.filter((_, at) => found[at]).map(({ subaccount }) => subaccount);
  if (numbers.length > 1) throw inputError(`Subaccounts ${numbers.join(" and ")} each have ${kind} ${request.id}. Name the subaccount.`);
  return { ...request, subaccount: numbers[0] };
}

/** A first guess, which reads no accounts unless a known market has its own. An agent owns no margin account, so it finds none. */
async function knownOthersOf(context: MarginContext): Promise<readonly OwnedAccount[]> {
  // Without a catalog the cancel itself says best what is wrong.
  const catalog = await context.currentCatalog(URGENT).catch((error) => (error instanceof ClientError ? undefined : Promise.reject(error)));
  return context.accountsAmong(context.account, subaccountsBesideFirst(catalog?.markets ?? []), URGENT);
}

/** Those of the listed markets, and `more`. */
async function otherAccountsOf(
  context: MarginContext,
  given: OfAnyAccount,
  more: readonly number[] = [],
): Promise<readonly MarginAccountId[]> {
  const named = given?.owner ?? context.client.account;
  if (named === undefined || given.subaccount !== undefined) return [];
  const { owner } = await context.accountOf({ owner: named });
  const owned = await context.accountsAmong(owner, [...subaccountsBesideFirst((await context.currentCatalog()).markets), ...more]);
  return owned.map(({ subaccount }) => ({ owner, subaccount }));
}

async function gather<Entry>(
  context: MarginContext,
  given: OfAnyAccount,
  read: (account: OfAnyAccount) => Promise<readonly Entry[]>,
): Promise<readonly Located<Entry>[]> {
  const first = (await read(given)) as readonly Located<Entry>[];
  const others = await Promise.all((await otherAccountsOf(context, given)).map((id) => locate(id, read(id))));
  return [...first, ...others.flat()];
}

const locate = async <Entry>({ subaccount }: MarginAccountId, entries: Promise<readonly Entry[]>): Promise<readonly Located<Entry>[]> =>
  (await entries).map((entry) => ({ ...entry, subaccount }));
