/** Runs a gateway as a program that can be killed, and started again from its files. */

import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { ClientError } from "../../../../client/modules/errors.ts";
import { CommandFailure, messageOf } from "../../../../command/failure.ts";
import { kill, newProgram, type Program, programs, sleep } from "../runtime/clock.ts";
import type { World } from "../world.ts";

interface Running {
  readonly failed: Promise<never>;
  stop(): unknown;
}

type Start = (given: { readonly directory: string; readonly log: (line: string) => void }) => Promise<Running>;

/** A hostile node may lie about whom the agent serves, and a gateway or its store rightly refuses to start then. */
const OTHER_AGENT = /its owner is|is no agent for/;

/** Resolves when it listens, with a function that gives its present program. */
export async function superviseGateway(world: World, name: string, start: Start): Promise<() => Program> {
  let starts = 0;
  let program: Program;
  let running: Running | undefined;
  const directoryOf = (): string => join(world.folder, `${name}.${starts}`);

  function launch(): Promise<void> {
    const [own, directory] = [newProgram(`${name}.${starts}`, { isExposed: true }), directoryOf()];
    const log = (line: string): void => world.log(`${own.name} logs ${line}`);
    program = own;
    return programs.run(own, async () => {
      // A service manager starts it again while its node fails.
      do {
        running = await start({ directory, log }).catch((error: unknown) => {
          const isOtherAgent = world.isHostile && error instanceof CommandFailure && OTHER_AGENT.test(error.message);
          if (!(error instanceof ClientError || isOtherAgent)) throw error;
          log(`no start: ${error.message}`);
          return sleep(1_000, undefined);
        });
      } while (running === undefined);
      running.failed.catch((error) => own.isDead || world.fail(`the ${name} gateway has ended: ${messageOf(error)}`));
    });
  }

  function stop(): void {
    kill(program);
    programs.run(program, () => running?.stop());
    running = undefined;
  }

  function restart(): void {
    const before = directoryOf();
    starts++;
    if (existsSync(before)) cpSync(before, directoryOf(), { recursive: true });
    stop();
    void launch();
  }

  world.gateways.push({ stop, restart });
  await launch();
  return () => program;
}
