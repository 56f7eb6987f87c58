/** Runs the simulator's Byzantine strategies, unchanged, inside one real validator. They can be switched while it runs, and their code is
 *  loaded on first use.
 *
 *  They use the validator's own keys, links and machine state. Colluding strategies know the other colluding validators, and their shared
 *  memory is replicated between the processes. */

import process from "node:process";
import type { ByzantineParts } from "../../chaos/byzantine/byzantine_validator.ts";
import type { ByzantineSealing } from "../../chaos/byzantine/strategy.ts";
import { isStrategyFile } from "../../chaos/scenario/strategies.ts";
import { reportFailure } from "../../command/failure.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_sodium.ts";
import type { Machine } from "../../node/machine/machine.ts";
import { assert } from "../../types/assert.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { OpenFaultyNetwork, OpenNetwork } from "../faults/faulty_network.ts";
import type { CountingFeed, FaultInForce, RoleFault } from "../faults/in_force.ts";
import { createHookState, type HookState } from "./hook_state.ts";
import { withMachineHooks } from "./machine_hooks.ts";
import { REAL_LINKS, withNetworkHooks } from "./network_hooks.ts";
import { type OwnKeys, ownKeysOf } from "./own_keys.ts";
import { createSharedMemory, type SharedEntry } from "./shared_memory.ts";
import { byLinks, createStandpoint, type Standpoint } from "./standpoint.ts";

export interface Misbehaviour {
  wrapMachine(machine: Machine): Machine;
  /** The network opens only once the initial strategies are loaded. */
  wrapNetwork(open: OpenFaultyNetwork): OpenNetwork;
}

/** Connects to the other colluding validators. Returns a function that sends to them; `onReported` receives from them. */
export type Conspire = (onReported: (reported: unknown) => void) => Promise<(value: object) => void>;

export interface MisbehaviourOptions {
  readonly feed: CountingFeed;
  readonly conspire: Conspire;
  /** Logs what the strategies do. */
  readonly tell: (detail: string) => void;
}

export function createMisbehaviour({ feed, conspire, tell }: MisbehaviourOptions): Misbehaviour {
  const hookState = createHookState();
  let view = (): number => 0;
  let isReady: Promise<void> = Promise.resolve();
  let strategies: Strategies | undefined;
  let inForce: readonly FaultInForce[] = [];
  feed.follow((faults) => {
    inForce = faults;
    isReady = strategies?.set(faults) ?? isReady;
  });
  return {
    wrapMachine(machine) {
      const { self, keys: secrets, bls } = machine.identity;
      if (self === undefined || secrets === undefined) return machine;
      const standpoint = createStandpoint(machine, self);
      const keys = ownKeysOf({ keys: secrets, bls }, standpoint);
      view = () => machine.replica.status.view;
      // After a full disk, a node restarts within the same process.
      strategies = createStrategies({ machine, self, standpoint, keys, hookState, conspire, tell, feed });
      isReady = strategies.set(inForce);
      return withMachineHooks(machine, hookState, { keys, standpoint });
    },
    wrapNetwork(open) {
      const hooked = withNetworkHooks(open, { hookState, view: () => view(), onFailure: tell });
      return async (options) => {
        await isReady;
        return hooked(options);
      };
    },
  };
}

interface Parts {
  readonly feed: Pick<CountingFeed, "countEffect">;
  readonly machine: Machine;
  /** The validator's number in faults and links. */
  readonly self: ValidatorIndex;
  readonly standpoint: Standpoint;
  readonly keys: OwnKeys;
  readonly hookState: HookState;
  readonly conspire: Conspire;
  readonly tell: (detail: string) => void;
}

interface Strategies {
  /** Makes the strategies of `hookState` match these faults. */
  set(faults: readonly FaultInForce[]): Promise<void>;
}

