/** The ports at which a testnet serves its RPC and dashboard. */

import type { AddressInfo, Server } from "node:net";
import { CommandFailure, systemCodeOf } from "../../command/failure.ts";
import { defaultPort } from "../../command/testnet_registry.ts";

/** The first of these that is free is used. 0 stands for any free port. */
export type Ports = readonly number[];

/** A fixed port, so that a page that was left open finds the next run. */
export const RUN_PORTS: Ports = [4780, 0];

const NEARBY_PORTS = 10;

/** A port that the user names is the only one. In place of the default port, one of the next ones will do. */
export function choosePorts(named: number | undefined): Ports {
  if (named !== undefined) return [named];
  const first = defaultPort();
  return [...Array.from({ length: NEARBY_PORTS }, (_, step) => first + step).filter((port) => port <= 65_535), 0];
}

const UNAVAILABLE: Readonly<Record<string, string>> = { EADDRINUSE: "is taken", EACCES: "is reserved by the system" };

/** Resolves with the port. Throws CommandFailure "environment" if none of them is free. */
export async function listenOnFirst(server: Server, ports: Ports): Promise<number> {
  let why = "";
  for (const port of ports) {
    try {
      return await listen(server, port);
    } catch (error) {
      const reason = UNAVAILABLE[systemCodeOf(error) ?? ""];
      if (reason === undefined) throw error;
      why = `port ${port} ${reason}`;
    }
  }
  throw new CommandFailure("environment", `${why}; choose another with --port, or any free one with --port 0`);
}

function listen(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const onListening = (): void => {
      server.off("error", onError);
      resolve((server.address() as AddressInfo).port);
    };
    const onError = (error: Error): void => {
      server.off("listening", onListening);
      reject(error);
    };
    server.once("error", onError).once("listening", onListening).listen(port, "127.0.0.1");
  });
}
