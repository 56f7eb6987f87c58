/** Connects Byzantine strategies to the cluster. Strategies use validator indices and links use node numbers, so a strategy addresses its
 *  epoch's validators by index, and all other nodes by the numbers after them. */

import { type ByzantineMachine, createByzantineValidator } from "../../chaos/byzantine/byzantine_validator.ts";
import type { ByzantineContext } from "../../chaos/byzantine/strategy.ts";
import type { SimulatedNetwork } from "../../chaos/network/network.ts";
import { nodeCountOf } from "../../chaos/scenario/check.ts";
import type { TraceEventOf } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import type { ReplicaStatus } from "../../engine/replica/interface.ts";
import { toHex } from "../../types/bytes.ts";
import { type AccountId, ValidatorIndex } from "../../types/ids.ts";
import type { Host } from "./host.ts";
import { signProposal, signVote } from "./signing.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";
import { filePartsOf } from "./strategy_guards.ts";

/** A Byzantine validator's strategy decided to act in a view. */
export interface ByzantineAct {
  readonly validator: number;
  readonly strategy: string;
  readonly view: number;
}

interface HonestPart {
  readonly status: () => ReplicaStatus;
  readonly secretShare: () => Uint8Array | undefined;
}

export interface ByzantineNodes {
  /** Returns undefined for an honest node. */
  machineOf(node: number, honest: HonestPart): ByzantineMachine | undefined;
  noteEpoch(event: TraceEventOf<"epochBegan">): void;
  /** EF3: by the index of the role in the scenario. */
  readonly effects: readonly number[];
}

/** A Byzantine validator's current epoch. */
interface EpochPosition {
  readonly domain: Fixture["domain"];
  readonly count: number;
  /** The node number for each index that its strategies use. */
  readonly order: readonly number[];
}

export function createByzantineNodes(parts: {
  readonly host: Host;
  readonly network: Pick<SimulatedNetwork, "isOpen">;
  readonly stateOf: (node: number) => SimulatedValidator["state"] | undefined;
  readonly onActs: (act: ByzantineAct) => void;
}): ByzantineNodes {
  const { host, network, stateOf, onActs } = parts;
  const reaches = (from: number, to: number): boolean => (stateOf(to) === "up" || stateOf(to) === "paused") && network.isOpen(from, to);
  const { fixture } = host;
  const { scenario } = fixture;
  const everybody = Array.from({ length: nodeCountOf(scenario) }, (_, node) => node);
  const first: EpochPosition = { domain: fixture.domain, count: fixture.validators.set.validators.length, order: everybody };
  const positions = new Map<number, EpochPosition>();
  const byzantineNodes = [...new Set(scenario.byzantine.map(({ validator }) => validator))];
  const shared = new Map<string, unknown>();
  const effects = scenario.byzantine.map(() => 0);

  function machineOf(node: number, { status, secretShare }: HonestPart): ByzantineMachine | undefined {
    const roles = scenario.byzantine.filter(({ validator }) => validator === node);
    if (roles.length === 0) return undefined;
    const here = (): EpochPosition => positions.get(node) ?? first;
    const numberOf = (other: number): ValidatorIndex => ValidatorIndex.of(here().order.indexOf(other));
    const identity = () => ({ domain: here().domain, self: numberOf(node) });
    const sealing = {
      suite: fixture.suite,
      secretShare,
      account: fixture.checked.ed25519PublicKeys[node] as Uint8Array,
      sign: (message: Uint8Array) => fixture.ed25519.sign(fixture.ed25519SecretKeys[node] as Uint8Array, message),
      get domain() {
        return here().domain;
      },
    };
    const machine = createByzantineValidator({
      seed: scenario.seed,
      roles,
      shared,
      status,
      files: filePartsOf(host),
      colluders: colludersOf(fixture),
      aggregate: fixture.bls.aggregate,
      get self() {
        return numberOf(node);
      },
      get count() {
        return here().count;
      },
      get byzantineValidators() {
        return byzantineNodes.map(numberOf).sort((left, right) => left - right);
      },
      signVote: (payload) => signVote(fixture, node, payload, identity()),
      signProposal: (unsigned) => signProposal(fixture, node, unsigned, identity()),
      sealing: fixture.sealing === undefined ? undefined : sealing,
      links: { sentFor: (wanted) => wanted, canSend: () => true, reaches: (to) => reaches(node, here().order[to] as number) },
      send(to, message, delayMs, onDelivered) {
        if (stateOf(node) === "up") host.transmit(node, here().order[to] as number, message, delayMs * 1_000, onDelivered);
      },
      onEffects(role, count) {
        const index = scenario.byzantine.indexOf(role);
        effects[index] = (effects[index] as number) + count;
      },
      onActs: (strategy, view) => onActs({ validator: node, strategy, view }),
      onAct: (strategy, view, what) =>
        host.emit({ type: "byzantineAct", atUs: host.scheduler.nowUs, validator: node, strategy, view, what }),
    });
    return {
      ...machine,
      outgoing: (message, route) => machine.outgoing(message, { ...route, to: numberOf(route.to) }),
      incoming: (message, from) => machine.incoming(message, numberOf(from)),
    };
  }

  return {
    machineOf,
    effects,
    noteEpoch({ validator, domain, seats }) {
      positions.set(validator, { domain, count: seats.length, order: [...new Set([...seats, ...everybody])] });
    },
  };
}

/** The Byzantine builders, whose keys Byzantine validators may use. */
function colludersOf({ scenario, builderSecretKeys, ed25519 }: Fixture): ByzantineContext["colluders"] {
  return (scenario.builders ?? []).flatMap(({ strategy }, index) => {
    const secretKey = builderSecretKeys[index];
    if (secretKey === undefined || strategy === "plain" || strategy === "aggressive") return [];
    return [{ account: toHex<AccountId>(ed25519.publicKeyOf(secretKey)), sign: (message) => ed25519.sign(secretKey, message) }];
  });
}
