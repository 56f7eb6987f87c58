/** Rejects an unsupported runtime or operating system with one sentence. Entry points call it before they load anything else, so this
 *  file and its static imports must also run on old versions of Node. */

import process from "node:process";
import { CommandFailure, messageOf, reportFailure } from "../../command/failure.ts";
import { OWN_RUNTIME, type RuntimeName } from "../../command/paths.ts";
import { disableDebuggerSignal } from "../../command/signals.ts";
import { requireSupportedRuntime } from "../../command/versions.ts";

/** The prebuilt libsodium addon needs it. */
const GLIBC_MIN = { major: 2, minor: 33 } as const;
const SYSTEMS = `macOS, or Linux with glibc ${GLIBC_MIN.major}.${GLIBC_MIN.minor} or newer`;

export interface Platform {
  readonly runtime: RuntimeName;
  readonly version: string;
  /** As in `process.platform` and `process.arch`. */
  readonly system: string;
  readonly processor: string;
  /** Rejects if the native addon that every node needs does not load. */
  readonly loadAddon: () => Promise<unknown>;
  /** Undefined if the C library is not glibc. */
  readonly glibcVersion: () => string | undefined;
}

const OWN_PLATFORM: Platform = {
  runtime: OWN_RUNTIME,
  version: process.versions[OWN_RUNTIME] ?? "",
  system: process.platform,
  processor: process.arch,
  loadAddon: () => import("../../crypto/ed25519_sodium.ts"),
  glibcVersion: () => (process.report.getReport() as { header?: { glibcVersionRuntime?: string } }).header?.glibcVersionRuntime,
};

/** Throws CommandFailure "environment". The C library is checked by whether the addon loads, so a system that works is never refused. */
export async function requireSupportedPlatform(platform: Platform = OWN_PLATFORM): Promise<void> {
  const { runtime, version, system } = platform;
  requireSupportedRuntime(runtime, version);
  if (system === "win32") throw unsupported(SYSTEMS, "this is Windows, where it runs only inside WSL 2");
  try {
    await platform.loadAddon();
  } catch (cause) {
    const reason = reasonOf(cause);
    if (reason instanceof Error && reason.name === "NotCapable")
      throw unsupported("more permissions", `Deno has refused one (${reason.message})`, cause);
    throw unsupported(SYSTEMS, describeSystem(platform, reason), cause);
  }
}

/** For the entry point of a command: prints the sentence and ends the process, also if its debugger cannot be disabled (Z5). */
export async function exitIfUnsupported(): Promise<void> {
  await requireSupportedPlatform()
    .then(disableDebuggerSignal)
    .catch((error: unknown) => process.exit(reportFailure(error)));
}

/** The addon's loader wraps the runtime's error. */
const reasonOf = (error: unknown): unknown => (error instanceof Error && error.cause !== undefined ? error.cause : error);

function describeSystem({ system, processor, glibcVersion }: Platform, error: unknown): string {
  if (system === "linux") {
    const glibc = glibcVersion();
    if (glibc === undefined) return "this Linux has another C library, such as Alpine's musl";
    const [major = 0, minor = 0] = glibc.split(".").map(Number);
    if (major === GLIBC_MIN.major ? minor < GLIBC_MIN.minor : major < GLIBC_MIN.major) return `this Linux has glibc ${glibc}`;
  }
  const reason = messageOf(error).split("\n")[0];
  return `its native libsodium addon does not load on this ${system}-${processor} system (${reason})`;
}

const unsupported = (needed: string, found: string, cause?: unknown): CommandFailure =>
  new CommandFailure("environment", `Sealstone needs ${needed}, but ${found}.`, cause === undefined ? {} : { cause });
