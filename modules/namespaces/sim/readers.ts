/** SQ8 on real processes: the SDK follows each namespace while faults happen. Each round resumes from a cursor with a new client, whose
 *  first node lies. */

import { setTimeout as pause } from "node:timers/promises";
import type { RealNodes } from "../../../chaos/workload/module_workload.ts";
import { createClient } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { namespace } from "../client/index.ts";
import type { BundleTally } from "./bundle_tally.ts";
import { createLiar, LIES } from "./liar.ts";
import { modelHead, ZERO } from "./model.ts";

export interface Readers {
  /** How many pages the lying node has changed. */
  liesTold: number;
}

const ROUND_MS = 400;
const DEADLINE_MS = 2_000;
/** Honest nodes may be down or behind, may have joined by state sync, or may not have the namespace yet. Then only the liar is left. */
const NO_VIOLATION = [
  ...["unanswered", "behind", "stale", "notCertified", "wrongEpoch", "replacedValidators"],
  ...["moduleInactive", "namespaceNotFound", "pruned", "wrongEntries"],
];

export async function readUntilAborted(
  { chainId, urls, signal, report }: RealNodes,
  { names, tally, readers }: { readonly names: readonly string[]; readonly tally: BundleTally; readonly readers: Readers },
): Promise<void> {
  const { suite: bls } = await loadBlsBackend();
  const logs = names.map((name) => ({ name, count: 0, head: ZERO, cursor: undefined as string | undefined }));
  let url: readonly string[] = [];
  const liar = createLiar((asked) => asked.startsWith(`${url[0]}/`), Object.values(LIES));

  async function read(log: (typeof logs)[number]): Promise<void> {
    const options = { url, chainId, checkpoint: "genesis", bls, deadlineMs: DEADLINE_MS, requestDeadlineMs: DEADLINE_MS } as const;
    const reader = createClient({ ...options, fetch: liar.fetch }).use(namespace).namespace;
    const record = await reader.show(log.name, { signal });
    const round = AbortSignal.any([signal, AbortSignal.timeout(2 * DEADLINE_MS)]);
    for await (const entry of reader.follow(log.name, { after: log.cursor, isLive: false, minHeight: record?.height, signal: round })) {
      const error = entry.index === log.count ? tally.see(log.name, entry) : `entry ${entry.index} came in place of entry ${log.count}`;
      if (error !== undefined) report(`SQ8: ${error}.`);
      Object.assign(log, { count: log.count + 1, head: modelHead(log.head, entry), cursor: entry.cursor });
      if (log.count === record?.count && log.head !== record.head)
        report(`SQ8: the entries of "${log.name}" do not have its certified head.`);
    }
  }

  for (; !signal.aborted; await pause(ROUND_MS)) {
    url = urls();
    for (const log of url.length === 0 ? [] : logs) {
      await read(log).catch((error: unknown) => {
        if (!(error instanceof ClientError)) throw error;
        if (!NO_VIOLATION.includes(error.reason)) report(`SQ3: ${error.message}`);
      });
    }
    readers.liesTold = liar.told;
    if (tally.failedButSeen > 0) report("SQ4: a follower has seen a part of a bundle that failed.");
  }
}
