/** Owners of hidden accounts on a simulated chain, with tokens, and on real processes, with real proofs. The spot market is lending's, and
 *  a maker keeps a bid and an ask in it. The perpetuals are those of margin's workload. */

import { actorsFrom, type Clients, clientsOf, newestLedgerOf } from "../../../../chaos/modules/clients.ts";
import { isCombined, type WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import { type Actor, FEE_ASSET, type ModuleGenesis, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { queryRouteOf } from "../../../../types/rpc/module_routes.ts";
import { urlOf } from "../../../../types/rpc/route.ts";
import { t } from "../../../../types/schema/index.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { FIRST_MARK, UNIT } from "../../margin/sim/workload.ts";
import { isScripted } from "../../venue/sim/scripted_run.ts";
import { hidden } from "../api.ts";
import { formatPoolList, type ListedPool } from "../wire/pool_list.ts";
import { Crowd, OWNERS, slotsOfAction } from "./actions.ts";
import { startEndings } from "./ending_script.ts";
import { ShareCheck } from "./share_check.ts";
import { proveToken } from "./tokens.ts";
import { type Output, query } from "./views.ts";

const [SPOT, PERPETUAL] = [1, 2];
/** A real proof takes up to half a second of the one process that runs all clients. */
const PAUSE_US = { simulated: 250_000, real: 1_200_000, maker: 1_000_000 };

/** At the first feed's index, a lot is worth 20,000 scaled base units. */
export const MIDPOINT = { market: SPOT, lots: 200, feePpm: 333, collectMs: 2_000, feed: 1 } as const;

/** Short enough for auctions to end and pools to wind up within a run. */
const parametersWith = (perpetual: number, later: readonly ListedPool[] = [MIDPOINT]) => ({
  accountFee: 3n,
  patienceMs: 5_000,
  pools: formatPoolList([
    { market: SPOT, lots: 100, feePpm: 333, collectMs: 2_000 },
    { market: perpetual, lots: 10, feePpm: 0, collectMs: 0 },
    ...later,
  ]),
});

export const PARAMETERS = parametersWith(PERPETUAL);
export const FIRST_VERSION_PARAMETERS = parametersWith(PERPETUAL, []);

/** CM1: a second spot market comes before the perpetuals. The venue's script opens the midpoint pool. */
export const combinedParametersOf = ({ scenario }: WorkloadKeys) => (isCombined(scenario) ? parametersWith(PERPETUAL + 1, []) : undefined);

export function hiddenGenesis(keys: WorkloadKeys): ModuleGenesis | undefined {
  if (!namesModule(keys.scenario, hidden.name)) return undefined;
  const assets = [FEE_ASSET, SECOND_ASSET].map((asset) => ({ asset, grainDigits: 0, unit: UNIT }));
  const markets = [{ base: FEE_ASSET, quote: SECOND_ASSET, lot: 100, tickValue: 1 }];
  return { spenders: actorsOf(keys), sections: { listings: { assets, markets } } };
}

export function startHiddenWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  if (!namesModule(context.scenario, hidden.name)) return undefined;
  return isScripted(context) ? startEndings(context, actorsOf(context)) : new HiddenWorkload(context);
}

/** The owners, and then the maker. */
const actorsOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "hidden keys", OWNERS + 1);

export class HiddenWorkload implements ModuleWorkload {
  readonly #context: WorkloadContext;
  readonly #clients: Clients;
  readonly #actors: readonly Actor[];
  readonly #crowd: Crowd;
  readonly #shares: ShareCheck | undefined;
  /** By owner and pool: an operation is under way. */
  readonly #busy = new Set<string>();
  #nowUs = 0;

