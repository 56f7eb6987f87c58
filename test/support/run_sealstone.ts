/** Runs a small command of `sealstone` in the test's own process, and collects what it prints. */

import process from "node:process";
import { runProgram } from "../../cli/program.ts";
import { reportFailure } from "../../command/failure.ts";

/** `json` is the standard output, if that is JSON. What tap writes meanwhile passes, except with `--text`, whose output cannot be told from it. */
export async function runSealstone(...args: readonly string[]) {
  const { stdout, stderr } = process;
  const originals = [stdout.write, stderr.write] as const;
  const printed = { stdout: "", stderr: "" };
  stdout.write = (text, onWritten) => {
    if (!args.includes("--text") && !/^(\{|Usage:|\nMaturity|\nErrors|\nExamples|\nBeside the fee)/.test(String(text)))
      return originals[0].call(stdout, text);
    printed.stdout += String(text);
    if (typeof onWritten === "function") onWritten();
    return true;
  };
  stderr.write = (text) => {
    printed.stderr += String(text);
    return true;
  };
  try {
    const code = await runProgram(args).catch(reportFailure);
    return { code, ...printed, json: printed.stdout.startsWith("{") ? JSON.parse(printed.stdout) : undefined };
  } finally {
    [stdout.write, stderr.write] = originals;
  }
}
