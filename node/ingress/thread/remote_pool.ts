/** Starts the admission thread (part.ts), and stands in for its signature workers on the main thread. A job counts as waiting until its
 *  result is here, so the bounds of signature_workers.ts hold for both queues of the port (W16). */

import { assert } from "../../../types/assert.ts";
import { HashColumn } from "../../../types/collections/hash_column.ts";
import { type Packed, pack } from "../../../types/transactions/packed.ts";
import { MESSAGE_BYTES } from "../../threads/port.ts";
import type { Threads } from "../../threads/threads.ts";
import { type CheckOutcome, VALID } from "../signature_ring.ts";
import type { Load } from "../source_windows.ts";
import { createTableSetup, TableState } from "../table_state.ts";
import type { VerifierPool, VerifierPoolOptions } from "../verifiers.ts";
import { type AdmissionJob, type AdmissionReport, type AdmissionSetup, type JobResult, packChecks } from "./messages.ts";

/** More than the ordinary and the urgent queue hold together. */
const PORT_BYTES_MAX = 128 * 1024 * 1024;

export function startRemotePool(threads: Pick<Threads, "start">, options: VerifierPoolOptions): VerifierPool {
  const { count, batchDeadlineMs, busyCells } = options;
  const tableSetup = options.hasTables === true && count > 0 ? createTableSetup(count) : undefined;
  const reportCount = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const takesSealed = options.checkSeal !== undefined;
  const { port, stop } = threads.start<AdmissionSetup, readonly AdmissionJob[], AdmissionReport>({
    name: "admission",
    setup: { count, batchDeadlineMs, busyCells, tableSetup, reportCount, takesSealed, workerFile: options.workerFile.href },
    bytesMax: PORT_BYTES_MAX,
  });
  const open = new Map<number, Load & { readonly done: (result: JobResult) => void }>();
  const waiting = { count: 0, bytes: 0 };
  const counts = { worker: 0, inline: 0 };
  const unsent: AdmissionJob[] = [];
  const unsentBuffers: ArrayBuffer[] = [];
  let nextId = 0;
  let receivedCount = 0;
  let progressAtMs = 0;

  function send(job: AdmissionJob, { bytes }: Packed, checkCount: number, done: (result: JobResult) => void): void {
    if (open.size === 0) progressAtMs = performance.now();
    open.set(job.id, { count: checkCount, bytes: MESSAGE_BYTES + bytes.length, done });
    waiting.count += checkCount;
    waiting.bytes += MESSAGE_BYTES + bytes.length;
    unsentBuffers.push(bytes.buffer);
    if (unsent.push(job) === 1) queueMicrotask(flush);
  }

  /** Jobs that begin together go in one message, since each message may have to wake the thread. */
  function flush(): void {
    if (unsent.length === 0) return;
    const transfer = unsentBuffers.splice(0);
    port.send(unsent.splice(0), { bytes: transfer.reduce((sum, { byteLength }) => sum + byteLength, 0), transfer });
  }

  port.listen((report) => {
    receivedCount = (receivedCount + 1) | 0;
    progressAtMs = performance.now();
    Object.assign(counts, report.counts);
    for (const event of report.events) options.onEvent(event);
    for (const result of report.results) {
      const job = open.get(result.id);
      assert(job !== undefined, "W16: a job has one result");
      open.delete(result.id);
      waiting.count -= job.count;
      waiting.bytes -= job.bytes;
      job.done(result);
    }
  });

  return {
    enqueue(all, done, urgency) {
      if (all.length === 0) return done([]);
      const checks = packChecks(all);
      send({ type: "checks", id: nextId++, urgency, checks }, checks, all.length, ({ others }) => {
        const verdicts = new Array<CheckOutcome>(all.length).fill(VALID);
        for (const [position, verdict] of others) verdicts[position] = verdict;
        done(verdicts);
      });
    },
    enqueueBatch({ transactions: all, isSigned }, done, urgency) {
      const transactions = pack(all);
      send(
        { type: "batch", id: nextId++, urgency, transactions, isSigned },
        transactions,
        isSigned ? all.length : 0,
        ({ others, hashes }) => done({ hashes: new HashColumn(hashes as Uint8Array), isValid: others.length === 0 }),
      );
    },
    poll() {
      port.poll();
      flush();
    },
    waiting,
    counts,
    tables: tableSetup && new TableState(tableSetup),
    // A thread whose results the main thread has not read yet does not count as silent.
    silentMs: () => (open.size > 0 && Atomics.load(reportCount, 0) === receivedCount ? performance.now() - progressAtMs : 0),
    stop,
  };
}
