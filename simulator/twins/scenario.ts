/** A Twins scenario as data: which validators have a second copy, and each round's leader and network partition. Instance i below
 *  `validators` is validator i, and instance `validators + k` is the second copy of `twins[k]`. With a boundary, one more instance
 *  follows: the newcomer, validator number `validators`. Each schema error names its path and what is allowed there; nothing is guessed
 *  or filled in. */

import { LATEST_REVISION } from "../../types/revisions.ts";

export interface TwinsRound {
  /** The validator that leads the view of this round's number (from 1). When it is twinned, both copies lead. */
  readonly leader: number;
  /** The network partition. Each instance is in exactly one group. */
  readonly groups: readonly (readonly number[])[];
  /** The partition for commit votes, timeouts, keeps and their certificates; by default `groups`, which always applies to proposals, votes, QCs,
   *  requests and responses. */
  readonly commitGroups?: readonly (readonly number[])[];
  /** These instances receive no votes and no QCs, but their own are delivered, so that one view can have both a QC and a TC. */
  readonly deaf?: readonly number[];
}

/** How the rounds of a scenario are played. */
export interface TwinsMode {
  /** Fast finality is on from genesis, and blocks have a transaction (FF1). If omitted, it is off. */
  readonly finality?: "fast";
  /** RV1: the chain's revision. If omitted, it is the latest. */
  readonly revision?: number;
  /** The twins stay cut off when the network heals, so the honest validators must recover without their vote payloads. */
  readonly silent?: true;
  /** SL3: blocks have a transaction, and their shares leave before their commit votes are checked (SP14). */
  readonly sealed?: true;
}

export interface TwinsScenario extends TwinsMode {
  readonly type: "twins";
  readonly validators: number;
  /** Validators that run twice. */
  readonly twins: readonly number[];
  /** The epoch ends with a block that names height `boundary` − 1 or later as executed (E4). In the next epoch a newcomer replaces the
   *  last validator, and leads the rounds that name it. If omitted, there is one epoch. */
  readonly boundary?: number;
  readonly rounds: readonly TwinsRound[];
}

/** The participants of a scenario. */
export type TwinsCast = Pick<TwinsScenario, "validators" | "twins" | "boundary">;

export const instanceCountOf = ({ validators, twins, boundary }: TwinsCast): number =>
  validators + twins.length + (boundary === undefined ? 0 : 1);

/** The validator for each index of an epoch's set. The newcomer gets index 0, so that every index changes. */
export function activeValidatorsOf(validators: number, epoch: number): readonly number[] {
  const first = Array.from({ length: validators }, (_, validator) => validator);
  return epoch === 0 ? first : [validators, ...first.slice(0, -1)];
}

export const VALIDATORS_MAX = 32;
export const ROUNDS_MAX = 64;
/** The newcomer needs a bit of its own in the signer mask of signatures.ts. */
const BOUNDARY_VALIDATORS_MAX = VALIDATORS_MAX - 1;

export type ParsedScenario =
  { readonly ok: true; readonly scenario: TwinsScenario } | { readonly ok: false; readonly mistakes: readonly string[] };

