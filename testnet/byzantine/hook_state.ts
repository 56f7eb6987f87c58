/** The state that one validator's hooks share: the active Byzantine strategies, and the functions through which they send. */

import type { ByzantineMachine } from "../../chaos/byzantine/byzantine_validator.ts";
import type { ByzantineContext } from "../../chaos/byzantine/strategy.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";
import type { ValidatorIndex } from "../../types/ids.ts";

export interface HookState {
  /** Undefined while the validator is honest. */
  strategies: ByzantineMachine | undefined;
  /** Votes and proposals that the strategies withhold from all peers. */
  readonly keptBack: WeakSet<object>;
  /** Sends on behalf of the strategies. Does nothing until the network is open. */
  transmit: ByzantineContext["send"];
  /** Whether this validator has a connection to that one, and no fault blocks it. */
  reaches: (to: ValidatorIndex) => boolean;
  /** Sends to all other validators, through the strategies' send hook. */
  broadcast: (message: WireMessage) => void;
}

export function createHookState(): HookState {
  return { strategies: undefined, keptBack: new WeakSet(), transmit: () => undefined, reaches: () => false, broadcast: () => undefined };
}
