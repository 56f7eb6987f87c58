/** DA11 on real processes: validators lose the chunks of blobs, and a sender encodes one badly. Both need the erasure code. */

import { readdirSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { createStream } from "../../../../../chaos/trace/streams.ts";
import { createClient } from "../../../../../client/modules/client.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import { createEd25519Signer } from "../../../../../crypto/ed25519_sodium.ts";
import { ANYBODY, namespaces } from "../../../../../modules/namespaces/api.ts";
import type { ProcessScenario, Stage } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { isSoon, until } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { assert } from "../../../../../types/assert.ts";
import { bytesEqual } from "../../../../../types/bytes.ts";
import { wholeTreeOf } from "../../crypto/chunk_tree.ts";
import { type ErasureCode, encodeBlob } from "../../crypto/coding.ts";
import { loadErasureCode, requireErasureCode } from "../../node/erasure_code.ts";
import { chunksOf } from "../../wire/layout.ts";
import { announceBlob, certifyBlob, type NumberedBlob, readBlob, sampleBlob } from "./steps.ts";

const NAME = "blobs";
const BLOB_BYTES = 300_000;
const SHARED = {
  validators: 4,
  takesCheckout: false,
  loadedModule: "blobs",
  parameters: { certifyMs: 60_000, keepMs: 3_600_000 },
} as const;

const withhold: ProcessScenario = {
  ...SHARED,
  name: "withhold",
  purpose: "Validators lose their pieces of blobs, and restore them: all still read and sample. When three lose them, sampling must fail.",
  prepare: () =>
    scriptOf(async (stage, { put, expect }) => {
      await stage.act("kill V3, so that a bare quorum signs", [3], processCommand("kill", 3));
      const [first, second] = [await put(), await put()];
      await stage.act("restart V3", [3], processCommand("restart", 3));
      await stage.act("kill and restart V1", [1], processCommand("kill", 1), processCommand("restart", 1));
      await loseChunks(stage, 0);
      await stage.goOn();
      for (const blob of [first, second]) await expect(blob, { read: "same", sampled: ["passed"] });
      // DA15: from here on, only restored chunks are left.
      await until("V0 and V3 have restored their pieces", async () => [0, 3].every((each) => chunkFilesOf(stage, each).length === 2));
      for (const validator of [1, 2]) await loseChunks(stage, validator);
      await expect(second, { read: "same", sampled: ["passed"] });
      // Nodes still have what they have rebuilt of the others.
      const third = await put();
      await until("all have the new blob", async () => [0, 1, 2, 3].every((each) => hasChunks(stage, each, third)));
      for (const validator of [0, 1, 2]) await loseChunks(stage, validator);
      await expect(third, { read: "unavailable", sampled: ["unavailable"] });
    }),
};

const badBlob: ProcessScenario = {
  ...SHARED,
  name: "bad_blob",
  purpose: "One parity bit of a blob is wrong: it is void for every reader, whichever validators serve it, and the next blob is read.",
  prepare: () =>
    scriptOf(async (stage, { put, expect }) => {
      const [bad, good] = [await put((pieces) => pieces.with(-1, (pieces.at(-1) as number) ^ 1)), await put()];
      stage.count("a sender encodes a blob badly", { count: 1, unit: "certified blobs" });
      await stage.goOn();
      await expect(bad, { read: "void", sampled: ["passed", "void"] });
      // V3 holds the wrong bit, so no reader sees it from here on.
      await stage.act("kill V3", [3], processCommand("kill", 3));
      await expect(bad, { read: "void", sampled: ["passed", "void"] });
      await expect(good, { read: "same", sampled: ["passed"] });
      await stage.act("restart V3", [3], processCommand("restart", 3));
      await stage.goOn();
    }),
};

type PutBlob = NumberedBlob & { readonly data: Uint8Array };

interface Blobs {
  put(change?: (pieces: Uint8Array) => Uint8Array): Promise<PutBlob>;
  /** Reads and samples it at every validator that is up. */
  expect(blob: PutBlob, expected: { readonly read: string; readonly sampled: readonly string[] }): Promise<void>;
}

const processCommand = (act: "kill" | "restart", validator: number) => ({ type: "process", act, validator });

const urlsOf = async (stage: Stage): Promise<readonly string[]> =>
  (await stage.status()).validators.flatMap(({ state, rpc }) => (state === "up" && rpc !== null ? rpc : []));

function scriptOf(tell: (stage: Stage, blobs: Blobs) => Promise<void>): ReturnType<ProcessScenario["prepare"]> {
  requireErasureCode();
  return { tell: async (stage) => tell(stage, await blobsOf(stage, await loadErasureCode())) };
}

async function blobsOf(stage: Stage, code: ErasureCode): Promise<Blobs> {
  const { genesis, devAccounts = [], accounts } = stage.files;
  const [[url], [sender], stream] = [await urlsOf(stage), [...devAccounts, ...accounts], createStream(0, "blobs")];
  assert(url !== undefined && sender !== undefined, "a started testnet has a validator and an account");
  const client = createClient({ url, account: { id: sender.account, sign: createEd25519Signer(sender.seed) } });
  await client.send([client.use(namespaces).namespaces.operations.open({ name: NAME, writer: ANYBODY })], { urgent: true });
  return {
    async put(change = (same) => same) {
      const [data, pieces] = [stream.bytes(BLOB_BYTES), chunksOf(genesis.validators)];
      const tree = wholeTreeOf({ size: BLOB_BYTES, pieces }, change(encodeBlob(code, data, pieces).data));
      const blob = await announceBlob(client, { name: NAME, size: BLOB_BYTES, epoch: genesis.epoch, tree });
      const result = blob === undefined ? "noNumber" : await whenAnswered(() => certifyBlob(client, url, blob, tree));
      if (blob === undefined || result !== "certified") throw new CommandFailure("liveness", `a blob was not certified: ${result}`);
      return { ...blob, data };
    },
    async expect(blob, expected) {
      await stage.act(`read and sample blob ${blob.number} at every validator`, []);
      const urls = await urlsOf(stage);
      for (const at of urls) {
        const [result, sampled] = [await whenAnswered(() => readBlob(code, at, blob)), await whenAnswered(() => sampleBlob(at, blob))];
        const read = typeof result === "string" ? result : bytesEqual(result, blob.data) ? "same" : "other data";
        if (read === expected.read && expected.sampled.includes(sampled)) continue;
        const detail = `DA11: at ${at}, reading blob ${blob.number} gives "${read}" and sampling "${sampled}"`;
        throw new CommandFailure("liveness", `${detail}; expected are "${expected.read}" and "${expected.sampled.join('" or "')}"`);
      }
      stage.check({ name: "blobs.readings", count: urls.length, unit: "readings", isRequired: true });
    },
  };
}

/** CF19: asks again while the node is busy or does not respond in time. Returns the last result if that never ends. */
export async function whenAnswered<Result>(step: () => Promise<Result>, waitMsMax?: number): Promise<Result> {
  let result: Result | undefined;
  await isSoon(async () => {
    result = await step();
    return result !== "busy" && result !== "silent";
  }, waitMsMax);
  return result as Result;
}

function chunkFilesOf(stage: Stage, validator: number): readonly string[] {
  const data = join(dirname(stage.files.validators[validator]?.configPath ?? ""), "data");
  const folder = readdirSync(data).find((name) => name.startsWith("blobs-"));
  assert(folder !== undefined, "a validator with blobs has a directory for them");
  return readdirSync(join(data, folder)).flatMap((name) => (/^\d+-\d+$/.test(name) ? join(data, folder, name) : []));
}

const hasChunks = (stage: Stage, validator: number, { number }: PutBlob): boolean =>
  chunkFilesOf(stage, validator).some((file) => basename(file).startsWith(`${number}-`));

async function loseChunks(stage: Stage, validator: number): Promise<void> {
  await stage.act(`V${validator} loses its pieces`, [validator]);
  const names = chunkFilesOf(stage, validator);
  for (const name of names) rmSync(name);
  stage.count(`V${validator} loses its pieces`, { count: names.length, unit: "files removed" });
}

export const chaos: readonly ProcessScenario[] = [withhold, badBlob];
