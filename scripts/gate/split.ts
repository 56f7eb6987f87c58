/** Which test files each gate runs. Together the two run every file on Node. On Deno they run a file of each folder, and those that depend
 *  most on the runtime; `npm run test:all` runs the others too. */

import { dirname } from "node:path";
import type { RuntimeName } from "../../command/runtimes.ts";
import type { Durations, Gate } from "./durations.ts";

/** `npm test` runs the short files of these folders on Node. The long gate runs those of all others, in every run. */
export const QUICK_FOLDERS: readonly string[] = [
  "test/conformance/",
  "test/consensus/",
  "test/crypto/",
  "test/engine/",
  "test/ledger/",
  "test/node/",
  "test/p2p/",
  "test/storage/",
  "test/types/",
];

/** Prefixes of the files that the long gate runs on Deno: disk, sockets, processes, native addons, WebAssembly, and results that must be
 *  equal on both runtimes. */
export const ON_DENO: readonly string[] = [
  "exchange/modules/hidden/test/range_proof.test.ts",
  "exchange/modules/hidden/test/statements.test.ts",
  "exchange/modules/margin/test/history_thread.test.ts",
  "exchange/modules/programs/test/hostile.test.ts",
  "exchange/modules/programs/test/specification.test.ts",
  "exchange/modules/programs/test/vm.test.ts",
  "test/chaos/modules/command.test.ts",
  "test/chaos/modules/determinism.test.ts",
  "test/cli/install.test.ts",
  "test/client/order_link",
  "test/conformance/",
  "test/crypto/",
  "test/ledger/state_root.test.ts",
  "test/node/builder/file_thread.test.ts",
  "test/command/",
  "test/sqlite/hidden_state.test.ts",
  "test/sqlite/statements.test.ts",
  "test/node/embedded/",
  "test/node/history/thread.test.ts",
  "test/node/ingress/",
  "test/node/ledger/thread.test.ts",
  "test/node/machine/",
  "test/node/network/ipv6.test.ts",
  "test/node/operator/validator_process.test.ts",
  "test/node/orders/",
  "test/node/rpc/events.test.ts",
  "test/node/rpc/unfinished_bodies.test.ts",
  "test/node/signer/",
  "test/node/threads.test.ts",
  "test/p2p/listeners.test.ts",
  "test/p2p/mixed.test.ts",
  "test/p2p/network.test.ts",
  "test/p2p/two_nodes.test.ts",
  "test/p2p/web_sockets.test.ts",
  "test/released/store.test.ts",
  "test/simulator/mutants/mutants.test.ts",
  "test/simulator/run.test.ts",
  "test/storage/",
  "test/testnet/end_to_end.test.ts",
  "test/types/",
];

/** Prefixes of the short run on Deno: the golden vectors, and a file each for native addons, WebAssembly, the disk and a socket. */
export const QUICK_ON_DENO: readonly string[] = [
  "exchange/modules/programs/test/vm.test.ts",
  "test/client/addresses.test.ts",
  "test/conformance/",
  "test/crypto/hashes.test.ts",
  "test/storage/old_index.test.ts",
];

/** Short files with cases that need an optional peer, which other short files never see. */
export const WITH_PEERS: readonly string[] = ["exchange/modules/blobs/test/coding.test.ts"];

/** Short files share a process from one of these sorted prefixes to the next, for up to half a minute. Larger batches would leave a core idle at
 *  the end. The cuts do not follow the durations, because a recording must not change which files meet in a process. */
export const BATCH_STARTS: readonly string[] = [
  "exchange/",
  "exchange/modules/m",
  "exchange/modules/r",
  "exchange/test/",
  "modules/",
  "test/",
  "test/chaos/",
  "test/cli/",
  "test/f",
  "test/node/",
  "test/p",
  "test/scripts/",
  "test/simulator/",
  "test/storage/",
];

/** Long files of the engine share a process too, with the others whose first matching prefix is the same. They need no peer and start no
 *  process, and each would load the whole simulator. */
export const LONG_BATCHES: readonly string[] = ["test/engine/replica/b", "test/engine/replica/s", "test/engine/"];

/** Prefixes of short files that cannot share a process, because they test something that a process has only once. */
export const ALONE: readonly string[] = [
  // The SDK remembers the nonces that it has handed out.
  "test/client/rpc.test.ts",
  // It measures the memory of its process, in which the buffers of earlier files would be freed at any time.
  "test/p2p/young_garbage.test.ts",
];

export const hasPrefix = (file: string, prefixes: readonly string[]): boolean => prefixes.some((prefix) => file.startsWith(prefix));

/** A file without a recorded duration is short, so that it runs. */
export const isLongFile = (file: string, durations: Durations): boolean => durations.get(`node ${file}`)?.isLong === true;

/** The files of one gate on one runtime. */
export function filesOf(gate: Gate, runtime: RuntimeName, all: readonly string[], durations: Durations): readonly string[] {
  const short = all.filter((file) => !isLongFile(file, durations));
  const isQuick = (file: string): boolean =>
    runtime === "node" ? hasPrefix(file, QUICK_FOLDERS) || !durations.has(`node ${file}`) : hasPrefix(file, QUICK_ON_DENO);
  const quick = new Set(short.filter(isQuick));
  if (gate === "quick") return [...quick];
  if (runtime === "node") return all.filter((file) => !quick.has(file));
  const firstOfFolders = new Set([...Map.groupBy([...short, ...all], (file) => dirname(file)).values()].map(([first]) => first));
  return all.filter((file) => !quick.has(file) && (firstOfFolders.has(file) || hasPrefix(file, ON_DENO)));
}
