/** The venue's kind of margin (X420), and the switch to segregated margin (X425). */

import { checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../../client/modules/interface.ts";
import { modulesRoute } from "../../../../types/rpc/module_routes.ts";
import { SEND_KEYS } from "../../../client/markets/context.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { readState } from "../../venue/client/views.ts";
import { SEGREGATION_VERSION } from "../versions.ts";
import type { MarginKind } from "../wire/query_outputs.ts";
import type { MarginContext } from "./context.ts";
import { READ } from "./reads.ts";
import { findLastDayError, findMissingUpgrade, optionsVersionIn } from "./switch_terms.ts";

export interface SegregationView {
  /** segregated: an account holds perpetuals, or futures and options, or collateral. portfolio: it may hold all of them. */
  readonly margin: MarginKind;
  /** Undefined unless the venue has switched. From then on, old series are settled and debtors' positions closed. */
  readonly lastDayMs: number | undefined;
  /** What a switch has yet to end: accounts with collateral beside positions, and series from before it. */
  readonly mixedAccounts: number;
  readonly portfolioSeries: number;
}

export interface SegregationClient {
  segregation(): Promise<SegregationView>;
  /** For the venue: switches to segregated margin for good, or moves the last day of that switch. It is announced like a listing. */
  segregate(change: { readonly lastDayMs: number } & OperationOptions): Promise<Governed>;
}

const PORTFOLIO: SegregationView = { margin: "portfolio", lastDayMs: undefined, mixedAccounts: 0, portfolioSeries: 0 };

export function segregationClientOf(context: MarginContext): SegregationClient {
  return {
    async segregation() {
      const stored = (await context.segregation()) && orThrow(await context.module.segregation({}), READ).value;
      return stored === undefined ? PORTFOLIO : { ...stored, lastDayMs: stored.lastDayMs || undefined };
    },
    async segregate(request) {
      checkKeys(request, ["lastDayMs", ...SEND_KEYS], 'segregate({ lastDayMs: Date.parse("2027-06-30") })');
      const { lastDayMs, ...how } = request;
      if (!Number.isSafeInteger(lastDayMs)) throw inputError(`\`lastDayMs\` must be a time in ms since 1970, not ${show(lastDayMs)}.`);
      await requireUpgrades(context, "Segregated margin", optionsVersionIn(await context.client.read((_, call) => call(modulesRoute, {}))));
      const [present, { timeMs, delayMs }] = await Promise.all([context.segregation(), readState(context.client)]);
      if (present !== undefined && present.lastDayMs <= timeMs)
        throw inputError("The venue has segregated margin, and no last day lies ahead.");
      const error = findLastDayError(lastDayMs, timeMs + delayMs);
      if (error !== undefined) throw inputError(`The last day ${error}.`);
      return govern(context.client, context.module.operations.segregateMargin({ lastDayMs }), how);
    },
  };
}

/** An announcement waits for days, so it must not fail only then. Throws ClientError "badInput". */
export async function requireUpgrades(context: MarginContext, what: string, optionsVersion = 0): Promise<void> {
  const [{ revision = 0 }, marginVersion] = await Promise.all([
    context.client.read((rpc) => rpc.status()),
    context.version({ sufficient: SEGREGATION_VERSION }),
  ]);
  const missing = findMissingUpgrade({ revision, marginVersion, optionsVersion });
  if (missing !== undefined) throw inputError(`${what} needs ${missing}. See \`sealstone upgrade plan --latest\`.`);
}
