/** Which version of a module the chain runs, for an extension that serves several. */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import { modulesRoute } from "../../types/rpc/module_routes.ts";
import { LIST_MS } from "./activation.ts";
import type { Client } from "./client.ts";
import type { ReadOptions } from "./interface.ts";

const lists = new WeakMap<Client["read"], { readonly versions: ReadonlyMap<number, number>; readonly untilMs: number }>();

export interface VersionOptions extends ReadOptions {
  /** The caller works with any version from this one on, and so may get one that was just raised. Default: that of `api`. */
  readonly sufficient?: number | undefined;
}

/** 0 if the module is not active. It is one node's word, and a node is asked each time while the version is below `sufficient`.
 *  Throws ClientError. */
export async function moduleVersion(client: Pick<Client, "read">, api: ModuleApi, given: VersionOptions = {}): Promise<number> {
  const { sufficient = api.legacy?.versionLatest ?? api.version, ...options } = given;
  const known = lists.get(client.read);
  const version = known !== undefined && performance.now() < known.untilMs ? (known.versions.get(api.id) ?? 0) : 0;
  if (version >= sufficient) return version;
  const list = await client.read((_, call) => call(modulesRoute, {}, { signal: options.signal }), options);
  const versions = new Map([...list.configured, ...list.modules].map((each) => [each.id, each.version]));
  lists.set(client.read, { versions, untilMs: performance.now() + LIST_MS });
  return versions.get(api.id) ?? 0;
}
