/** Finds free TCP ports on loopback. They lie below the ephemeral range, so that a restarting validator finds its port still free. */

import { randomInt } from "node:crypto";
import { createServer } from "node:net";
import { CommandFailure } from "../../command/failure.ts";
import { loopbackHost } from "./loopback.ts";

const PORT_MIN = 20_000;
const PORT_MAX = 32_000;
const ATTEMPTS_PER_PORT = 50;

/** `count` different ports, none of `reserved`, that could be bound a moment ago. Throws CommandFailure "environment" when there are none. */
export async function chooseFreePorts(count: number, reserved: readonly (number | undefined)[] = []): Promise<number[]> {
  const chosen = new Set<number>();
  let attemptsLeft = count * ATTEMPTS_PER_PORT;
  while (chosen.size < count) {
    if (attemptsLeft-- === 0) {
      throw new CommandFailure(
        "environment",
        `no ${count} free ports on ${loopbackHost()} between ${PORT_MIN} and ${PORT_MAX}; check that this machine has that address, and close what listens there`,
      );
    }
    const port = randomInt(PORT_MIN, PORT_MAX);
    if (!chosen.has(port) && !reserved.includes(port) && (await canBind(port))) chosen.add(port);
  }
  return [...chosen];
}

export function canBind(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ port, host: loopbackHost(), exclusive: true }, () => server.close(() => resolve(true)));
  });
}
