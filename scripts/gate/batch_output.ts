/** Divides what the process of a batch has printed among its files, so that each reads as if it had run alone. */

import type { ProcessResult } from "./processes.ts";

/** Lists the files, one on each line. They are not arguments, because tap names its temporary folders after those. */
export const BATCH_VARIABLE = "SEALSTONE_BATCH";
/** Before each file, on both streams, followed by its path. */
export const BEGIN_MARK = "# batch begins ";
/** After each file that came to its end, followed by its milliseconds. */
export const END_MARK = "# batch ends ";
export const LEAK_EXIT_CODE = 86;

export interface BatchPart extends ProcessResult {
  readonly file: string;
}

/** One part for each file that began. The file in which the process ended gets its exit code, which is then never 0. */
export function splitBatch(batch: ProcessResult): BatchPart[] {
  const errors = new Map(sectionsOf(batch.stderr));
  let restMs = batch.durationMs;
  return sectionsOf(batch.stdout).map(([file, text]) => {
    const [output = "", end] = text.split(`\n${END_MARK}`);
    const part = { file, stdout: tapOf(output), stderr: errors.get(file) ?? "" };
    if (end === undefined) return { ...batch, ...part, exitCode: batch.exitCode === 0 ? 1 : batch.exitCode, durationMs: restMs };
    const durationMs = Number.parseInt(end, 10);
    restMs -= durationMs;
    // The subtest can fail outside of its own TAP, as when an error is thrown after its end.
    return { ...part, exitCode: /^not ok/m.test(output) ? 1 : 0, isOverdue: false, durationMs };
  });
}

function sectionsOf(stream: string): [file: string, text: string][] {
  const [, ...sections] = stream.split(`\n${BEGIN_MARK}`);
  return sections.map((section) => [section.slice(0, section.indexOf("\n")), section.slice(section.indexOf("\n") + 1)]);
}

/** Takes the file's subtest out of the root's TAP. The root's own lines become comments, so that they are shown and not counted. */
function tapOf(output: string): string {
  const lines = output.split("\n").filter((line) => !/^(# Subtest: |ok \d+ - |$)/.test(line));
  return `${lines.map((line) => (line.startsWith("    ") ? line.slice(4) : `# ${line}`)).join("\n")}\n`;
}
