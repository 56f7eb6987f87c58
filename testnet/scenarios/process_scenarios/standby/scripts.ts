/** TN44: the scripts of the standby scenarios. Each attempt leaves all processes running, with the roles of validator 0 in any order. */

import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import { messageOf } from "../../../../command/failure.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../../command/runtimes.ts";
import type { BlockHeader } from "../../../../types/blocks/block_header.ts";
import { TESTNET_PASSPHRASE } from "../../../network/parameters.ts";
import { dyingFileOf } from "../../../signers/layout.ts";
import { nowUs } from "../../../trace/now.ts";
import type { Stage } from "../scenario.ts";
import { until } from "../until.ts";
import { connectHostileNode } from "./hostile_node.ts";
import { actOnThird, awaitTakeover, blocksFrom, command, nodesOf, type Round, runAttempts } from "./takeover.ts";

/** Runs `fault` and `repair` while validator 3 is down. `fault` resolves with the moment from which the takeover's time counts. */
function whileNeeded(
  stage: Stage,
  script: (round: Round) => { fault(): Promise<number>; repair(): Promise<unknown>; miss?(): string | undefined },
): Promise<void> {
  return runAttempts(stage, async (round) => {
    const { fault, repair, miss } = script(round);
    await actOnThird(stage, "kill");
    const { finalHeight } = await stage.status();
    await until("three validators go on", async () => (await stage.status()).finalHeight > finalHeight);
    const late = await awaitTakeover({ ...round, ...(await rolesOf(round)) }, await fault());
    await Promise.all([repair(), actOnThird(stage, "restart")]);
    return late ?? miss?.();
  });
}

/** A busy machine may have moved the lease since the round began. */
async function rolesOf({ stage, active, standby }: Round): Promise<Pick<Round, "active" | "standby">> {
  const [front] = await nodesOf(stage);
  return front?.name === active.name ? { active, standby } : { active: standby, standby: active };
}

/** Resolves with the time just before the command. */
async function timed(stage: Stage, line: string): Promise<number> {
  const atUs = nowUs();
  await command(stage, line);
  return atUs;
}

/** By its index, the command finds whichever node of the validator needs it. */
const revive = (stage: Stage, act: "restart" | "resume"): Promise<unknown> =>
  stage.act(`${act} 0`, [0], { type: "process", act, validator: 0 });

export const killActive = (stage: Stage): Promise<void> =>
  whileNeeded(stage, () => ({ fault: () => timed(stage, "kill active0"), repair: () => revive(stage, "restart") }));

export const freezeActive = (stage: Stage): Promise<void> =>
  whileNeeded(stage, () => ({ fault: () => timed(stage, "pause active0"), repair: () => revive(stage, "resume") }));

export const partitionActive = (stage: Stage): Promise<void> =>
  whileNeeded(stage, () => ({ fault: () => timed(stage, "freeze active0-all"), repair: () => stage.act("heal", [0], { type: "heal" }) }));

export const activateBoth = (stage: Stage): Promise<void> =>
  whileNeeded(stage, ({ standby }) => {
    let wereBothActive = false;
    return {
      async fault() {
        const atUs = await timed(stage, "halfOpen signer0:active0");
        await until("the lease moves", async () => {
          const nodes = await nodesOf(stage);
          wereBothActive = nodes.every(({ role }) => role === "active");
          return wereBothActive || nodes[0]?.name === standby.name;
        });
        return atUs;
      },
      repair: async () => undefined,
      miss: () => (wereBothActive ? undefined : "the nodes were not seen active at the same time"),
    };
  });

async function isReady(rpc: string | null): Promise<boolean> {
  const response = await fetch(`${rpc}/ready`);
  await response.body?.cancel();
  return response.ok;
}

