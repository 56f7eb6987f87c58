/** The built files of the dashboard, read once, and of the customers' site. In a checkout they are built on the first request, and rebuilt if a source file is newer. */

import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, extname, join, relative, sep } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";

export interface PageFile {
  readonly type: string;
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly gzip: Uint8Array<ArrayBuffer>;
  /** True if the file's name changes with its content, so that browsers may cache it. */
  readonly isLasting: boolean;
  readonly tag: string;
}

/** Keyed by path, without a leading slash. */
export type PageFiles = ReadonlyMap<string, PageFile>;

const SOURCE = join(PROJECT_ROOT, "scripts", "dashboard");
export const BUILT = join(PROJECT_ROOT, "client", "dashboard", "built");
/** Level 9 gains nothing on Node, and gives larger files on Deno. */
export const GZIP_LEVEL = 8;
const SITE_SOURCE = join(PROJECT_ROOT, "exchange", "scripts", "dashboard", "site");
export const BUILT_SITE = `${BUILT}_site`;
/** The folders with the dashboard's sources. */
const PARTS = ["client", "crypto", "exchange", "modules", "replicate", "scripts/dashboard", "types", "package-lock.json"];
const BUILD_MS_MAX = 120_000;
const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
};

let loading: Promise<PageFiles> | undefined;

/** Rejects with CommandFailure if the files are missing and cannot be built. The next call tries again. */
export function loadPage(): Promise<PageFiles> {
  loading ??= load().catch((error: unknown) => {
    loading = undefined;
    throw error;
  });
  return loading;
}

async function load(): Promise<PageFiles> {
  if (isStale(BUILT)) await buildPage(BUILT);
  const files = readdirSync(BUILT, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Map(
    files.map((entry) => {
      const path = join(entry.parentPath, entry.name);
      const name = relative(BUILT, path).split(sep).join("/");
      return [name, fileOf(name, new Uint8Array(readFileSync(path)))];
    }),
  );
}

function fileOf(name: string, bytes: Uint8Array<ArrayBuffer>): PageFile {
  return {
    type: TYPES[extname(name)] ?? "application/octet-stream",
    bytes,
    gzip: new Uint8Array(gzipSync(bytes, { level: GZIP_LEVEL })),
    isLasting: name.startsWith("assets/"),
    tag: `"${createHash("sha256").update(bytes).digest("hex").slice(0, 32)}"`,
  };
}

/** The folder with the files of the customers' site. Rejects with CommandFailure if they are missing and cannot be built. */
export async function builtSite(): Promise<string> {
  if (isStale(BUILT_SITE)) await buildSite(BUILT_SITE);
  return BUILT_SITE;
}

/** The npm package has no sources and ships the built files. */
function isStale(built: string): boolean {
  if (!existsSync(join(SOURCE, "index.html"))) return false;
  const builtMs = statSync(join(built, "index.html"), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return PARTS.some((part) => newestMs(join(PROJECT_ROOT, part)) > builtMs);
}

function newestMs(path: string): number {
  const stats = statSync(path);
  if (!stats.isDirectory()) return stats.mtimeMs;
  const names = readdirSync(path).filter((name) => !name.startsWith("built"));
  // The folder that contains the build output is always newer than that output, so its own time is ignored.
  return Math.max(path === dirname(BUILT) ? 0 : stats.mtimeMs, ...names.map((name) => newestMs(join(path, name))));
}

export const buildPage = (target: string): Promise<void> => build({ source: SOURCE, target, what: "the dashboard" });
export const buildSite = (target: string): Promise<void> => build({ source: SITE_SOURCE, target, what: "the site" });

/** Several processes may build at once, so each builds in a temporary directory and then moves it to the target. */
async function build({ source, target, what }: Readonly<Record<"source" | "target" | "what", string>>): Promise<void> {
  const beside = `${target}-${process.pid}`;
  const vite = join(PROJECT_ROOT, "node_modules", "vite", "bin", "vite.js");
  const options = ["--base", "./", "--outDir", beside, "--emptyOutDir", "--target", "es2024", "--logLevel", "warn"];
  try {
    await promisify(execFile)(process.execPath, scriptArgs(OWN_RUNTIME, vite, ["build", source, ...options]), {
      cwd: PROJECT_ROOT,
      timeout: BUILD_MS_MAX,
    });
    rmSync(target, { recursive: true, force: true, maxRetries: 5 });
    renameSync(beside, target);
  } catch (cause) {
    const advice = "it needs the development packages: npm ci";
    throw new CommandFailure("environment", `${what} cannot be built (${messageOf(cause).slice(0, 2_000)}); ${advice}`, { cause });
  } finally {
    rmSync(beside, { recursive: true, force: true, maxRetries: 5 });
  }
}
