/** Networks that releases have kept, resumed by `--data` alone. They lie outside the repository, in `released/` of a folder `shared` beside the
 *  checkout. Their peer ports are fixed, so they run on one runtime only. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../node/command/runtimes.ts";
import { runTestnet } from "./run_testnet.ts";

t.setTimeout(400_000);

const NETWORKS = [
  { name: "network-35ac78c", validators: 4, hasMarkets: false },
  { name: "network-9268fa6b", validators: 5, hasMarkets: true, height: 171, newcomer: { name: "v4", port: 23_404 } },
  { name: "snapshot-9268fa6b", validators: 1, hasMarkets: true, height: 1_035 },
];

for (const { name, validators, hasMarkets, height, newcomer } of NETWORKS) {
  const archive = join(PROJECT_ROOT, "..", "shared", "released", `${name}.tar.xz`);
  const skip = existsSync(archive) ? OWN_RUNTIME !== "node" && "resumed on Node" : `${name}.tar.xz is not beside this checkout`;
  t.test(`TN18: testnet --data: ${name} goes on from its last height with equal roots`, { skip }, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
    t.teardown(() => rmSync(directory, { recursive: true, force: true }));
    execFileSync("tar", ["-xf", archive, "-C", directory]);
    const { exitCode, summary, stderr, events } = await runTestnet(["--data", directory, "--duration", "1"]);
    t.equal(exitCode, 0, stderr);
    t.match(summary, { ok: true, validators, stateRootsEqual: true, conflicts: 0 });
    t.ok(summary.blocks > 0, "new blocks were compared");
    t.equal(summary.markets?.conserved, hasMarkets ? true : undefined);
    if (height !== undefined)
      t.match(
        events.find(({ type }) => type === "goingOn"),
        { height },
      );
    if (newcomer === undefined) return;
    const { listen } = JSON.parse(readFileSync(join(directory, newcomer.name, "config.json"), "utf8")) as { listen: string[] };
    const wasTaken = stderr.includes(`port ${newcomer.port} is taken`);
    t.equal(listen.join() === `/ip4/127.0.0.1/tcp/${newcomer.port}`, !wasTaken, "the port that the chain names stays unless it was taken");
  });
}
