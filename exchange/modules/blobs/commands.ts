/** `sealstone blob put`, `get` and `sample`. */

import { stat, writeFile } from "node:fs/promises";
import { messageOf, usageFailure } from "../../../command/failure.ts";
import { integerOf } from "../../../command/options.ts";
import { type JsonChoice, printResult } from "../../../command/result.ts";
import { clientOf, orFail, sent, type TrustChoice, withTrustOptions } from "../../../command/sdk/client.ts";
import type { ModuleCommands } from "../../../command/sdk/commands.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../command/sdk/testnet_account.ts";
import { readWithin } from "../../../storage/files/read_within.ts";
import { blobs } from "./client/index.ts";
import { loadErasureCode } from "./node/erasure_code.ts";
import { BLOB_BYTES_MAX, SAMPLING_BITS } from "./wire/layout.ts";

type ReadChoice = TrustChoice & JsonChoice;

export const commands: ModuleCommands = {
  planDefaults: ({ feePerTransaction }) => ({ feePerKib: BigInt(feePerTransaction), certifyMs: 60_000, keepMs: 86_400_000 }),
  add(program) {
    const parent = program.command("blob").description("data that validators store in pieces");
    withTrustOptions(parent.command("put"))
      .description("have the validators store a file of up to 1 MiB, and append it to a namespace")
      .argument("<namespace>", "one that you may write")
      .argument("<file>", "its bytes are stored unchanged")
      .option("--seed-file <file>", "your key, as `sealstone account create` makes it; default: SEALSTONE_SEED")
      .addOption(fromOption())
      .action(put);
    withTrustOptions(parent.command("get"))
      .description("rebuild a blob from proven pieces")
      .argument("<number>", "the blob")
      .argument("<file>", "where to write it; it must not exist")
      .action((number: string, file: string, choice: ReadChoice) => orFail(get(numberOf(number), file, choice)));
    withTrustOptions(parent.command("sample"))
      .description("check that a blob is available, by verifying a few pieces drawn at random")
      .argument("<number>", "the blob")
      .action((number: string, choice: ReadChoice) => orFail(sample(numberOf(number), choice)));
  },
  examples: {
    blob: ["blob put my-rollup batch.bin --from 0", "blob sample 1"],
    "blob put": ["blob put my-rollup batch.bin --from 0", "blob put my-rollup batch.bin --seed-file sequencer.seed"],
    "blob get": ["blob get 1 copy.bin"],
    "blob sample": ["blob sample 1", "blob sample 1 --chain CHAIN_ID"],
  },
};

const numberOf = (text: string): number => integerOf(text, { name: "the number", min: 1, max: Number.MAX_SAFE_INTEGER, fallback: 1 });

async function put(name: string, file: string, choice: ReadChoice & SignerChoice): Promise<void> {
  const unreadable = (error: unknown): never => {
    throw usageFailure(`the file ${JSON.stringify(file)} cannot be read: ${messageOf(error)}`);
  };
  const { size: bytes } = await stat(file).catch(unreadable);
  if (bytes > BLOB_BYTES_MAX) throw usageFailure(`${JSON.stringify(file)} has ${bytes} bytes, and a blob has at most ${BLOB_BYTES_MAX}`);
  const data = await readWithin(file, BLOB_BYTES_MAX).catch(unreadable);
  const client = clientOf(choice, await readSigner(choice)).use(blobs(await loadErasureCode()));
  const { receipt, ...blob } = await sent(client.blobs.put(name, data));
  const text = `Block ${receipt.height}: blob ${blob.number} of ${blob.size} bytes is certified, and stands in ${name}`;
  printResult({ ...blob, hash: receipt.hash, height: receipt.height }, { json: choice.json, text, pipe: "text" });
}

async function get(number: number, file: string, choice: ReadChoice): Promise<void> {
  const client = clientOf(choice).use(blobs(await loadErasureCode()));
  const { blob, data, isVoid } = await client.blobs.get(number);
  await writeFile(file, data, { flag: "wx" }).catch((error: unknown) => {
    throw usageFailure(`the file ${JSON.stringify(file)} cannot be created: ${messageOf(error)}`);
  });
  const text = isVoid
    ? `Blob ${number} is void: its sender encoded it badly, so it counts as empty for every reader. ${file} is empty.`
    : `Wrote the ${data.length} bytes of blob ${number} to ${file}, verified against its root.`;
  printResult({ ...blob, isVoid, file }, { json: choice.json, text, pipe: "text" });
}

async function sample(number: number, choice: ReadChoice): Promise<void> {
  const { blob, indices, bytes } = await clientOf(choice).use(blobs()).blobs.sample(number);
  const text =
    `Blob ${number} is available: ${indices.length} of its ${blob.pieces} pieces, drawn at random, verify (${bytes} bytes).\n` +
    `A blob that cannot be rebuilt passes at most once in 2^${SAMPLING_BITS} tries.`;
  printResult({ ...blob, indices, bytes }, { json: choice.json, text, pipe: "text" });
}
