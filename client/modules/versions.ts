/** Which revision, and which version of a module, the chain runs, for an extension that serves several. */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import { modulesRoute } from "../../types/rpc/module_routes.ts";
import { LIST_MS } from "./activation.ts";
import type { Client } from "./client.ts";
import type { ReadOptions } from "./interface.ts";

/** By module id. */
const versions = new WeakMap<Client["read"], Map<number, { readonly version: number; readonly untilMs: number }>>();

export interface VersionOptions extends ReadOptions {
  /** The caller works with any version from this one on, and so may get one that was just raised. Default: that of `api`. */
  readonly sufficient?: number | undefined;
}

/** 0 if the module is not active. A node is asked each time while the version is below `sufficient`. A client that proves terms refuses
 *  one that is understated (CL90). Throws ClientError. */
export async function moduleVersion(
  client: Pick<Client, "read" | "chain" | "provesTerms">,
  api: ModuleApi,
  given: VersionOptions = {},
): Promise<number> {
  const { sufficient = api.legacy?.versionLatest ?? api.version, ...options } = given;
  const { signal } = options;
  const known = versions.get(client.read) ?? new Map();
  versions.set(client.read, known);
  const last = known.get(api.id);
  if (last !== undefined && performance.now() < last.untilMs && last.version >= sufficient) return last.version;
  const genesis = client.provesTerms ? (await client.chain()).genesis : undefined;
  const untilMs = performance.now() + LIST_MS;
  const version = await client.read<number>(async (_, call, light) => {
    const list = await call(modulesRoute, {}, { signal });
    if (!list.ok) return list;
    const value = [...list.value.configured, ...list.value.modules].findLast(({ id }) => id === api.id)?.version ?? 0;
    const reported = { api, version: value, sufficient, untilMs };
    const failure =
      genesis && (await (await import("./version_floor.ts")).checkVersion(client, genesis, reported, { call, light, signal }));
    return failure ?? { ok: true, value };
  }, options);
  known.set(api.id, { version, untilMs });
  return version;
}

/** The chain's revision. A client that proves terms refuses one below that of the genesis (CL90). Throws ClientError. */
export async function chainRevision(client: Pick<Client, "read" | "chain" | "provesTerms">, options: ReadOptions = {}): Promise<number> {
  const genesis = client.provesTerms ? (await client.chain()).genesis : undefined;
  return client.read<number>(async (rpc) => {
    const status = await rpc.status({ signal: options.signal });
    if (!status.ok) return status;
    const { revision: value = 0 } = status.value;
    return (genesis && (await import("./version_floor.ts")).checkRevision(genesis, value)) ?? { ok: true, value };
  }, options);
}
