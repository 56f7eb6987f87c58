/** UP14: keeps why the last plan was dropped. The state holds no error text, and a start replays only the blocks after its snapshot, so
 *  the reason has a file of its own. */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../../command/failure.ts";
import { dropReasonOf } from "../../../ledger/upgrades/drop_reason.ts";
import { FILE_BYTES_MAX } from "../../../types/file_limits.ts";
import type { ModuleFailure } from "../../../types/modules/event.ts";
import { t } from "../../../types/schema/index.ts";
import { readTextFileSync } from "../../config/text_file.ts";
import type { ServiceContext } from "../../modules/service.ts";

const DROPPED_PLAN_FILE = "dropped_plan.json";

const recordSchema = t.object({ chainId: t.hash, height: t.u64, reason: t.string });

export interface DroppedPlan {
  note(height: number, failures: readonly ModuleFailure[]): void;
  /** Undefined if this node has not executed the block at that height. */
  reasonAt(height: number): string | undefined;
}

/** The file serves only people, so a failure to read or write it is logged and stops nothing. */
export function openDroppedPlan({ chainId, dataDirectory, log }: Pick<ServiceContext, "chainId" | "dataDirectory" | "log">): DroppedPlan {
  const path = join(dataDirectory, DROPPED_PLAN_FILE);
  function attempt<T>(run: () => T): T | undefined {
    try {
      return run();
    } catch (error) {
      log.warn({ path, error: messageOf(error) }, "the reason for a dropped plan is not kept across restarts");
      return undefined;
    }
  }
  let record = existsSync(path)
    ? attempt(() => recordSchema.read(JSON.parse(readTextFileSync(path, "the record", FILE_BYTES_MAX))))
    : undefined;
  return {
    note(height, failures) {
      const reason = dropReasonOf(failures);
      if (reason === undefined) return;
      record = { chainId, height, reason };
      attempt(() => writeFileSync(path, `${JSON.stringify(record)}\n`, { flush: true }));
    },
    reasonAt: (height) => (record?.chainId === chainId && record.height === height ? record.reason : undefined),
  };
}
