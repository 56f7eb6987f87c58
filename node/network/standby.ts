/** SB1: keeps a node's warm host while it lacks the lease, and gives it to the network that it opens as the validator. */

import type { PeerAddresses } from "../../p2p/interface.ts";
import type { NetworkOptions } from "../../p2p/options.ts";
import { openWarmHost, type WarmHost } from "../../p2p/standby/warm_host.ts";

export class StandbyConnections {
  #host: WarmHost | undefined;

  get connected(): WarmHost["connected"] {
    return this.#host?.connected ?? [];
  }

  /** `self` and `nodeSeed` are those of the node as the validator. A node that is in no validator set needs no connections. */
  async open(options: NetworkOptions): Promise<void> {
    await this.stop();
    if (options.self !== undefined) this.#host = await openWarmHost(options);
  }

  /** The caller has to stop the host. */
  take(): WarmHost | undefined {
    const host = this.#host;
    this.#host = undefined;
    return host;
  }

  renumber(peers: readonly PeerAddresses[]): void {
    this.#host?.setPeers(peers);
  }

  async stop(): Promise<void> {
    await this.take()?.stop();
  }
}
