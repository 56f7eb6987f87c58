/** Margin's fixture with the guards. */

import type { ModuleState, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import {
  activeOf,
  COIN,
  DOLLAR,
  type FixtureOptions,
  idOf,
  MarginFixture,
  type Outcome,
  slotsOf,
  USD,
} from "../../margin/test/margin_fixture.ts";
import { guards } from "../api.ts";
import { guardEventsOf } from "../sim/events.ts";
import { state } from "../state/index.ts";
import { DEFAULT_GUARD_PARAMETERS, encodeDailyLimits } from "../wire/limits.ts";

type Operations = typeof guards.operations;
type Queries = typeof guards.queries;

export interface GuardsOptions extends FixtureOptions {
  readonly parameters?: Partial<typeof DEFAULT_GUARD_PARAMETERS>;
  /** In place of the module's own handlers. */
  readonly guards?: ModuleState;
}

/** An operation of the guards about subaccount 0 of the owner with this name. */
export const about = <K extends keyof Operations>(name: K, owner: string, input: Partial<ValuesOf<Operations[K]>> = {}) =>
  slotsOf(guards, name, { owner: idOf(owner), subaccount: 0, reason: "", lossUnits: 0, monitor: "0".repeat(64), ...input });

/** Terms with the second key of dave and the safe account of erin. */
export const protecting = (dollars: number, changes: Values = {}) =>
  slotsOf(guards, "protect", {
    secondKey: idOf("dave"),
    safeAccount: idOf("erin"),
    daily: encodeDailyLimits([{ asset: USD, grains: dollars * DOLLAR }]),
    ...changes,
  });

export const eventsOf = ({ result }: Outcome) => guardEventsOf(result);

export class GuardsFixture extends MarginFixture {
  constructor({ parameters, guards: own = state, later = [], ...options }: GuardsOptions = {}) {
    super({ ...options, later: [...later, { state: own, parameters: { ...DEFAULT_GUARD_PARAMETERS, ...parameters } }] });
  }

  /** Opens a spot subaccount with so many dollars, and coins that are worth as much at the first price. */
  openSpot(name: string, dollars: number, subaccount = 0): this {
    const grains = dollars * DOLLAR;
    const deposits = [USD, COIN].map(
      (asset) => ({ type: "deposit", subaccount, asset, grains: asset === USD ? grains : grains / 100 }) as const,
    );
    this.must([name, { type: "subaccountOpen", subaccount }, ...deposits]);
    return this;
  }

  ask<K extends keyof Queries>(name: K, input: Values<Queries[K]["input"]>): InferShape<Queries[K]["output"]> {
    const result = activeOf(this.ledger, guards).query(name, input);
    if (!result.ok) throw new Error(`${name} failed: ${result.message}`);
    return result.output as InferShape<Queries[K]["output"]>;
  }

  status(name: string, subaccount = 0) {
    return this.ask("status", { owner: idOf(name), subaccount });
  }

  isPaused(name: string): boolean {
    return this.status(name).pause.length > 0;
  }
}
