/** Builds scenarios in code. Each call returns a new builder, so a common prefix can be shared. `build` applies the defaults and the
 *  schema of scenario files. */

import { assert } from "../../types/assert.ts";
import { type Direction, links } from "../faults/fields.ts";
import { FAULTS, type FaultName } from "../faults/index.ts";
import type {
  BuilderPlan,
  FaultAction,
  MarketPlan,
  MessageKind,
  MessageName,
  Phases,
  Protocol,
  SaveContent,
  Scenario,
  SealingPlan,
  StrategyName,
  Topology,
  Trigger,
  WorkloadKind,
} from "./manifest.ts";
import { mistakesText } from "./read.ts";
import { parseScenario } from "./schema.ts";

/** Give `validators`, a count of validators with weight 1, or `weights`. Everything else is as in a file. */
export interface ScenarioOptions {
  readonly seed?: number;
  readonly validators?: number;
  readonly weights?: readonly number[];
  readonly topology?: Topology;
  readonly protocol?: Partial<Protocol>;
  readonly application?: Scenario["application"];
  readonly finality?: "standard" | "fast";
  /** The revision at genesis. Left out: the latest. */
  readonly revision?: number;
  /** Left out: no sealed transactions. */
  readonly sealing?: Partial<Omit<SealingPlan, "mix">> & { readonly mix?: Readonly<Partial<SealingPlan["mix"]>> };
  /** Omit for a chain without builders. Omitted fields default as in a file. */
  readonly builders?: readonly Partial<BuilderPlan>[];
  /** Omit for a chain without markets. */
  readonly markets?: Partial<MarketPlan>;
  readonly workload?: {
    readonly clients?: number;
    readonly perSecond?: number;
    readonly mix?: Readonly<Partial<Record<WorkloadKind, number>>>;
  };
  readonly phases?: Partial<Phases>;
  readonly ties?: Scenario["ties"];
}

/** When a fault begins, and how long it lasts. */
export type Moment = ({ readonly atMs: number } | { readonly when: Trigger }) & { readonly forMs?: number };

export interface LinkTrouble {
  readonly kinds?: readonly MessageKind[];
  readonly loss?: number;
  readonly duplicate?: number;
  readonly reorder?: number;
  readonly reorderMs?: number;
  readonly extraDelayMs?: readonly [number, number];
}

/** The link faults that have no field besides their direction. */
type PlainLinkFault = {
  [Name in FaultName]: keyof FaultAction<Name> extends "type" | keyof Direction ? Name : never;
}[FaultName];

export interface ScenarioBuilder extends Record<PlainLinkFault, (direction: Direction, moment: Moment) => ScenarioBuilder> {
  partition(groups: readonly (readonly number[])[], moment: Moment): ScenarioBuilder;
  link(trouble: Direction & LinkTrouble, moment: Moment): ScenarioBuilder;
  bandwidth(limit: Direction & { readonly bytesPerSecond: number }, moment: Moment): ScenarioBuilder;
  message(fate: { readonly message: MessageName; readonly delaysMs: readonly number[] }, moment: Moment): ScenarioBuilder;
  crash(validator: number, moment: Moment & { readonly unsynced?: "kept" | "lost" | "torn" }): ScenarioBuilder;
  pause(validator: number, moment: Moment): ScenarioBuilder;
  upgrade(validator: number, moment: Moment): ScenarioBuilder;
  /** The validator starts only after `forMs`. */
  lateStart(validator: number, options: { readonly forMs: number }): ScenarioBuilder;
  wipe(validator: number, moment: Moment): ScenarioBuilder;
  diskFull(validator: number, moment: Moment): ScenarioBuilder;
  slowDisk(validator: number, moment: Moment & { readonly syncMs: readonly [number, number] }): ScenarioBuilder;
  bitFlip(validator: number, moment: Moment): ScenarioBuilder;
  truncate(validator: number, moment: Moment): ScenarioBuilder;
  rollback(validator: number, moment: Moment & { readonly saves: number; readonly hidesCounter?: boolean }): ScenarioBuilder;
  clockSkew(validator: number, moment: Moment & { readonly offsetMs: number }): ScenarioBuilder;
  clockDrift(validator: number, moment: Moment & { readonly partsPerMillion: number }): ScenarioBuilder;
  byzantineValidator(
    validator: number,
    strategy: StrategyName,
    options?: { readonly chance?: number; readonly views?: readonly number[] },
  ): ScenarioBuilder;
  expect(expected: Scenario["expect"]): ScenarioBuilder;
  build(): Scenario;
}

