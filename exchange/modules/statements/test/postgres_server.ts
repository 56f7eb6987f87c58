/** A PostgreSQL server that listens only on a socket in a temporary directory. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";

export const PASSWORD = "p@ss/w0rd#1";
const DEBIAN = "/usr/lib/postgresql";
/** The server refuses to run as root. */
const NOBODY = 65_534;

/** The directory of `initdb` and `postgres`; undefined if they are not installed. */
export function findPostgres(): string | undefined {
  const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN).map((version) => join(DEBIAN, version, "bin")) : [];
  const { PATH = "" } = process.env;
  const initdb = [...PATH.split(delimiter), ...versions].map((directory) => join(directory, "initdb")).find(existsSync);
  return initdb === undefined ? undefined : dirname(realpathSync(initdb));
}

export async function startPostgres(
  programs: string,
  { syncs = false } = {},
): Promise<{ urlOf(password?: string): string; stop(): Promise<void> }> {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-pg-"));
  const [data, passwordFile] = [join(directory, "data"), join(directory, "password")];
  writeFileSync(passwordFile, PASSWORD);
  const isRoot = userInfo().uid === 0;
  if (isRoot) for (const path of [directory, passwordFile]) chownSync(path, NOBODY, NOBODY);
  const options = { cwd: directory, env: { LC_ALL: "C" }, ...(isRoot ? { uid: NOBODY, gid: NOBODY } : {}) };
  const setup = ["-D", data, "-U", "books", "-A", "scram-sha-256", "--pwfile", passwordFile, "-E", "UTF8", "--no-sync"];
  execFileSync(join(programs, "initdb"), setup, { ...options, stdio: "pipe" });
  const flags = ["-D", data, "-k", directory, "-p", "5432", "-c", "listen_addresses=", "-c", `fsync=${syncs}`];
  const server = spawn(join(programs, "postgres"), flags, { ...options, stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(server, "exit");
  let log = "";
  await new Promise((resolve, reject) => {
    server.stderr.on("data", (chunk) => {
      log += chunk;
      if (log.includes("ready to accept connections")) resolve(undefined);
    });
    ended.then(() => reject(new Error(`PostgreSQL ended: ${log}`)), reject);
  });
  return {
    urlOf: (password = PASSWORD) => `postgres://books:${encodeURIComponent(password)}@${encodeURIComponent(directory)}:5432/postgres`,
    async stop() {
      server.kill("SIGINT");
      await ended;
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
