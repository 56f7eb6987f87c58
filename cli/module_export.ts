/** `sealstone module NAME export`: writes an application's SQL database to a file (QL12). */

import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import process from "node:process";
import type { Command } from "commander";
import { readDatabase } from "../client/modules/database_file.ts";
import { createRouteCaller } from "../client/route_caller.ts";
import { CommandFailure, messageOf, usageFailure } from "../command/failure.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import { answered, baseUrlOf, type NodeChoice, REQUEST_DEADLINE_MS } from "../command/sdk/node_option.ts";
import type { ModuleApi } from "../types/modules/declaration.ts";

export interface ExportSource extends NodeChoice, JsonChoice {
  readonly api: ModuleApi;
  /** The node's height when the command began. */
  readonly height: number;
}

const PATIENCE_MS = 30_000;

export function addExport(parent: Command, source: ExportSource): void {
  parent
    .command("export")
    .description("write the SQL database to a file that sqlite3 opens; it believes the node")
    .option("--out <file>", "a file that does not exist yet", `${source.api.name}.sqlite`)
    .action(async ({ out }: { readonly out: string }) => {
      if (existsSync(out)) throw usageFailure(`${out} exists already; remove it, or name another file with --out`);
      const { height, bytes } = await exportTo(out, source);
      printResult({ file: out, height, bytes }, { json: source.json, text: `Wrote ${out}: ${bytes} bytes, as of height ${height}.` });
    });
}

/** The file appears only when it is complete. */
async function exportTo(out: string, source: ExportSource): Promise<{ height: number; bytes: number }> {
  const partial = `${out}.${process.pid}.part`;
  const call = createRouteCaller({ baseUrl: baseUrlOf(source.node), deadlineMs: REQUEST_DEADLINE_MS });
  let file: number | undefined;
  try {
    file = openSync(partial, "wx", 0o600);
    const onPart = (pages: Uint8Array): boolean => {
      writeFileSync(file as number, pages);
      return true;
    };
    const written = answered(
      await readDatabase(call, { api: source.api, minHeight: source.height, patienceMs: PATIENCE_MS, onPart }),
      source,
    );
    fsyncSync(file);
    renameSync(partial, out);
    return written;
  } catch (cause) {
    throw cause instanceof CommandFailure
      ? cause
      : new CommandFailure("environment", `cannot write ${out}: ${messageOf(cause)}`, { cause });
  } finally {
    if (file !== undefined) closeSync(file);
    if (file !== undefined) rmSync(partial, { force: true });
  }
}
