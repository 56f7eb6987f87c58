/** The guards' clients on a simulated chain, also on real processes. Bots with low limits trade across the spread of margin's makers, are
 *  paused and resume. Each is the second key and the monitor of another. All wait until the module is active, and predict no result. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { type Actor, type ModuleGenesis, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { margin } from "../../margin/api.ts";
import { guards } from "../api.ts";
import { encodeDailyLimits } from "../wire/limits.ts";

/** As in margin's workload, whose lots are worth about 100 units. */
const UNIT = 100;
const asset = SECOND_ASSET;
const MARKET_NUMBERS = Array.from({ length: 16 }, (_, index) => index + 1);
const BOTS = 3;
const PAUSE_US = 300_000;
const OPEN_MAX = 128;

/** So short that pauses end, and changes take effect, within a run. */
export const PARAMETERS = { pauseSeconds: 3, lossUnitsMin: 1_000, changeSeconds: 2, washUnits: 2_000, sealedSeconds: 2 };

export const guardsGenesis = (keys: WorkloadKeys): ModuleGenesis | undefined =>
  namesModule(keys.scenario, guards.name) ? { spenders: botsOf(keys) } : undefined;

const botsOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "guards keys", BOTS);

/** A bot, its second key, and the bot whose second key it is. */
interface Roles {
  readonly own: AccountId;
  readonly keeper: AccountId;
  readonly kept: AccountId;
}

export function startGuardsWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  if (!namesModule(context.scenario, guards.name)) return undefined;
  const bots = botsOf(context);
  const options = { actors: bots, openMax: OPEN_MAX, firstClient: 11_000, streamName: "guards workload" };
  const clients = clientsOf(context, guards, options);
  const openers = clientsOf(context, guards, { ...options, neverExpires: true });
  for (const [index, bot] of bots.entries()) {
    const accountAt = (step: number): AccountId => (bots[(index + step) % BOTS] as Actor).account;
    const roles = { own: bot.account, keeper: accountAt(1), kept: accountAt(BOTS - 1) };
    const act = (market: number, atUs: number): void => {
      clients.after(atUs, 2 * PAUSE_US, (nextUs) => act(market, nextUs));
      if (clients.hasRoom) clients.send(bot, operationsOf(clients.stream, market, roles), atUs);
    };
    const begin = (atUs: number): void => {
      openers.send(bot, openingOf(roles), atUs, ({ codes, atUs: doneUs }) => {
        const market = MARKET_NUMBERS.find((_, at) => codes[at] === 0);
        clients.at(doneUs + PAUSE_US, (nowUs) => (market === undefined || codes.at(-1) !== 0 ? begin(nowUs) : act(market, nowUs)));
      });
    };
    clients.at(PAUSE_US, begin);
  }
  return {};
}

/** A gift to a fund finds a contract's number, and the last operation shows that the guards are active. */
const openingOf = ({ own, keeper }: Roles): readonly Operation[] => [
  ...MARKET_NUMBERS.flatMap((market) => slotsOf(margin, "giveToFund", { market, grains: 1 })),
  encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
  ...slotsOf(margin, "deposit", { subaccount: 0, asset, grains: 50_000 * UNIT }),
  ...slotsOf(guards, "setLimits", { owner: own, subaccount: 0, lossUnits: 60, monitor: keeper }),
];

function operationsOf(stream: Stream, market: number, { own, keeper, kept }: Roles): readonly Operation[] {
  const order = { type: "place", subaccount: 0, market, mode: "immediateOrCancel", size: 30, tillMs: 0 } as const;
  // The band cuts both limits.
  const churn = [{ side: "buy", price: 2 ** 20, id: 0 } as const, { side: "sell", price: 1, id: 1 } as const];
  const orders = churn.map((each) => encodeMarketOperation({ ...order, ...each }));
  const id = { owner: stream.pick([own, kept, kept]), subaccount: 0 };
  const grains = stream.between(1, 80) * UNIT;
  const daily = encodeDailyLimits([{ asset, grains: 100 * UNIT }]);
  const withdrawal = slotsOf(margin, "withdraw", { subaccount: 0, grains });
  const other = stream.pick([
    ...Array.from({ length: 3 }, () => slotsOf(guards, "resume", id)),
    withdrawal,
    withdrawal,
    slotsOf(guards, "protect", { secondKey: keeper, safeAccount: kept, daily }),
    slotsOf(guards, "rescue", { ...id, asset, grains }),
    stream.pick([
      slotsOf(guards, "pause", { ...id, reason: "odd" }),
      slotsOf(guards, "strikeChange", id),
      slotsOf(guards, "lift", { ...id, asset, grains }),
    ]),
  ]);
  return [...other, ...orders];
}