  constructor(context: WorkloadContext) {
    const { scenario, workload, nodes } = context;
    this.#context = context;
    this.#actors = actorsOf(context);
    this.#clients = clientsOf(context, hidden, {
      actors: this.#actors,
      congestionFactor: 10_000,
      firstClient: 23_000,
      streamName: "hidden workload",
    });
    const { stream } = this.#clients;
    const tools = { chainId: workload.chainId, random: (length: number) => stream.bytes(length), rangeProver: nodes && proveToken };
    this.#crowd = new Crowd(tools, stream, this.#clients.changeKeys(this.#actors));
    this.#shares = nodes && new ShareCheck(scenario, nodes);
    for (let index = 0; index < OWNERS; index++)
      this.#repeat(nodes === undefined ? PAUSE_US.real : PAUSE_US.simulated, () => this.#act(index));
    this.#repeat(PAUSE_US.maker, () => this.#quote());
    this.#context.workload.simulatedClient.later(1, () => this.#quote());
  }

  observe(event: TraceEvent): void {
    this.#nowUs = Math.max(this.#nowUs, event.atUs);
    this.#shares?.observe(event);
  }

  outstanding(): readonly string[] {
    const ledger = newestLedgerOf(this.#context);
    const waiting = (ledger && query(ledger, "status", {})?.waiting) ?? 0;
    const violation = this.#shares?.violation;
    return [
      ...(waiting === 0 ? [] : [`opening of ${waiting} hidden requests`]),
      ...(violation === undefined ? [] : [`check of shares (${violation})`]),
    ];
  }

  #repeat(meanUs: number, act: () => void): void {
    this.#clients.after(this.#nowUs, 2 * meanUs, (atUs) => {
      this.#nowUs = Math.max(this.#nowUs, atUs);
      this.#repeat(meanUs, act);
      act();
    });
  }

  #act(index: number): void {
    this.#read("poolsFrom", { from: 1 }, ({ pools }) => {
      for (const { pool, isLive, accounts } of pools) {
        const name = `${index} ${pool}`;
        if (this.#busy.has(name) || (!isLive && accounts === 0)) continue;
        this.#read("poolOf", { pool }, (view) => {
          const action = this.#busy.has(name) ? undefined : this.#crowd.actionOf(index, view);
          if (action !== undefined) this.#send(index, slotsOfAction(action), name);
        });
      }
    });
  }

  /** Until its first operations have run, the others fail. */
  #quote(): void {
    const mid = FIRST_MARK + this.#clients.stream.between(-20, 20);
    const sides = { bid: mid - 50, bidSize: 10, ask: mid + 50, askSize: 10 };
    const operations = [
      encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
      ...[FEE_ASSET, SECOND_ASSET].map((asset) => encodeMarketOperation({ type: "deposit", subaccount: 0, asset, grains: 2_000 * UNIT })),
      encodeMarketOperation({ type: "quote", subaccount: 0, market: SPOT, layer: 0, ...sides, tillMs: 0, number: 0 }),
    ];
    if (!this.#busy.has("maker")) this.#send(OWNERS, operations, "maker");
  }

  #send(index: number, slots: readonly Operation[], name: string): void {
    if (this.#nowUs >= this.#context.endsAtUs()) return;
    this.#busy.add(name);
    this.#clients.send(this.#actors[index] as Actor, slots, this.#nowUs, () => this.#busy.delete(name));
  }

  /** Does not call `use` while the module is not active. */
  #read<Name extends "poolsFrom" | "poolOf">(name: Name, input: Values<Record<never, never>>, use: (output: Output<Name>) => void): void {
    const { askValidator, workload } = this.#context;
    const useIfAny = (output: unknown): void => (output === undefined ? undefined : use(output as Output<Name>));
    if (askValidator === undefined) {
      const ledger = newestLedgerOf(this.#context);
      return useIfAny(ledger && query(ledger, name, input));
    }
    const declared = hidden.queries[name];
    const path = urlOf(queryRouteOf(hidden, declared), input as never);
    const response = t.object({ output: t.object(declared.output) });
    void askValidator(workload.simulatedClient.pickValidator(this.#nowUs), path).then((json) => useIfAny(response.read(json)?.output));
  }
}