/** Reads decoded JSON or YAML. */
export function parseTwinsScenario(value: unknown): ParsedScenario {
  const mistakes: string[] = [];
  const document = objectAt(
    value,
    { path: "(file)", allowed: ["type", "validators", "twins", "rounds", "boundary", "finality", "revision", "silent", "sealed"] },
    mistakes,
  );
  if (document === undefined) return { ok: false, mistakes };
  if (document.type !== "twins") mistakes.push(`type: must be "twins", not ${shown(document.type)}`);
  const validators = integerAt(document.validators, { path: "validators", min: 1, max: VALIDATORS_MAX }, mistakes);
  if (validators === undefined) return { ok: false, mistakes };
  const twins = twinsAt(document.twins, validators, mistakes);
  const height =
    document.boundary === undefined ? undefined : integerAt(document.boundary, { path: "boundary", min: 1, max: ROUNDS_MAX }, mistakes);
  if (height !== undefined && validators > BOUNDARY_VALIDATORS_MAX)
    mistakes.push(`validators: must be at most ${BOUNDARY_VALIDATORS_MAX} with a boundary, not ${validators}`);
  const cast = { validators, twins, ...(height === undefined ? {} : { boundary: height }) };
  const instances = instanceCountOf(cast);
  const rounds = arrayAt(document.rounds, { path: "rounds", max: ROUNDS_MAX }, mistakes).map((round, index) =>
    roundAt(round, { path: `rounds[${index}]`, validators, instances }, mistakes),
  );
  const mode = modeAt(document, mistakes);
  if (mistakes.length > 0) return { ok: false, mistakes };
  return { ok: true, scenario: { type: "twins", ...cast, ...mode, rounds } };
}

/** JSON with one round a line, as scenario files are kept. */
export function formatScenario(scenario: TwinsScenario): string {
  const { type, validators, twins, boundary, finality, revision, silent, sealed, rounds } = scenario;
  const end = Object.entries({ boundary, finality, revision, silent, sealed })
    .map(([key, value]) => (value === undefined ? "" : `, "${key}": ${JSON.stringify(value)}`))
    .join("");
  const head = `"type": ${JSON.stringify(type)}, "validators": ${validators}, "twins": ${JSON.stringify(twins)}${end}`;
  const lines = rounds.map((round) => `    ${JSON.stringify(round)}`);
  return lines.length === 0 ? `{ ${head}, "rounds": [] }\n` : `{ ${head},\n  "rounds": [\n${lines.join(",\n")}\n  ] }\n`;
}

/** The validator whose key an instance holds. */
export function validatorOf(scenario: Pick<TwinsScenario, "validators" | "twins">, instance: number): number {
  return instance < scenario.validators ? instance : (scenario.twins[instance - scenario.validators] ?? scenario.validators);
}

/** "2", "4 (second copy of 0)", or "5 (the newcomer)". */
export function instanceName(scenario: Pick<TwinsScenario, "validators" | "twins">, instance: number): string {
  if (instance === scenario.validators + scenario.twins.length) return `${instance} (the newcomer)`;
  return instance < scenario.validators ? String(instance) : `${instance} (second copy of ${validatorOf(scenario, instance)})`;
}

interface Bounds {
  readonly path: string;
  readonly min: number;
  readonly max: number;
}

function modeAt(document: Readonly<Record<string, unknown>>, mistakes: string[]): TwinsMode {
  const { finality = "standard", revision, silent = false, sealed = false } = document;
  if (finality !== "standard" && finality !== "fast") mistakes.push(`finality: must be "standard" or "fast", not ${shown(finality)}`);
  if (typeof silent !== "boolean") mistakes.push(`silent: must be true or false, not ${shown(silent)}`);
  if (typeof sealed !== "boolean") mistakes.push(`sealed: must be true or false, not ${shown(sealed)}`);
  const chosen = revision === undefined ? undefined : integerAt(revision, { path: "revision", min: 0, max: LATEST_REVISION }, mistakes);
  return {
    ...(finality === "fast" && { finality }),
    ...(chosen !== undefined && { revision: chosen }),
    ...(silent === true && { silent }),
    ...(sealed === true && { sealed }),
  };
}

function twinsAt(value: unknown, validators: number, mistakes: string[]): readonly number[] {
  const twins: number[] = [];
  for (const [index, entry] of arrayAt(value, { path: "twins", max: validators }, mistakes).entries()) {
    const path = `twins[${index}]`;
    const twin = integerAt(entry, { path, min: 0, max: validators - 1 }, mistakes);
    if (twin === undefined) continue;
    if (twins.includes(twin)) mistakes.push(`${path}: validator ${twin} is named twice; each has at most one second copy`);
    twins.push(twin);
  }
  return twins;
}

