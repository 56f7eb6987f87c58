/** The user's file of a simulated builder. It runs on a real thread, and takes no simulated time beyond the plan's `buildMs`. */

import process from "node:process";
import { builderFileOf } from "../../chaos/scenario/builder_files.ts";
import type { BuilderPlan } from "../../chaos/scenario/manifest.ts";
import { FEE_ASSET } from "../../chaos/workload/genesis.ts";
import type { FileOptions } from "../../engine/builder/file_builder.ts";
import { createFailurePrinter } from "../../node/builder/failure_log.ts";
import { chainReaderOf, type OpenBuilderFile, openBuilderFile } from "../../node/builder/file_thread.ts";
import type { Application } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";

export interface DeskFile {
  /** Loads the file anew, as a node does when it starts. */
  open(): FileOptions;
  close(): void;
  readonly failureKinds: ReadonlySet<string>;
}

/** Undefined if the builder has no file. */
export function createDeskFile(options: {
  readonly plan: BuilderPlan;
  readonly index: number;
  readonly application: () => Application | undefined;
}): DeskFile | undefined {
  const path = builderFileOf(options.plan);
  if (path === undefined) return undefined;
  const failureKinds = new Set<string>();
  const print = createFailurePrinter(`builder ${options.index}`, (text) => process.stderr.write(`${text}\n`));
  let file: OpenBuilderFile | undefined;
  return {
    open() {
      file?.close();
      file = openBuilderFile(path, { waitsForReload: true });
      return {
        file,
        feeAsset: FEE_ASSET,
        chain() {
          const application = options.application();
          assert(application !== undefined, "a builder builds while its node is up");
          return chainReaderOf(application, application as Parameters<typeof chainReaderOf>[1]);
        },
        onFailure(failure) {
          failureKinds.add(failure.kind);
          if (options.plan.fails !== true) print(failure);
        },
      };
    },
    close: () => file?.close(),
    failureKinds,
  };
}
