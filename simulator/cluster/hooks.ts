/** Where a test takes hold of a simulated cluster: what links carry, what machines ask for, what they get. A run sets none of these, and then they
 *  change neither what happens nor what is drawn. */

import type { ReplicaConfig } from "../../engine/replica/config.ts";
import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import type { MessageKind } from "../scenario/manifest.ts";
import type { WireMessage } from "../trace/facts.ts";

/** A message on its way from one node to another. */
export interface Passing {
  readonly from: number;
  readonly to: number;
  readonly kind: MessageKind;
  readonly message: WireMessage;
}

export interface Hooks {
  /** Does the link carry it? */
  filter?: ((passing: Passing) => boolean) | undefined;
  /** Sees what a node's machine asks for, once what has to be durable is. True: the test does it in the driver's place, or nobody. */
  intercept?: ((node: number, effect: ReplicaEffect) => boolean) | undefined;
  /** What a node's machine gets instead of an input. */
  receive?: ((node: number, input: ReplicaInput) => ReplicaInput) | undefined;
  /** What nodes that start from now on are configured with. */
  configure?: ((config: ReplicaConfig) => ReplicaConfig) | undefined;
}
