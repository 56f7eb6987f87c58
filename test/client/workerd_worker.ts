/** What `workerd.test.ts` bundles and runs in workerd: a gateway as the manual makes it, and the SDK's own requests under `/sdk/`. */

import {
  accountFromSeed,
  type ChainId,
  createGateway,
  createLightClient,
  createRpc,
  createTrader,
  followEvents,
  Height,
  placeOrder,
} from "../../client/index.ts";

export interface WorkerSettings {
  /** Under each name is one node. */
  readonly origin: string;
  readonly chainId: ChainId;
  readonly tradedChainId: ChainId;
  readonly nowMs: number;
}

const DEADLINE_MS = 60_000;

/** Called at the top of the module, where workerd allows no I/O, timer or randomness. */
export function createWorker({ origin, chainId, tradedChainId, nowMs }: WorkerSettings) {
  const common = { chainId, nowMs: () => nowMs, deadlineMs: DEADLINE_MS };
  const guarded = `${origin.replace("//", "//alice:open-sesame@")}/guarded`;
  const gateway = createGateway({ ...common, nodes: [`${origin}/moved`, guarded] });
  const rpcOf = (baseUrl: string) => createRpc({ baseUrl, deadlineMs: DEADLINE_MS });

  async function firstEvent(baseUrl: string): Promise<unknown> {
    for await (const event of followEvents({ baseUrl, from: Height.of(1), types: ["block"] })) return event;
    return undefined;
  }

  const calls: Readonly<Record<string, () => Promise<unknown>>> = {
    "/sdk/head": () => createLightClient({ ...common, rpc: rpcOf(guarded) }).head(),
    "/sdk/moved": () => rpcOf(`${origin}/moved`).status(),
    "/sdk/socket": () => firstEvent(origin),
    "/sdk/stream": () => firstEvent(origin.replace("//", "//alice:open-sesame@")),
    "/sdk/sealed": async () => {
      const account = accountFromSeed(new Uint8Array(32).fill(9));
      const trader = account && createTrader({ rpc: rpcOf(`${origin}/traded`), chainId: tradedChainId, account });
      return trader?.send([placeOrder({ market: 1, side: "buy", price: 100, size: 10, id: 1 })]);
    },
  };
  return {
    async fetch(request: Request): Promise<Response> {
      const call = calls[new URL(request.url).pathname];
      if (call === undefined) return gateway.fetch(request);
      return new Response(JSON.stringify(await call(), (_, value: unknown) => (typeof value === "bigint" ? String(value) : value)));
    },
  };
}
