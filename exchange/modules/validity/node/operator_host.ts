/** ZK12: what an operator needs of its machine: a directory for its secrets, and an HTTP server.
 *  ZK29: the operator checks payees by whole groups. */

import { mkdirSync } from "node:fs";
import { Hono } from "hono";
import { CommandFailure, messageOf } from "../../../../command/failure.ts";
import { type RpcServer, startRpcServer } from "../../../../node/rpc/http/server.ts";
import { replaceNow } from "../../../../storage/files/files.ts";
import { createRealFiles } from "../../../../storage/files/real_files.ts";

/** An operator's store in a directory. */
export interface DirectoryStore {
  entries(): Iterable<readonly [id: number, text: string]>;
  set(id: number, text: string): void;
  /** Lets another process open the directory. */
  close(): void;
}

const CONNECTIONS_MAX = 1_024;

/** Keeps an operator's view keys and transfer batches in one file for each account. It creates the directory for its user alone. Throws if
 *  another process has it open. */
export function openOperatorStore(directory: string): DirectoryStore {
  const files = createRealFiles();
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw new CommandFailure("environment", `the directory ${JSON.stringify(directory)} cannot be created: ${messageOf(error)}`);
  }
  const lock = files.lock(`${directory}/lock`);
  if (lock === undefined) throw new CommandFailure("environment", `another operator uses the directory ${JSON.stringify(directory)}`);
  return {
    *entries() {
      for (const name of files.list(directory)) {
        const id = /^account-(\d{1,5})\.json$/.exec(name)?.[1];
        if (id !== undefined) yield [Number(id), new TextDecoder().decode(files.readAll(`${directory}/${name}`))];
      }
    },
    set: (id, text) => replaceNow(files, { directory, name: `account-${id}.json`, bytes: new TextEncoder().encode(text) }),
    close: () => lock.release(),
  };
}

export function serveWallets(
  respond: (request: Request) => Promise<Response>,
  address: { host: string; port: number },
): Promise<RpcServer> {
  const app = new Hono().all("*", (context) => respond(context.req.raw));
  return startRpcServer({ app, ...address, origins: ["*"], connectionsMax: CONNECTIONS_MAX });
}
