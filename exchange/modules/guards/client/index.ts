/** `createClient(…).use(guards)`: loss limits, pauses and second keys, in symbols and decimals. The methods throw ClientError. Receipts are
 *  proven; all that is read is one node's word (CL6). */

import type { ClientExtension } from "../../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { setOrderLimit } from "../../../client/market_operations.ts";
import { SEND_KEYS, wholeNumberOf } from "../../../client/markets/context.ts";
import { checkIsOpen, type OpenOption } from "../../../client/open_accounts.ts";
import type { guards as api } from "../api.ts";
import { DAILY_LIMITS_MAX, encodeDailyLimits, REASON_BYTES_MAX } from "../wire/limits.ts";
import { type Guarded, GuardsContext, type OfGuarded, type OfOwner, UNREAD } from "./context.ts";
import { withProvenLimits } from "./proven_limits.ts";
import * as views from "./views.ts";

/** What is left out stays as it is. A client that proves terms (CL60) gives a subaccount's first `loss` and `monitor` together. Amounts are
 *  such as "500 USD". */
export interface GuardLimits extends OfGuarded, OperationOptions, OpenOption {
  /** What a subaccount may lose against the reference in about ten minutes. "0" is the default: a tenth of its worth. */
  readonly loss?: string | undefined;
  /** The greatest value of one order; "0": no limit. */
  readonly order?: string | undefined;
  /** An account that may pause the subaccount and do nothing else; null: nobody. */
  readonly monitor?: string | null | undefined;
}

export interface ProtectionTerms extends OperationOptions, OpenOption {
  readonly secondKey: string;
  readonly safeAccount: string;
  /** Up to 8, such as ["5000 USD", "2 ETH"]. No other asset can be withdrawn. */
  readonly daily: readonly string[];
}

/** With the numbers of the subaccounts that it changed. More than 128 take several transactions, and the receipt is that of the first. */
export type GuardReceipt = Receipt & { readonly subaccounts: readonly number[] };

export interface GuardsClient {
  /** Pause, limits and counts of each subaccount that is meant and open. */
  status(account?: OfGuarded): Promise<readonly views.GuardStatus[]>;
  /** All paused subaccounts, up to 1,000, and totals since the module was activated. */
  overview(): Promise<views.GuardsOverview>;
  /** For the owner, or its second key if it has one. Only the owner can limit an `order`. */
  setLimits(limits: GuardLimits): Promise<GuardReceipt>;
  /** For the owner, its second key and its monitor. `reason` is public, and has at most 64 bytes. */
  pause(request?: OfGuarded & OperationOptions & { readonly reason?: string | undefined }): Promise<GuardReceipt>;
  /** Ends a pause at once; without `subaccount`, all of the owner's. For the owner, or its second key if it has one. */
  resume(request?: OfGuarded & OperationOptions): Promise<GuardReceipt>;
  /** The subaccounts that have named the client's account as their monitor. */
  monitored(): Promise<readonly Pick<views.GuardStatus, "owner" | "subaccount">[]>;

  protection(account?: OfOwner): Promise<views.ProtectionView>;
  /** The first terms hold at once. Later ones, and `unprotect`, wait 48 hours. */
  protect(terms: ProtectionTerms): Promise<Receipt>;
  unprotect(options?: OperationOptions): Promise<Receipt>;
  /** For the second key or the owner: strikes out a change that waits. */
  strike(request?: OfOwner & OperationOptions): Promise<Receipt>;
  /** For the second key: sets what the owner can still withdraw today. */
  lift(request: OperationOptions & { readonly owner: string; readonly amount: string }): Promise<Receipt>;
  /** For the second key, and from revision 4 the owner: withdraws from a subaccount (default: 0) to the safe account. */
  rescue(request: OfGuarded & OperationOptions & { readonly owner: string; readonly amount: string }): Promise<Receipt>;

  /** The module's own operations, tables, queries and events, in scaled base units. */
  readonly module: ModuleClient<typeof api>;
}

