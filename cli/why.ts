/** `sealstone why`: is the chain final, and if not, why? Exit code 0: it is; 128: it is not. */

import { setTimeout as pause } from "node:timers/promises";
import type { Command } from "commander";
import { EXIT_CODES } from "../command/failure.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import type { Ending } from "../command/sdk/commands.ts";
import { fetchAs, fetchJson, type NodeChoice, nodeOption } from "../command/sdk/node_option.ts";
import { statusRoute } from "../types/rpc/status.ts";
import { viewsRoute } from "../types/rpc/views.ts";
import { type Infer, select } from "../types/schema/index.ts";
import { describeSigner, describeVoting } from "./status_text.ts";

const statusSchema = select(statusRoute.response, [
  "height",
  "whyNotFinal",
  "leaders?",
  "signer?",
  "whyNoOwnNodes?",
  "validator?",
  "voting?",
]);
const viewsSchema = select(viewsRoute.response, ["height", "tookMs", "why"]);

interface Verdict extends Omit<Infer<typeof statusSchema>, "whyNotFinal"> {
  readonly isFinal: boolean;
  readonly why: string | null;
}

/** An idle chain makes a block each second, and a failed leader costs a few views. */
const PATIENCE_MS = 4_000;
const LOOK_INTERVAL_MS = 100;

export function addWhy(program: Command, ending: Ending): void {
  program
    .command("why")
    .description("Show whether blocks become final, and if not, why. The exit code is 0 if they do, and 128 if not.")
    .option("--height <number>", "explain instead why this block took as long as it did, or why it is missing")
    .addOption(nodeOption())
    .action(async (options: NodeChoice & JsonChoice & { readonly height?: string }) => {
      const { json } = options;
      if (options.height !== undefined) {
        const views = await fetchJson(options, `views?height=${encodeURIComponent(options.height)}`);
        return printResult(views, { json, text: describeHeight(views) });
      }
      const verdict = await observe(options);
      const { isFinal, height, why, leaders = [], signer, whyNoOwnNodes = [], validator, voting } = verdict;
      const state = isFinal
        ? `Blocks are becoming final. The chain is at height ${height}.`
        : `The chain is stuck at height ${height}: ${why}`;
      // The reason for a stall includes that of the signer.
      const ofSigner = signer === undefined || (!isFinal && signer.why !== null) ? [] : [`Signer: ${describeSigner(signer)}.`];
      const ofVoting = (voting === undefined ? [] : describeVoting(voting, validator)).map((text) => `Voting: ${text}.`);
      printResult(verdict, { json, text: [state, ofSigner, ofVoting, whyNoOwnNodes, describeLeaders(leaders)].flat().join("\n") });
      if (!isFinal) ending.exitCode = EXIT_CODES.liveness;
    });
}

/** Each measured delay, and the leaders that lose turns (LT3). */
function describeLeaders(leaders: NonNullable<Verdict["leaders"]>): readonly string[] {
  const delays = leaders.flatMap(({ validator, delayMs }) => (delayMs === undefined ? [] : [`v${validator} ${Math.round(delayMs)} ms`]));
  const slow = leaders.filter(({ isSlow }) => isSlow);
  return [
    ...(delays.length === 0 ? [] : [`Leader delays: ${delays.join(", ")}.`]),
    ...slow.map(({ validator }) => `v${validator} is a slow leader and loses turns. Its operator should check its links, disk and load.`),
  ];
}

/** Undefined if the response has another shape. */
function describeHeight(json: unknown): string | undefined {
  const views = viewsSchema.read(json);
  if (views === undefined) return undefined;
  const state = views.tookMs === null ? "is not final" : `became final in ${Math.round(views.tookMs)} ms`;
  return [`Height ${views.height} ${state}.`, ...views.why.map((line) => `  ${line}`)].join("\n");
}

/** A busy node is always waiting for something, so only the absence of new blocks counts as a stall. */
async function observe(options: NodeChoice): Promise<Verdict> {
  const look = () => fetchAs(options, "status", statusSchema);
  const first = await look();
  const untilMs = performance.now() + PATIENCE_MS;
  for (let last = first; ; last = await look()) {
    const { height, whyNotFinal: why, ...rest } = last;
    if (why === null || height > first.height) return { isFinal: true, height, why: null, ...rest };
    if (performance.now() > untilMs) return { isFinal: false, height, why, ...rest };
    await pause(LOOK_INTERVAL_MS);
  }
}