export const killSigner = (stage: Stage): Promise<void> =>
  whileNeeded(stage, () => ({
    async fault() {
      await stage.act("the signer will die after its next write", [0]);
      await writeFile(dyingFileOf(join(stage.files.directory, "s0")), "");
      await until("the signer dies, and both nodes report it as unreachable and are not ready", async () => {
        const nodes = await nodesOf(stage);
        const areReady = await Promise.all(nodes.map(({ rpc }) => isReady(rpc)));
        return (await stage.exits()).length > 0 && nodes.every(({ role }) => role === "unreachable") && !areReady.includes(true);
      });
      stage.count("the signer dies after its write", { count: (await stage.exits()).length, unit: "ended processes" });
      await command(stage, "kill active0");
      await command(stage, "restart signer0");
      return nowUs();
    },
    repair: () => revive(stage, "restart"),
  }));

export const askForConflicts = (stage: Stage): Promise<void> =>
  runAttempts(stage, async (given) => {
    const round = { ...given, ...(await rolesOf(given)) };
    const { witness, active } = round;
    await until("validator 0 has proposed", async () => witness.latestProposal() !== undefined);
    // Otherwise the standby would get the lease first, and keep it.
    await command(stage, "pause standby0");
    await command(stage, "kill active0");
    const hostile = await connectHostileNode(active.config, stage.files.genesis);
    try {
      const answers = await hostile.ask(witness.latestProposal() as BlockHeader);
      await revive(stage, "resume");
      const signed = answers.flatMap(([request, { ok }]) => (ok ? [request] : []));
      for (const request of signed) request.kind === "vote" ? witness.noteVote(request.ballot) : witness.noteProposal(request.header);
      const conflicts = answers.filter(([, result]) => !result.ok && result.refusal === "conflict").length;
      await stage.act(`a hostile node got ${signed.length} of ${answers.length} signatures; ${conflicts} were refused as conflicts`, [0]);
      stage.count("a hostile node holds the lease", { count: signed.length, unit: "signatures" });
      stage.count("it asks for conflicting signatures", { count: conflicts, unit: "refused conflicts" });
      // With validator 3 down too, the views that it has spoiled would have two faulty validators.
      const spoiled = Math.max(...signed.map((request) => (request.kind === "vote" ? request.ballot : request.header).view));
      await until("the chain leaves those views", async () => ((await stage.status()).validators[1]?.view ?? 0) > spoiled + 2);
      await until("the standby is ready", async () => (await fetch(`${round.standby.rpc}/ready`)).ok);
      await actOnThird(stage, "kill");
    } finally {
      hostile.close();
    }
    const late = await awaitTakeover(round, nowUs());
    await Promise.all([revive(stage, "restart"), actOnThird(stage, "restart")]);
    return late;
  });

export const handOver = (stage: Stage): Promise<void> =>
  runAttempts(stage, async ({ witness, active, standby }) => {
    const { command: program, args, env } = commandLineOf(OWN_RUNTIME, "scripts/validator.ts", ["handover", "--config", active.config]);
    const [{ finalHeight: before, validators }, sinceUs] = [await stage.status(), nowUs()];
    await stage.act("sealstone validator handover", [0]);
    const options = { env: { ...process.env, ...env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE } };
    const failure = await promisify(execFile)(program, [...args], options).then(() => undefined, messageOf);
    stage.count("sealstone validator handover", { count: Number(failure === undefined), unit: "handovers" });
    if (failure !== undefined) return failure;
    await until(`node ${standby.name} votes`, async () => witness.firstVoteUs(standby.config, sinceUs) !== undefined);
    // The next turns of validator 0 count too.
    const last = (await stage.status()).finalHeight + 2 * validators.length;
    const views: number[] = [];
    await until(`height ${last} is final`, async () => {
      views.push(...(await blocksFrom(validators[1]?.rpc ?? "", before + views.length)).map(({ view }) => view));
      return before + views.length > last;
    });
    const lost = (views.at(-1) ?? 0) - (views[0] ?? 0) - (views.length - 1);
    await stage.act(`node ${standby.name} is active, and ${lost} of ${views.length + lost} views were lost`, [0]);
    return lost <= 1 ? undefined : `the handover lost ${lost} views`;
  });