/** The extension for the guards: `createClient(options).use(guards)`. */
export const guards: ClientExtension<"guards", GuardsClient> = {
  name: "guards",
  extend(client) {
    const context = new GuardsContext(client);
    return {
      ...protectionClientOf(context),
      async status(account = {}) {
        checkKeys(account, ["owner", "subaccount"], "status({ subaccount: 1 })");
        const found = (await context.guarded(account)).toSorted((left, right) => left.id.subaccount - right.id.subaccount);
        return context.lookUp((catalog) => found.map((each) => views.statusViewOf(catalog, each.id, each)));
      },
      async overview() {
        const { pauses, ...totals } = await context.overview();
        return context.lookUp((catalog) => ({
          ...totals,
          pauses: pauses.map((each) => ({ owner: each.owner, subaccount: each.subaccount, ...views.pauseViewOf(catalog, each) })),
        }));
      },
      setLimits: (limits) => setLimits(context, limits),
      pause: (request = {}) => pause(context, request),
      resume: (request = {}) => resume(context, request),
      async monitored() {
        const all = [];
        for (let from = 0, isLast = false; !isLast;) {
          const { subaccounts = [], next = 0 } =
            orThrow(await context.module.monitored({ monitor: context.account, from }), UNREAD).value ?? {};
          all.push(...subaccounts);
          [from, isLast] = [next, next <= from];
        }
        return all;
      },
      module: context.module,
    };
  },
};

const GUARDED_KEYS = ["owner", "subaccount", ...SEND_KEYS];

async function setLimits(context: GuardsContext, limits: GuardLimits): Promise<GuardReceipt> {
  checkKeys(limits, ["loss", "order", "monitor", "open", ...GUARDED_KEYS], 'setLimits({ loss: "500 USD" })');
  const { loss, order, monitor: named, open, owner, subaccount, ...how } = limits;
  const isOwnPart = loss !== undefined || named !== undefined;
  if (!isOwnPart && order === undefined) throw inputError("Give a limit on a loss or on an order, or a monitor.");
  if (order !== undefined && context.ownerOf(owner) !== context.account)
    throw inputError("Only the owner can limit the value of an order.");
  const reported = await context.required({ owner, subaccount });
  const keepsOne = (loss === undefined) !== (named === undefined);
  const found = keepsOne ? await Promise.all(reported.map((each) => withProvenLimits(context, each))) : reported;
  const lossUnits = loss === undefined ? undefined : await context.units(loss, "loss limit");
  const units = order === undefined ? undefined : await context.units(order, "order limit");
  const monitor = named === null ? views.NOBODY : named === undefined ? undefined : idOf(named, "monitor");
  if (monitor !== undefined && named !== null)
    await checkIsOpen(context.client, { account: monitor, role: "monitor", open, signal: how.signal });
  const operationsOf = ({ id, ...now }: Guarded) => [
    ...(isOwnPart
      ? [context.module.operations.setLimits({ ...id, lossUnits: lossUnits ?? now.lossUnits, monitor: monitor ?? now.monitor })]
      : []),
    ...(units === undefined ? [] : [setOrderLimit({ subaccount: id.subaccount, units })]),
  ];
  const receipt = await context.sendForEach(found, (batch) => context.send(batch.flatMap(operationsOf), how));
  return { ...receipt, subaccounts: ascending(found.map(({ id }) => id.subaccount)) };
}

async function pause(context: GuardsContext, request: NonNullable<Parameters<GuardsClient["pause"]>[0]>): Promise<GuardReceipt> {
  checkKeys(request, ["reason", ...GUARDED_KEYS], "pause({ subaccount: 1 })");
  const { owner, subaccount, reason = "", ...how } = request;
  if (typeof reason !== "string" || new TextEncoder().encode(reason).length > REASON_BYTES_MAX)
    throw inputError(`The reason must be a text of at most ${REASON_BYTES_MAX} bytes, not ${show(reason)}.`);
  const paused: number[] = [];
  const receipt = await context.sendForEach(await context.pausable({ owner, subaccount }), async (batch) => {
    const operations = batch.map((each) => context.module.operations.pause({ owner: context.ownerOf(owner), subaccount: each, reason }));
    const sent = await context.send(operations, { urgent: true, ...how }).catch(unlessOnlyClosed);
    paused.push(...batch.filter((_, at) => sent.results[at] !== "subaccountNotFound"));
    return sent;
  });
  return { ...receipt, subaccounts: ascending(paused) };
}

/** X542: a thief can close a subaccount after it was listed, which must not keep the later ones from their pause. */
function unlessOnlyClosed(error: unknown): Receipt {
  const receipt = error instanceof ClientError ? error.receipt : undefined;
  if (receipt?.results.includes("ok") && receipt.results.every((each) => each === "ok" || each === "subaccountNotFound")) return receipt;
  throw error;
}

