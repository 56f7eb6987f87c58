/** CF10: finds the newest entry of each history that a validator serves, and a request that must give that entry from now on. A chain
 *  that lacks a history gives no sample of it. */

/** The fields that are read of any of the responses. */
export interface Json extends Partial<Record<ListName, readonly Entry[]>> {
  readonly error?: { readonly message: string };
  readonly oldestHeight?: number;
  readonly finalHeight?: number;
  readonly toHeight?: number;
  readonly historyGaps?: unknown;
  readonly modules?: readonly string[];
  readonly markets?: readonly { readonly market: number }[];
  readonly blocks?: readonly { readonly height: number; readonly transactionCount: number }[];
  readonly receipts?: readonly { readonly hash: string }[];
  readonly status?: string;
  readonly height?: number;
  readonly index?: number;
  readonly code?: number;
  readonly event?: unknown;
  readonly proof?: unknown;
}

type ListName = "fills" | "events" | "transactions";

interface Entry {
  readonly height: number;
  readonly index: number;
  readonly hash?: string;
  readonly buyer?: { readonly owner: string | null };
}

/** Resolves to undefined without a response. */
export type Ask = (path: string) => Promise<{ readonly status: number; readonly json: Json } | undefined>;

export interface Sample {
  readonly kind: string;
  readonly height: number;
  readonly path: string;
  /** The part of the response that must not change, as text. */
  readonly read: (json: Json) => string | undefined;
  readonly served: string;
}

type Request = Omit<Sample, "served">;
type Get = (path: string) => Promise<Json>;

/** A receipt is taken from so many of the last blocks, the oldest first, since the newest have no proof yet. */
const RECENT_BLOCKS = 8;

export async function takeSamples(ask: Ask): Promise<readonly Sample[]> {
  const get: Get = (path) => ask(path).then((response) => (response?.status === 200 ? response.json : {}));
  const { finalHeight, modules = [] } = await get("/v1/status");
  if (finalHeight === undefined) return [];
  const requests = [...(await ofReceipts(get, finalHeight)), ...(await ofMarkets(get))];
  if (modules.includes("margin")) requests.push(...(await ofList(get, { kind: "margin fills", path: "/v1/margin/fills", list: "fills" })));
  // One module in turn, since all have their events in one file.
  const module = modules[finalHeight % modules.length];
  if (module !== undefined) requests.push(...(await ofList(get, { kind: "events", path: `/v1/modules/${module}/events`, list: "events" })));
  const samples: Sample[] = [];
  for (const request of requests) {
    const served = request.read(await get(request.path));
    if (served !== undefined) samples.push({ ...request, served });
  }
  return samples;
}

async function ofReceipts(get: Get, finalHeight: number): Promise<readonly Request[]> {
  const { blocks } = await get(`/v1/blocks?from=${Math.max(1, finalHeight - RECENT_BLOCKS)}&count=${RECENT_BLOCKS}`);
  const block = blocks?.find(({ transactionCount }) => transactionCount > 0);
  const hash = block && (await get(`/v1/blocks/${block.height}`)).receipts?.at(-1)?.hash;
  if (hash === undefined) return [];
  const path = `/v1/transactions/${hash}`;
  // A repeated transaction is found at its first height.
  const { height } = await get(path);
  if (height === undefined) return [];
  return [
    { kind: "receipts", height, path, read: (json) => (json.status === "final" ? [json.height, json.index, json.code].join() : undefined) },
    { kind: "proofs of receipts", height, path: `${path}/proof`, read: ({ proof }) => (proof === undefined ? undefined : "a proof") },
  ];
}

async function ofMarkets(get: Get): Promise<readonly Request[]> {
  const [first] = (await get("/v1/markets")).markets ?? [];
  const [fill] = (first && (await get(`/v1/markets/${first.market}/fills?count=8`)).fills) ?? [];
  if (fill === undefined) return [];
  const { height, index, buyer } = fill;
  const account = `/v1/accounts/${buyer?.owner}`;
  return [
    { kind: "proofs of fills", height, path: `/v1/markets/events/${height}.${index}`, read: ({ event }) => JSON.stringify(event) },
    ...(await ofList(get, { kind: "fills", path: `${account}/fills`, list: "fills" })),
    ...(await ofList(get, { kind: "transactions of accounts", path: `${account}/history`, list: "transactions" })),
  ];
}

/** The list has its newest entry first. */
async function ofList(get: Get, { kind, path, list }: Record<"kind" | "path", string> & { readonly list: ListName }): Promise<Request[]> {
  const [entry] = (await get(`${path}?count=1`))[list] ?? [];
  if (entry === undefined) return [];
  const before = [entry.height, entry.index + 1].join(list === "fills" ? "." : "-");
  function read(json: Json): string | undefined {
    const [found] = json[list] ?? [];
    // How a transaction is shown depends on the active modules and the sealing key.
    return found?.height === entry?.height && found?.index === entry?.index ? (found?.hash ?? JSON.stringify(found)) : undefined;
  }
  return [{ kind, height: entry.height, path: `${path}?count=1&before=${before}`, read }];
}
