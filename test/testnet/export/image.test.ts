/** The image of a validator, as far as it can be checked without a container engine. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/runtimes.ts";
import { loadedFrom } from "../../support/loaded_files.ts";

const read = (name: string): string => readFileSync(join(PROJECT_ROOT, name), "utf8");

t.test("Dockerfile.dockerignore: lets in every source that a validator, its threads and a relayer may load", async (t) => {
  const lines = read("testnet/export/Dockerfile.dockerignore").split("\n");
  const allowed = lines.filter((line) => line.startsWith("!")).map((line) => line.slice(1));
  const loaded = [
    "scripts/validator.ts",
    "scripts/programs/node_thread.ts",
    "node/ingress/signature_worker.ts",
    "exchange/modules/shards/node/threads/worker.ts",
    "scripts/sealstone.ts",
  ].flatMap((entry) => [...loadedFrom(entry)]);
  t.ok(loaded.includes("engine/replica/replica.ts"), "imports are followed");
  t.same(
    loaded.filter((file) => !allowed.some((path) => file === path || file.startsWith(`${path}/`))),
    [],
  );
});

t.test("Dockerfile: runs no install script, and no package of a validator has one", async (t) => {
  t.match(read("testnet/export/Dockerfile"), /npm ci .*--ignore-scripts/);
  const { packages } = JSON.parse(read("package-lock.json")) as { packages: Record<string, { dev?: boolean; hasInstallScript?: boolean }> };
  const scripted = Object.entries(packages).filter(([path, { dev, hasInstallScript }]) => path !== "" && dev !== true && hasInstallScript);
  t.same(
    scripted.map(([path]) => path),
    [],
  );
});

t.test("Dockerfile: installs the peers of its argument after the sources are there, and while it is root", async (t) => {
  t.match(read("testnet/export/Dockerfile"), /^COPY \. \.$.*^ARG PEERS=""$.*sealstone\.ts install \$PEERS .*^USER node$/ms);
});