const ascending = (numbers: readonly number[]): readonly number[] => numbers.toSorted((left, right) => left - right);

async function resume(context: GuardsContext, request: OfGuarded & OperationOptions): Promise<GuardReceipt> {
  checkKeys(request, GUARDED_KEYS, "resume({ subaccount: 1 })");
  const { owner: given, subaccount, ...how } = request;
  const owner = context.ownerOf(given);
  const listed = subaccount === undefined ? (await context.overview()).pauses.filter((each) => each.owner === owner) : [];
  const more = listed.map((each) => each.subaccount);
  const ids = (await context.guarded({ owner, subaccount }, more)).flatMap(({ id, pause }) => (pause.length > 0 ? [id] : []));
  if (ids.length === 0) {
    const what = subaccount === undefined ? `No subaccount of ${owner} is paused` : `Subaccount ${subaccount} of ${owner} is not paused`;
    throw inputError(`${what}. An agent cannot resume, and a second key must name the owner.`);
  }
  const receipt = await context.sendForEach(ids, (batch) => context.send(batch.map(context.module.operations.resume), how));
  return { ...receipt, subaccounts: ascending(ids.map((id) => id.subaccount)) };
}

function protectionClientOf(
  context: GuardsContext,
): Pick<GuardsClient, "protection" | "protect" | "unprotect" | "strike" | "lift" | "rescue"> {
  const { operations } = context.module;
  return {
    async protection({ owner } = {}) {
      const { value = { terms: [], change: [] } } = orThrow(await context.module.protection({ owner: context.ownerOf(owner) }), UNREAD);
      return context.lookUp((catalog) => views.protectionViewOf(catalog, value));
    },
    async protect(terms) {
      checkKeys(
        terms,
        ["secondKey", "safeAccount", "daily", "open", ...SEND_KEYS],
        'protect({ secondKey, safeAccount, daily: ["5000 USD"] })',
      );
      const { secondKey: second, safeAccount: safe, daily, open, ...how } = terms;
      const [secondKey, safeAccount] = [idOf(second, "secondKey"), idOf(safe, "safeAccount")];
      if (!Array.isArray(daily) || daily.length > DAILY_LIMITS_MAX)
        throw inputError(`\`daily\` must be a list of at most ${DAILY_LIMITS_MAX} amounts, such as ["5000 USD"].`);
      const limits = await Promise.all(daily.map((text) => context.money(text, "daily limit")));
      if (new Set(limits.map(({ asset }) => asset)).size < limits.length) throw inputError("Give one daily limit for each asset.");
      const named = { assets: limits.map(({ asset }) => asset), open, signal: how.signal };
      await checkIsOpen(context.client, { account: secondKey, role: "second key", ...named });
      await checkIsOpen(context.client, { account: safeAccount, role: "safe account", ...named });
      return context.send([operations.protect({ secondKey, safeAccount, daily: encodeDailyLimits(limits) })], how);
    },
    unprotect: async (how = {}) =>
      context.send([operations.protect({ secondKey: views.NOBODY, safeAccount: views.NOBODY, daily: new Uint8Array() })], how),
    strike: async ({ owner, ...how } = {}) =>
      context.send([operations.strikeChange({ owner: context.ownerOf(owner) })], { urgent: true, ...how }),
    async lift(request) {
      checkKeys(request, ["owner", "amount", ...SEND_KEYS], 'lift({ owner, amount: "20000 USD" })');
      const { owner, amount, ...how } = request;
      const { asset, grains } = await context.money(amount, "amount");
      return context.send([operations.lift({ owner: idOf(owner, "owner"), asset, grains })], how);
    },
    async rescue(request) {
      checkKeys(request, ["amount", ...GUARDED_KEYS], 'rescue({ owner, amount: "20000 USD" })');
      const { owner, subaccount = 0, amount, ...how } = request;
      const { asset, grains } = await context.money(amount, "amount");
      const id = { owner: idOf(owner, "owner"), subaccount: wholeNumberOf(subaccount, "subaccount", 2 ** 16) };
      // Not linked, so that a thief cannot make the rescue fail by opening the account first.
      const opening = await context.safeOpening(id.owner, asset);
      return context.send([...opening, operations.rescue({ ...id, asset, grains })], { ...how, atomic: false });
    },
  };
}