export function scenario(name: string, options: ScenarioOptions = {}): ScenarioBuilder {
  return builderOf({ version: 1, name, ...options, faults: [], byzantine: [] });
}

/** Triggers by what they wait for; `nth` counts from 1. */
export const on = {
  time: (atMs: number): Trigger => ({ on: "time", atMs }),
  height: (height: number): Trigger => ({ on: "height", height }),
  heightAt: (validator: number, { height }: { readonly height: number }): Trigger => ({ on: "height", height, validator }),
  view: (view: number): Trigger => ({ on: "view", view }),
  viewAt: (validator: number, { view }: { readonly view: number }): Trigger => ({ on: "view", view, validator }),
  leader: (validator: number, { nth = 1 }: { readonly nth?: number } = {}): Trigger => ({ on: "leader", validator, nth }),
  beforeSave: (validator: number, content: SaveContent, { nth = 1 }: { readonly nth?: number } = {}): Trigger => ({
    on: "save",
    validator,
    content,
    edge: "before",
    nth,
  }),
  afterSave: (validator: number, content: SaveContent, { nth = 1 }: { readonly nth?: number } = {}): Trigger => ({
    on: "save",
    validator,
    content,
    edge: "after",
    nth,
  }),
} as const;

interface Draft {
  readonly name: string;
  readonly faults: readonly unknown[];
  readonly byzantine: readonly unknown[];
  readonly [key: string]: unknown;
}

/** An action whose fields with a default may be missing. */
type DraftAction = { readonly type: FaultAction["type"] } & Readonly<Record<string, unknown>>;

function builderOf(draft: Draft): ScenarioBuilder {
  const add = (action: DraftAction, moment: Moment): ScenarioBuilder => {
    const when = "when" in moment ? moment.when : on.time(moment.atMs);
    const length = moment.forMs === undefined ? {} : { forMs: moment.forMs };
    return builderOf({ ...draft, faults: [...draft.faults, { when, action, ...length }] });
  };
  const plainLinkFaults = FAULTS.filter(({ fields }) => fields === links).map(({ name }) => [
    name,
    (direction: Direction, moment: Moment) => add({ type: name as PlainLinkFault, ...direction }, moment),
  ]);
  return {
    ...(Object.fromEntries(plainLinkFaults) as Pick<ScenarioBuilder, PlainLinkFault>),
    partition: (groups, moment) => add({ type: "partition", groups }, moment),
    link: (trouble, moment) => add({ type: "link", ...trouble }, moment),
    bandwidth: (limit, moment) => add({ type: "bandwidth", ...limit }, moment),
    message: (fate, moment) => add({ type: "message", ...fate }, moment),
    crash: (validator, { unsynced, ...moment }) =>
      add({ type: "crash", validator, ...(unsynced === undefined ? {} : { unsynced }) }, moment),
    pause: (validator, moment) => add({ type: "pause", validator }, moment),
    upgrade: (validator, moment) => add({ type: "upgrade", validator }, moment),
    lateStart: (validator, { forMs }) => add({ type: "lateStart", validator }, { atMs: 0, forMs }),
    wipe: (validator, moment) => add({ type: "wipe", validator }, moment),
    diskFull: (validator, moment) => add({ type: "diskFull", validator }, moment),
    slowDisk: (validator, { syncMs, ...moment }) => add({ type: "slowDisk", validator, syncMs }, moment),
    bitFlip: (validator, moment) => add({ type: "bitFlip", validator }, moment),
    truncate: (validator, moment) => add({ type: "truncate", validator }, moment),
    rollback: (validator, { saves, hidesCounter, ...moment }) =>
      add({ type: "rollback", validator, saves, ...(hidesCounter === undefined ? {} : { hidesCounter }) }, moment),
    clockSkew: (validator, { offsetMs, ...moment }) => add({ type: "clockSkew", validator, offsetMs }, moment),
    clockDrift: (validator, { partsPerMillion, ...moment }) => add({ type: "clockDrift", validator, partsPerMillion }, moment),
    byzantineValidator: (validator, strategy, options = {}) =>
      builderOf({ ...draft, byzantine: [...draft.byzantine, { validator, strategy, ...options }] }),
    expect: (expected) => builderOf({ ...draft, expect: expected }),
    build: () => {
      const parsed = parseScenario(draft);
      assert(parsed.ok, `scenario ${JSON.stringify(draft.name)}: ${parsed.ok ? "" : mistakesText(parsed.mistakes)}`);
      return parsed.scenario;
    },
  };
}
