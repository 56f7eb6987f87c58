/** PF5: keeps what the worker reads about an account fresh. */

import { runTask } from "../../../../../client/dashboard/proof/prove.ts";
import { loadOn, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { watchAudited } from "../../../../../client/dashboard/watch_account.ts";
import type { ExitTask, TransfersTask } from "./tasks.ts";

/** The last result stays while the task fails. It is polled while `isUnderWay` holds. */
export function useOwnTask<Result extends { readonly ok: true }>(
  node: string,
  task: TransfersTask | ExitTask,
  { everyMs, isUnderWay }: { readonly everyMs: number; readonly isUnderWay?: (last: Result | undefined) => boolean },
): Result | undefined {
  const { account } = task;
  async function read(): Promise<Result | undefined> {
    const result = await runTask<Result>(node, task).catch(() => undefined);
    return result?.ok ? result : undefined;
  }
  const load = loadOn<Result>(read, (poll, shown) =>
    watchAudited(poll, { account, everyMs, isDue: () => isUnderWay?.(shown() ?? undefined) === true }),
  );
  return usePolled(account, load, everyMs).value ?? undefined;
}
