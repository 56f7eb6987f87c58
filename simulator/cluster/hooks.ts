/** Hooks by which tests intercept a simulated cluster's messages, effects and inputs. Unset hooks change neither behaviour nor random
 *  draws. */

import type { MessageKind } from "../../chaos/scenario/manifest.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";
import type { ReplicaConfig } from "../../engine/replica/config.ts";
import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";

/** A message on its way from one node to another. */
export interface Passing {
  readonly from: number;
  readonly to: number;
  readonly kind: MessageKind;
  readonly message: WireMessage;
}

export interface Hooks {
  /** Return false to drop the message. */
  filter?: ((passing: Passing) => boolean) | undefined;
  /** Sees each effect of a replica, after its durable part is written. Return true to keep the driver from performing it. */
  intercept?: ((node: number, effect: ReplicaEffect) => boolean) | undefined;
  /** Replaces an input of a node's replica. */
  receive?: ((node: number, input: ReplicaInput) => ReplicaInput) | undefined;
  /** Edits the configuration of nodes that start from now on. */
  configure?: ((config: ReplicaConfig) => ReplicaConfig) | undefined;
}