function roundAt(
  value: unknown,
  at: { readonly path: string; readonly validators: number; readonly instances: number },
  mistakes: string[],
): TwinsRound {
  const { path, validators, instances } = at;
  const round = objectAt(value, { path, allowed: ["leader", "groups", "commitGroups", "deaf"] }, mistakes) ?? {};
  const leader = integerAt(round.leader, { path: `${path}.leader`, min: 0, max: validators - 1 }, mistakes) ?? 0;
  const groups = groupsAt(round.groups, { path: `${path}.groups`, instances }, mistakes);
  const commitGroups =
    round.commitGroups === undefined ? undefined : groupsAt(round.commitGroups, { path: `${path}.commitGroups`, instances }, mistakes);
  const deaf = arrayAt(round.deaf ?? [], { path: `${path}.deaf`, max: instances }, mistakes).flatMap(
    (entry, index) => integerAt(entry, { path: `${path}.deaf[${index}]`, min: 0, max: instances - 1 }, mistakes) ?? [],
  );
  return { leader, groups, ...(commitGroups === undefined ? {} : { commitGroups }), ...(deaf.length === 0 ? {} : { deaf }) };
}

function groupsAt(
  value: unknown,
  at: { readonly path: string; readonly instances: number },
  mistakes: string[],
): readonly (readonly number[])[] {
  const { path, instances } = at;
  const placed = new Map<number, string>();
  const countBefore = mistakes.length;
  const groups = arrayAt(value, { path, max: instances }, mistakes).map((group, row) =>
    arrayAt(group, { path: `${path}[${row}]`, max: instances }, mistakes).flatMap((entry, column) => {
      const own = `${path}[${row}][${column}]`;
      const instance = integerAt(entry, { path: own, min: 0, max: instances - 1 }, mistakes);
      if (instance === undefined) return [];
      const other = placed.get(instance);
      if (other !== undefined) mistakes.push(`${own}: instance ${instance} is in ${other} already; each is in exactly one group`);
      placed.set(instance, `${path}[${row}]`);
      return [instance];
    }),
  );
  if (mistakes.length > countBefore) return groups;
  const missing = Array.from({ length: instances }, (_, instance) => instance).filter((instance) => !placed.has(instance));
  if (missing.length > 0)
    mistakes.push(`${path}: instances ${missing.join(", ")} are in no group; one that is alone is a group of its own`);
  return groups;
}

function objectAt(
  value: unknown,
  at: { readonly path: string; readonly allowed: readonly string[] },
  mistakes: string[],
): Readonly<Record<string, unknown>> | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    mistakes.push(`${at.path}: must be an object with ${at.allowed.join(", ")}, not ${shown(value)}`);
    return undefined;
  }
  const unknown = Object.keys(value).filter((key) => !at.allowed.includes(key));
  for (const key of unknown) mistakes.push(`${at.path}: has no field ${JSON.stringify(key)}; allowed are ${at.allowed.join(", ")}`);
  return value as Readonly<Record<string, unknown>>;
}

function arrayAt(value: unknown, at: { readonly path: string; readonly max: number }, mistakes: string[]): readonly unknown[] {
  if (Array.isArray(value) && value.length <= at.max) return value;
  const found = Array.isArray(value) ? `${value.length} entries` : shown(value);
  mistakes.push(`${at.path}: must be a list of at most ${at.max} entries, not ${found}`);
  return [];
}

function integerAt(value: unknown, at: Bounds, mistakes: string[]): number | undefined {
  if (typeof value === "number" && Number.isInteger(value) && value >= at.min && value <= at.max) return value;
  mistakes.push(`${at.path}: must be a whole number from ${at.min} to ${at.max}, not ${shown(value)}`);
  return undefined;
}

const SHOWN_CHARACTERS_MAX = 40;

function shown(value: unknown): string {
  if (value === undefined) return "nothing";
  return (JSON.stringify(value) ?? typeof value).slice(0, SHOWN_CHARACTERS_MAX);
}
