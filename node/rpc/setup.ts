/** Starts a node's RPC server, with its dashboard. */

import type { NodeConfig } from "../config/config.ts";
import { addDashboard } from "../dashboard/routes.ts";
import { RPC_LIMITS } from "../limits.ts";
import type { HostedModule } from "../modules/interface.ts";
import type { Logger } from "../operator/logger.ts";
import { createRpcApp } from "./app.ts";
import type { NodeCore } from "./core.ts";
import { type RpcServer, startRpcServer } from "./http/server.ts";

export function startRpc(options: {
  readonly config: NodeConfig;
  readonly connectionsMax: number;
  readonly core: NodeCore;
  readonly modules: readonly HostedModule[];
  readonly log: Logger;
  readonly beforeRequest?: () => void;
}): Promise<RpcServer> {
  const { config, connectionsMax, core, modules, log, beforeRequest } = options;
  const app = createRpcApp({
    core,
    modules,
    ...RPC_LIMITS,
    connectionsMax,
    onError: (error) => log.error({ err: error }, "request failed"),
    addPages: config.rpc.dashboard ? addDashboard : undefined,
  });
  const respond = app.fetch;
  app.fetch = (...request) => {
    beforeRequest?.();
    return respond(...request);
  };
  core.feed?.readFrom((request) => app.fetch(request));
  return startRpcServer({ app, ...config.rpc, connectionsMax });
}
