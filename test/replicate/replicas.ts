/** A real validator in this process for the tests of `replicate`, with clients whose requests a test can change. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accountFromSeed, createClient, namespace, replicate } from "../../client/index.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { namespaces as api } from "../../modules/namespaces/api.ts";
import { decodeFrame } from "../../modules/namespaces/wire/frames.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { jsonOf, startLocal, until } from "../support/local_nodes.ts";

/** Sealing large entries can block this process, and so its validator, beyond the default deadlines. */
const DEADLINES = { requestDeadlineMs: 100_000, deadlineMs: 100_000 };

const textOf = (data) => new TextDecoder().decode(data);

export const isSubmission = (url, init) => init?.method === "POST" && url.includes("/v1/transactions");

/** Runs the block of the manual that has `text`, with these variables, and returns the value of `expression` after it. */
export async function runBlock(text, expression, variables) {
  const block = blocksOf("docs/reference/replicate.md").find((each) => each.language === "js" && each.text.includes(text));
  const source = `export default async ({ ${Object.keys(variables)} }) => {\n${block.text}\nreturn ${expression};\n};`;
  return (await import(`data:text/javascript,${encodeURIComponent(source)}`)).default(variables);
}

/** A machine that keeps a list of texts. `disk` is what it has committed, and a new machine on a copy of it is a restart. */
export function listMachine(disk = { texts: [], cursor: undefined }, hooks = {}) {
  return {
    disk,
    cursor: () => disk.cursor,
    digest: () => hooks.digest?.() ?? disk.texts.join(),
    async apply(entries, cursor) {
      await hooks.before?.(entries);
      if (entries.some(({ index }, at) => index !== disk.texts.length + at)) throw new Error("an entry is missing or repeated");
      Object.assign(disk, { texts: [...disk.texts, ...entries.map(({ data }) => textOf(data))], cursor });
      await hooks.after?.(entries);
      return entries.map(({ index, data }) => `${index}:${textOf(data)}`);
    },
  };
}

export async function startChain(t, { deposit = 5n } = {}) {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-replicate-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const plan = async () => ({ name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(api, { deposit })] });
  const network = { validators: 1, builders: 0, accounts: 5, takesBids: false, application: "ledger", receipts: true, plan };
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, keygenWindowMs: 100, sealingSuite: SEALING_SUITES.tdh2Ristretto255 };
  const files = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
  const { configPath } = files.validators[0];
  let node = await startLocal(t, configPath);
  await until("a block is final", async () => (await jsonOf(node, "status")).finalHeight > 0);
  const accounts = files.accounts.map(({ seed }) => accountFromSeed(seed));
  const ids = accounts.map(({ id }) => id);
  /** Every address, such as http://a.test, leads to the one validator. */
  const toNode = (url, init) => fetch(url.replace(/^http:\/\/\w+\.test/, node.rpcUrl), init);
  const connect = (account, options) =>
    createClient({ url: "http://a.test", account: accounts[account], bls, fetch: toNode, ...DEADLINES, ...options }).use(namespace);

  return {
    ids,
    directory,
    url: () => node.rpcUrl,
    toNode,
    connect,
    async restart() {
      await node.stop();
      node = await startLocal(t, configPath);
    },
    /** The writers are the first four accounts. They report no digests, so that the log has only what a test appends. */
    open(t, { name, account = 0, via, machine = listMachine(), ...options }) {
      const client = connect(account, via);
      const replica = replicate({
        client,
        name,
        machine,
        writers: ids.slice(0, 4),
        create: true,
        digests: false,
        deadlineMs: 100_000,
        ...options,
      });
      const end = replica.ended.catch((error) => error);
      t.teardown(() => replica.stop());
      return { ...replica, end, disk: machine.disk };
    },
    /** The texts of each frame in the namespace, up to now. */
    async framesOf(name) {
      const client = connect(4);
      const entries = await Array.fromAsync(client.namespace.follow(name, { isLive: false, minHeight: await client.barrier() }));
      return entries.map(({ data }) => decodeFrame(data)?.entries?.map(textOf) ?? []);
    },
  };
}
