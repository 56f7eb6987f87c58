/** `sealstone checkpoint`: the newest final block of a node, for the configuration of another one (E25); or its validator set, for a client (CL9). */

import type { Command } from "commander";
import * as z from "zod";
import type { Checkpoint } from "../../client/index.ts";
import { extendBoundariesHash, NO_BOUNDARIES } from "../../crypto/boundary.ts";
import { fetchJson, type NodeChoice, nameOf, nodeOption } from "../../node/cli/node_option.ts";
import { CommandFailure } from "../../node/command/failure.ts";
import { printResult } from "../../node/command/options.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { fromHex } from "../../types/bytes.ts";

const statusSchema = z.object({ finalHeight: z.int(), finalHash: z.string(), epoch: z.int().default(0) });
const blockSchema = z.object({ timeMs: z.int() });
const boundariesSchema = z.object({ boundaries: z.array(z.string().regex(/^(?:[0-9a-f]{2})+$/)) });
const membersSchema = z.object({ epoch: z.int(), validatorSetHash: z.string() });

export function addCheckpoint(program: Command): void {
  program
    .command("checkpoint")
    .description('the newest final block of a node that you trust, for "checkpoint" in the configuration of a new one')
    .option("--client", "instead: its validator set and the time, for a light client, a gateway or a trader")
    .addOption(nodeOption())
    .action(async (options: NodeChoice & { readonly client?: true }) => {
      const status = await read(options, "status", statusSchema);
      if (status.finalHeight === 0) throw new CommandFailure("usage", "nothing is final there yet: a new node can begin with genesis");
      const checkpoint = options.client === true ? clientCheckpoint(options, status.finalHeight) : nodeCheckpoint(options, status);
      printResult({ checkpoint: await checkpoint });
    });
}

/** The block, and the boundaries that lead to the epoch of the next one. The validator set of the first epoch is in the genesis. */
async function nodeCheckpoint(options: NodeChoice, { finalHeight: height, finalHash: hash, epoch }: z.output<typeof statusSchema>) {
  let boundariesHash = NO_BOUNDARIES;
  let shown: string[] = [];
  for (let ended = 0; ended < epoch; ended++) {
    if (shown.length === 0) shown = (await read(options, `boundaries?from=${ended}`, boundariesSchema)).boundaries;
    const proof = boundaryCodec.decode(fromHex(shown.shift() ?? ""));
    if (!proof.ok || proof.value.closing.epoch !== ended)
      throw new CommandFailure("environment", `${nameOf(options.node)} does not show how epoch ${ended} ended; ask again`);
    boundariesHash = extendBoundariesHash(boundariesHash, proof.value);
  }
  return epoch === 0 ? { height, hash } : { height, hash, epoch, boundariesHash };
}

/** The time is that of the node's newest block, since the node may be behind. The set is asked for afterwards, so it is no older than that. */
async function clientCheckpoint(options: NodeChoice, height: number): Promise<Checkpoint> {
  const { timeMs } = await read(options, `blocks/${height}`, blockSchema);
  return { ...(await read(options, "members", membersSchema)), timeMs };
}

async function read<Value>(options: NodeChoice, path: string, schema: z.ZodType<Value>): Promise<Value> {
  const parsed = schema.safeParse(await fetchJson(options, path));
  if (parsed.success) return parsed.data;
  throw new CommandFailure("environment", `${nameOf(options.node)} does not answer /v1/${path} as a node does; is --node right?`);
}
