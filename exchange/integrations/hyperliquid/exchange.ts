/** `/exchange`: authenticates an action, and carries it out. */

import { unreachable } from "../../../types/assert.ts";
import { leverageMaxOf } from "../../modules/margin/client/preview.ts";
import { type Action, type ActionOf, NO_ISOLATED_MARGIN, parseAction } from "./actions.ts";
import { AGES_MS, type Context, contextUnder } from "./context.ts";
import { Nonces } from "./nonces.ts";
import { type ApiVersion, Refused } from "./requests.ts";
import { createAuthenticator } from "./signatures.ts";
import { cancel, inTime, isError, modify, place, type Run, type Status } from "./trading.ts";

interface Result {
  readonly type: string;
  readonly data?: { readonly statuses: readonly Status[] };
}

const DONE: Result = { type: "default" };
const SCHEDULE_AHEAD_MS_MIN = 5_000;

/** Returns the handler. It throws ClientError if no node answers a read, and then nothing was placed. */
export function createExchange(context: Context, publicKey: Uint8Array): (json: unknown, version: ApiVersion) => Promise<object> {
  const isAuthentic = createAuthenticator(publicKey);
  const nonces = new Nonces(context.store);
  return async (json, version) => {
    let isNonceStored = false;
    try {
      const request = parseAction(json);
      if (!isAuthentic(request))
        throw new Refused(`User or API Wallet does not exist: this Sealstone gateway accepts only signatures of ${context.address}.`);
      const sentMs = Date.now();
      nonces.use(request.nonce, sentMs);
      if ((request.expiresAfter ?? sentMs) < sentMs) throw new Refused("Action already expired.");
      const isCancel = request.action.type === "cancel" || request.action.type === "cancelByCloid";
      // HG1: an order's nonce is stored with its bytes. A cancel's is synced while the chain works on it.
      const [response] = await Promise.all([
        carryOut({ ...contextUnder(context, version), sentMs }, request.action),
        isCancel && context.store.committed(),
      ]);
      isNonceStored = isCancel || (response.type === "order" && response.data?.statuses.every(isError) === false);
      return { status: "ok", response };
    } catch (error) {
      if (error instanceof Refused) return { status: "err", response: error.message };
      throw error;
    } finally {
      if (!isNonceStored) await context.store.committed();
    }
  };
}

async function carryOut(run: Run, action: Action): Promise<Result> {
  const resultOf = (type: string, statuses: readonly Status[]): Result => ({ type, data: { statuses } });
  switch (action.type) {
    case "order":
      return resultOf("order", await place(run, action));
    case "batchModify":
      return resultOf("order", await modify(run, action.modifies));
    case "modify": {
      const failure = (await modify(run, [action])).find(isError);
      if (failure !== undefined) throw new Refused(failure.error);
      return DONE;
    }
    case "cancel":
      return resultOf(
        "cancel",
        await cancel(
          run,
          action.cancels.map(({ a, o }) => ({ asset: a, oid: o })),
        ),
      );
    case "cancelByCloid":
      return resultOf(
        "cancel",
        await cancel(
          run,
          action.cancels.map(({ asset, cloid }) => ({ asset, oid: cloid })),
        ),
      );
    case "updateLeverage":
      return updateLeverage(run, action);
    case "scheduleCancel":
      return scheduleCancel(run, action.time ?? undefined);
    // HG3: nobody gets such a fee.
    case "approveBuilderFee":
    case "setReferrer":
      return DONE;
    default:
      return unreachable(action);
  }
}

/** Sets the leverage that limits the size of orders. Only cross margin is accepted (HG6). */
async function updateLeverage(
  { chain, listing, leverages }: Run,
  { asset, isCross, leverage }: ActionOf<"updateLeverage">,
): Promise<Result> {
  if (!isCross) throw new Refused(NO_ISOLATED_MARGIN);
  const { market, coin } = listing.tradedAs(asset);
  const contract = (await chain.contracts.within(AGES_MS.terms)).get(market);
  if (contract === undefined) throw new Refused(`${coin} is no open perpetual, and has no leverage.`);
  const most = leverageMaxOf(contract);
  if (leverage < 1 || leverage > most) throw new Refused(`Invalid leverage value: ${coin} allows 1 to ${most}.`);
  leverages.set({ market, leverage });
  return DONE;
}

/** HG15: sets the chain's timer of both subaccounts. */
async function scheduleCancel(run: Run, timeMs: number | undefined): Promise<Result> {
  const { venueOf, manager, store, subaccounts, sentMs } = run;
  if (timeMs !== undefined && timeMs < sentMs + SCHEDULE_AHEAD_MS_MIN)
    throw new Refused("Scheduled cancel time too early, must be at least 5 seconds from current time.");
  if (!(await venueOf(subaccounts.perp).rules()).timer)
    throw new Refused("The action scheduleCancel needs revision 1 of the chain's rules.");
  await store.committed();
  const refusals = await Promise.all(Object.values(subaccounts).map((subaccount) => inTime(run, manager.cancelAfter(subaccount, timeMs))));
  const refusal = refusals.find((each) => each !== undefined);
  if (refusal !== undefined) throw new Refused(`The timer may not be set. ${refusal.reason}: ${refusal.text}`);
  return DONE;
}
