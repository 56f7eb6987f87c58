/** Puts blobs of 1 MiB on a testnet. At the end it reads each back through another validator, and compares it with what was put (DA11). */

import { randomBytes } from "node:crypto";
import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import { usageFailure } from "../../../../../command/failure.ts";
import { useHashPairs } from "../../../../../crypto/hashes.ts";
import { ANYBODY, namespaces } from "../../../../../modules/namespaces/api.ts";
import { moduleCheckOf } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, readValue } from "../../../../../testnet/modules/senders.ts";
import { bytesEqual } from "../../../../../types/bytes.ts";
import { blobs } from "../../api.ts";
import { type ErasureCode, encodeBlob } from "../../crypto/coding.ts";
import { loadErasureCode } from "../../node/erasure_code.ts";
import { BLOB_BYTES_MAX, VALIDATORS_MIN } from "../../wire/layout.ts";
import { announceBlob, certifyBlob, type NumberedBlob, readBlob } from "./steps.ts";

export interface BlobSettings {
  readonly mibPerSecond: number;
}

export interface BlobsSummary {
  readonly certified: number;
  /** Of those, the ones that a reader has rebuilt from 1,024 proven chunks, and that equal what was put. */
  readonly rebuilt: number;
  /** Those that it found badly encoded. The senders encode all correctly. */
  readonly void: number;
  /** The most that one validator stores, proofs included, for each byte of the blobs that it has chunks of. */
  readonly storedShare: number | null;
  /** Certified, over the time from the first announcement to the last certificate, or to the end of the run if that is later. */
  readonly mibPerSecond: number;
}

interface Run {
  readonly context: ModuleContext;
  readonly code: ErasureCode;
  /** Each blob is this, with its own count at the beginning. */
  readonly noise: Uint8Array;
  /** Empty on a testnet that stays up, where it would grow without end. */
  readonly certified: { readonly blob: NumberedBlob; readonly count: number }[];
  readonly errors: Map<string, number>;
}

const NAME = "blobs";
const EVERY_MS = 20;
const IN_FLIGHT_MAX = 16;

export async function startBlobs({ mibPerSecond }: BlobSettings, context: ModuleContext): Promise<ModuleRun> {
  const run: Run = { context, code: await loadErasureCode(), noise: randomBytes(BLOB_BYTES_MAX), certified: [], errors: new Map() };
  useHashPairs((await import("../../../../../ledger/tables/pair_hasher_native.ts").catch(() => undefined))?.nativePairHasher.hashPairs);
  const senders = createSenders(context);
  const clients = context.accounts.map((account) => senders.clientOf(account).use(namespaces).use(blobs));
  const [owner] = clients as [(typeof clients)[number]];
  await senders.require(owner, [owner.namespaces.operations.open({ name: NAME, writer: ANYBODY })], ["nameTaken"]);
  if (readValue(await owner.blobs.status({}))?.pieces === 0)
    throw usageFailure(`--workload blobs needs at least ${VALIDATORS_MIN} validators`);
  const span = { fromMs: context.nowMs(), untilMs: 0 };
  let [begun, inFlight, transactions] = [0, 0, 0];

  async function putNext(): Promise<void> {
    const count = begun++;
    inFlight++;
    const result = await put(run, clients[count % clients.length] as Client, count).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      return error.reason;
    });
    inFlight--;
    transactions += result === "certified" ? 2 : 0;
    if (result !== "certified") run.errors.set(result, (run.errors.get(result) ?? 0) + 1);
  }

  const isDue = (): boolean => inFlight < IN_FLIGHT_MAX && begun <= (mibPerSecond * (context.nowMs() - span.fromMs)) / 1_000;
  senders.repeat(EVERY_MS, () => Promise.resolve(isDue() && senders.own(putNext())));
  context.say(`${clients.length} senders put ${mibPerSecond} blobs of 1 MiB a second`);
  return {
    openTransactions: () => senders.executed + transactions,
    async stop() {
      await senders.stop();
      span.untilMs ||= context.nowMs();
    },
    conclude: () => summarize(run, span.untilMs - span.fromMs),
  };
}

function dataOf({ noise }: Run, count: number): Uint8Array {
  const data = new Uint8Array(noise);
  new DataView(data.buffer).setUint32(0, count);
  return data;
}

function urlAt({ context }: Run, count: number): string {
  const targets = context.targets();
  return targets[count % targets.length]?.rpc ?? "";
}

async function put(run: Run, client: Client, count: number): Promise<string> {
  const status = await client.use(blobs).blobs.status({});
  if (!status.ok || status.value === undefined || status.value.pieces === 0) return "noStatus";
  const tree = encodeBlob(run.code, dataOf(run, count), status.value.pieces);
  const blob = await announceBlob(client, { name: NAME, size: BLOB_BYTES_MAX, epoch: status.value.epoch, tree });
  if (blob === undefined) return "noNumber";
  const first = await certifyBlob(client, urlAt(run, count), blob, tree);
  const result = first === "silent" ? await certifyBlob(client, urlAt(run, count + 1), blob, tree) : first;
  if (result === "certified" && run.context.isMeasured) run.certified.push({ blob, count });
  return result;
}

async function storedShareAt(url: string): Promise<readonly number[]> {
  const metrics = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(5_000) }).then(
    (response) => response.text(),
    () => "",
  );
  const [count = 0, bytes = 0] = ["stored", "stored_bytes"].map((name) =>
    Number(new RegExp(`^sealstone_blobs_${name}\\b\\S* (\\S+)$`, "m").exec(metrics)?.[1] ?? 0),
  );
  return count === 0 ? [] : [bytes / count / BLOB_BYTES_MAX];
}

async function summarize(run: Run, durationMs: number): Promise<ModuleReport> {
  const { certified, errors } = run;
  let [rebuilt, voids, others] = [0, 0, 0];
  for (const { blob, count } of certified) {
    const result = await readBlob(run.code, urlAt(run, count + 1), blob);
    if (result === "void") voids++;
    else if (typeof result !== "string" && bytesEqual(result, dataOf(run, count))) rebuilt++;
    else if (typeof result !== "string") others++;
  }
  const shares = (await Promise.all(run.context.targets().map(({ rpc }) => storedShareAt(rpc)))).flat();
  const storedShare = shares.length === 0 ? null : Number(Math.max(...shares).toFixed(3));
  const mibPerSecond = Number(((1_000 * certified.length) / Math.max(1, durationMs)).toFixed(2));
  const summary: BlobsSummary = { certified: certified.length, rebuilt, void: voids, storedShare, mibPerSecond };
  const words = [
    `${certified.length} certified (${mibPerSecond} MiB/s), ${rebuilt} rebuilt, ${voids} void`,
    ...(rebuilt + voids === certified.length ? [] : [`${certified.length - rebuilt - voids} NOT readable`]),
    ...[...errors].map(([error, count]) => `${count} not certified (${error})`),
    ...(storedShare === null ? [] : [`a validator stores ${storedShare} of each`]),
  ];
  const check = moduleCheckOf(
    { name: "blobs.rebuilt", count: rebuilt, unit: "certified blobs" },
    {
      error: voids + others === 0 ? undefined : `${voids} certified blobs are void, and ${others} give other data`,
      unread: rebuilt === certified.length ? undefined : `${certified.length - rebuilt} certified blobs could not be read`,
    },
  );
  return { summary, text: words.join(", "), checks: [check] };
}