function createStrategies({ machine, self, standpoint, keys, hookState, conspire, tell, feed }: Parts): Strategies {
  /** Link numbers. More validators may start colluding while a strategy runs. */
  let conspirators: readonly ValidatorIndex[] = [];
  let notifyOthers: ((entry: SharedEntry) => void) | undefined;
  let joined: Promise<void> | undefined;
  const { memory: shared, observe } = createSharedMemory((entry) => notifyOthers?.(entry));
  let ids = "";

  const partsOf = (drawn: Pick<ByzantineParts, "seed" | "roles" | "onEffects">): ByzantineParts => ({
    shared,
    ...drawn,
    ...keys,
    get self() {
      return standpoint.self;
    },
    get count() {
      return standpoint.count;
    },
    get byzantineValidators() {
      return conspirators.map(standpoint.numberOf).sort((left, right) => left - right);
    },
    status: () => machine.replica.status,
    sealing: sealingOf(machine, standpoint),
    colluders: [],
    links: {
      ...REAL_LINKS,
      reaches(to) {
        const link = standpoint.linkOf(to);
        return link !== undefined && hookState.reaches(link);
      },
    },
    files: { onError: exitWith, onLateUse: exitWith },
    aggregate: machine.identity.bls.aggregate,
    send(to, message, delayMs, onDelivered) {
      const link = standpoint.linkOf(to);
      if (link !== undefined) hookState.transmit(link, message, delayMs, onDelivered);
    },
    onAct: (strategy, view, what) => tell(`${strategy} in view ${view}: ${what}`),
    onActs: () => undefined,
  });

  async function join(): Promise<void> {
    notifyOthers = await conspire((reported) => observe(reported as SharedEntry));
  }

  return {
    async set(faults) {
      const all = faults.filter((fault): fault is FaultInForce & { readonly action: RoleFault } => fault.action.type === "byzantine");
      conspirators = [...new Set(all.map(({ action }) => ValidatorIndex.of(action.validator)))];
      const own = all.filter(({ action }) => action.validator === self);
      const wanted = own.map(({ id }) => id).join();
      if (own.length > 0 && conspirators.length > 1) joined ??= join();
      if (wanted === ids) return;
      ids = wanted;
      const [first] = own;
      if (first === undefined) {
        hookState.strategies = undefined;
        return tell("is honest again");
      }
      const { createByzantineValidator } = await import("../../chaos/byzantine/byzantine_validator.ts");
      const { loadStrategyFile } = await import("../../chaos/byzantine/strategy_files.ts");
      for (const { action } of own) if (isStrategyFile(action.strategy)) await loadStrategyFile(action.strategy).catch(exitWith);
      await joined;
      // The requested strategies may have changed while these were loading.
      if (wanted !== ids) return;
      const onEffects: ByzantineParts["onEffects"] = (role, count) => {
        for (const { id, action } of own) if (action === role) feed.countEffect(id, count);
      };
      const strategies = createByzantineValidator(partsOf({ seed: first.id, roles: own.map(({ action }) => action), onEffects }));
      hookState.strategies = byLinks(strategies, standpoint);
      tell(`is Byzantine from now on: ${own.map(({ action }) => action.strategy).join(", ")}`);
    },
  };
}

/** A validator whose strategy is broken must not go on as an honest one, or a run would pass that tested nothing. */
const exitWith = (error: unknown): never => process.exit(reportFailure(error));

function sealingOf({ identity, keygen }: Machine, standpoint: Standpoint): ByzantineSealing | undefined {
  const { sealing, keys } = identity;
  if (sealing === undefined || keys === undefined) return undefined;
  assert(keygen !== undefined, "a chain that seals makes a key");
  return {
    suite: sealing.suite,
    account: ed25519PublicKeyOf(keys.ed25519Seed),
    get domain() {
      return standpoint.domain;
    },
    sign: (message) => signEd25519(keys.ed25519Seed, message),
    secretShare: () => keygen.secretShare,
  };
}
