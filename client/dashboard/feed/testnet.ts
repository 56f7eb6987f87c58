/** The client of the testnet's control API: status and commands. Commands are those of `npm run testnet -- …`. */

import { t } from "../../../types/schema/index.ts";
import { integerOf, listOf, objectOf, textOf } from "../../json.ts";
import { ask, numberOf } from "../ask.ts";

export interface TestnetStatus {
  readonly name: string;
  readonly isFinal: boolean;
  /** The highest that the testnet has seen, even if those validators are down now. */
  readonly finalHeight: number;
  readonly why: string | undefined;
  readonly faults: readonly { readonly fault: string; readonly forMs: number }[];
  readonly loadPerSecond: number;
  readonly transactionsFinal: number;
  /** up, byzantine, paused, killed and so on, by validator. */
  readonly states: readonly string[];
  /** The validators that run and sign nothing. */
  readonly notSigning: readonly number[];
  /** TN60: the validators that reach each other. Only the testnet decides which group has a quorum. */
  readonly groups: readonly { readonly validators: readonly number[]; readonly hasQuorum: boolean }[];
  /** TN16: the validators that clients should use. */
  readonly healthy: readonly number[];
  /** The full nodes and twins that were added. */
  readonly guests: readonly { readonly guest: string; readonly state: string; readonly finalHeight: number | null }[];
  /** The other node of each validator that has two, such as "standby b" or "node a killed". */
  readonly standbys?: Readonly<Record<number, string>>;
}

export interface CommandResult {
  readonly isDone: boolean;
  readonly text: string;
}

export interface TestnetControl {
  tell(command: string): Promise<CommandResult>;
}

const VALIDATORS_MAX = 1_024;
const FAULTS_MAX = 4_096;
/** Allows for a validator's restart, which may take a minute. */
const DEADLINE_MS = 80_000;

const indices = t.list(t.u32, VALIDATORS_MAX);
const groups = t.list(t.object({ validators: indices, hasQuorum: t.bool }), VALIDATORS_MAX);
const guests = t.list(t.object({ guest: t.string, state: t.string, finalHeight: t.nullable(t.u64) }), VALIDATORS_MAX);

/** Needs no token. Undefined if the testnet does not respond. */
export const askTestnetStatus = async (): Promise<TestnetStatus | undefined> => testnetStatusOf(await ask("control"));

/** `renew` fetches the status. A command ends only after that, so that the page shows its effect by then. */
export function createControl(token: string, renew: () => Promise<void>): TestnetControl {
  async function send(command: string): Promise<unknown> {
    const response = await fetch("control", {
      method: "POST",
      headers: { "content-type": "application/json", authorization: `Bearer ${token}` },
      body: JSON.stringify({ command }),
      signal: AbortSignal.timeout(DEADLINE_MS),
    });
    return response.json();
  }

  return {
    async tell(command) {
      try {
        const json = objectOf(await send(command));
        await renew();
        // The text of `status` and `help` has no small bound.
        if (typeof json?.done === "string") return { isDone: true, text: json.done };
        return { isDone: false, text: textOf(objectOf(json?.error)?.message) ?? "the testnet does not respond" };
      } catch {
        return { isDone: false, text: "the testnet does not respond: it may have ended" };
      }
    },
  };
}

export function testnetStatusOf(value: unknown): TestnetStatus | undefined {
  const json = objectOf(value);
  const name = textOf(json?.name);
  const states = listOf(json?.validators, (item) => textOf(objectOf(item)?.state), VALIDATORS_MAX);
  if (json === undefined || name === undefined || states === undefined) return undefined;
  const faultOf = (item: unknown) => {
    const [fault, forMs] = [textOf(objectOf(item)?.fault), numberOf(objectOf(item)?.forMs)];
    return fault === undefined || forMs === undefined ? undefined : { fault, forMs };
  };
  return {
    name,
    states,
    notSigning: (json.validators as unknown[]).flatMap((row, validator) => (objectOf(row)?.isSigning === false ? validator : [])),
    groups: groups.read(json.groups) ?? [],
    healthy: indices.read(json.healthy) ?? [],
    guests: guests.read(json.guests) ?? [],
    isFinal: json.isFinal === true,
    finalHeight: numberOf(json.finalHeight) ?? 0,
    why: textOf(json.why),
    ...(json.signers !== undefined && { standbys: Object.fromEntries(listOf(json.signers, standbyOf, VALIDATORS_MAX) ?? []) }),
    faults: listOf(json.faults, faultOf, FAULTS_MAX) ?? [],
    loadPerSecond: integerOf(json.loadPerSecond) ?? 0,
    transactionsFinal: integerOf(json.transactionsFinal) ?? 0,
  };
}

function standbyOf(item: unknown): readonly [number, string] {
  const row = objectOf(item);
  const other = listOf(row?.nodes, objectOf, 2)?.[1];
  const [name, role] = [textOf(other?.name), textOf(other?.role)];
  const text = role === "standby" ? `standby ${name}` : `node ${name} ${role === undefined ? textOf(other?.state) : "not ready"}`;
  return [integerOf(row?.validator) ?? -1, other === undefined ? "" : text];
}

/** The validators whose votes cannot reach a quorum, whatever the nodes have noticed so far. */
export function absentVotersOf({ states, notSigning, groups: all }: TestnetStatus): readonly number[] {
  const members = all.find(({ hasQuorum }) => hasQuorum)?.validators ?? [];
  const votes = (state: string, validator: number): boolean =>
    (state === "up" || state === "byzantine") && members.includes(validator) && !notSigning.includes(validator);
  return states.flatMap((state, validator) => (votes(state, validator) ? [] : validator));
}

/** The period during which a fault was active or a validator was not up. */
export interface Band {
  readonly label: string;
  readonly fromMs: number;
  /** Undefined while it lasts. */
  readonly toMs: number | undefined;
}

const BANDS_MAX = 200;

/** Opens and closes bands according to the testnet's newest status. */
export function bandsAfter(bands: readonly Band[], { faults, states }: TestnetStatus, nowMs: number): readonly Band[] {
  const now = new Map(faults.map(({ fault, forMs }) => [fault, nowMs - forMs]));
  for (const [validator, state] of states.entries()) if (state !== "up" && state !== "byzantine") now.set(`v${validator} ${state}`, nowMs);
  const known = bands.map((band) => (band.toMs === undefined && !now.has(band.label) ? { ...band, toMs: nowMs } : band));
  const open = new Set(known.flatMap(({ label, toMs }) => (toMs === undefined ? [label] : [])));
  const begun = [...now].flatMap(([label, fromMs]) => (open.has(label) ? [] : [{ label, fromMs, toMs: undefined }]));
  return [...known, ...begun].slice(-BANDS_MAX);
}
