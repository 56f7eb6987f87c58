/** `sealstone checkpoint`: the newest final block of a node, for the configuration of another one (E25); or its validator set, for a client (CL9). */

import type { Command } from "commander";
import type { Checkpoint } from "../client/index.ts";
import { CommandFailure } from "../command/failure.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import { fetchAs, type NodeChoice, nameOf, nodeOption } from "../command/sdk/node_option.ts";
import { extendBoundariesHash, NO_BOUNDARIES } from "../crypto/boundary.ts";
import { boundaryCodec } from "../types/blocks/boundary.ts";
import { boundariesRoute, membersRoute } from "../types/members/routes.ts";
import { blockRoute } from "../types/rpc/chain.ts";
import { statusRoute } from "../types/rpc/status.ts";
import { type Infer, select } from "../types/schema/index.ts";

const statusSchema = select(statusRoute.response, ["finalHeight", "finalHash", "epoch?"]);
const blockSchema = select(blockRoute.response, ["timeMs"]);
const boundariesSchema = select(boundariesRoute.response, ["boundaries"]);
const membersSchema = select(membersRoute.response, ["epoch", "validatorSetHash"]);

export function addCheckpoint(program: Command): void {
  program
    .command("checkpoint")
    .description("Print the newest final block of a node that you trust, as the checkpoint for the configuration of a new node.")
    .option("--client", "print the validator set and the time instead, for a light client or a gateway")
    .addOption(nodeOption())
    .action(async (options: NodeChoice & JsonChoice & { readonly client?: true }) => {
      const status = await fetchAs(options, "status", statusSchema);
      if (status.finalHeight === 0) throw new CommandFailure("usage", "nothing is final there yet: a new node can start from genesis");
      if (options.client !== true) {
        const checkpoint = await nodeCheckpoint(options, status);
        const text = `Add this to the configuration of the new node:\n\n"checkpoint": ${JSON.stringify(checkpoint, undefined, 2)}`;
        return printResult({ checkpoint }, { json: options.json, text });
      }
      const checkpoint = await clientCheckpoint(options, status.finalHeight);
      const flag = `--checkpoint ${checkpoint.epoch}:${checkpoint.validatorSetHash}:${checkpoint.timeMs}`;
      const text = `For a client's options:\n\n"checkpoint": ${JSON.stringify(checkpoint, undefined, 2)}\n\nFor a command:\n\n${flag}`;
      printResult({ checkpoint }, { json: options.json, text });
    });
}

/** The block, and the boundaries that lead to the epoch of the next one. The validator set of the first epoch is in the genesis. */
async function nodeCheckpoint(options: NodeChoice, { finalHeight: height, finalHash: hash, epoch = 0 }: Infer<typeof statusSchema>) {
  let boundariesHash = NO_BOUNDARIES;
  let shown: Uint8Array[] = [];
  for (let ended = 0; ended < epoch; ended++) {
    if (shown.length === 0) shown = [...(await fetchAs(options, `boundaries?from=${ended}`, boundariesSchema)).boundaries];
    const proof = boundaryCodec.decode(shown.shift() ?? new Uint8Array(0));
    if (!proof.ok || proof.value.closing.epoch !== ended)
      throw new CommandFailure("environment", `${nameOf(options.node)} does not show how epoch ${ended} ended; ask again`);
    boundariesHash = extendBoundariesHash(boundariesHash, proof.value);
  }
  return epoch === 0 ? { height, hash } : { height, hash, epoch, boundariesHash };
}

/** The time is that of the node's newest block, since the node may be behind. The set is asked for afterwards, so it is no older than that. */
export async function clientCheckpoint(options: NodeChoice, height: number): Promise<Checkpoint> {
  const { timeMs } = await fetchAs(options, `blocks/${height}`, blockSchema);
  return { ...(await fetchAs(options, "members", membersSchema)), timeMs };
}
