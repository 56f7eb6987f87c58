/** The short examples of the documentation, taken from their pages and run against a testnet: only names and addresses are filled in. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Test } from "tap";
import { accountFromSeed, createRpc, Height, signOpen, submitAndFollow, transfer } from "../../client/index.ts";
import { PROJECT_ROOT } from "../../node/command/runtimes.ts";
import type { Testnet, TestnetAccount } from "../../scripts/entries/testnet.ts";

/** What the snippets say, and the testnet that they are given. */
interface Shared {
  readonly testnet: Pick<Testnet, "urls" | "accounts"> & AsyncDisposable;
  readonly say: (...words: readonly unknown[]) => void;
}

const CLIENT = pathToFileURL(join(PROJECT_ROOT, "client", "index.ts")).href;
const NAMES = "accountFromSeed, createRpc, followEvents, validatorsOf, verifyAccount";

function snippetWith(page: string, text: string): string {
  const blocks = readFileSync(join(PROJECT_ROOT, page), "utf8").matchAll(/```(?:js|ts)\n([\s\S]*?)```/g);
  const found = [...blocks].map(([, code = ""]) => code).find((code) => code.includes(text) && code.split("\n").length < 12);
  if (found === undefined) throw new Error(`${page} has an example with ${text}`);
  return found;
}

export async function checkSnippets(
  t: Test,
  testnet: Testnet,
  { payer, payee }: Readonly<Record<"payer" | "payee", TestnetAccount>>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-snippets-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const [first = "", second = ""] = testnet.urls;
  const said: (readonly unknown[])[] = [];
  const shared: Shared = {
    testnet: { urls: testnet.urls, accounts: testnet.accounts, [Symbol.asyncDispose]: async () => undefined },
    say(...words) {
      said.push(words);
      // What would go on for ever has shown enough.
      throw new Error("enough");
    },
  };
  Object.assign(globalThis, { shared });
  writeFileSync(join(folder, "testnet.mjs"), "export const startTestnet = async () => globalThis.shared.testnet;\n");
  let count = 0;
  const run = (code: string, before = ""): Promise<Readonly<Record<string, unknown>>> => {
    const file = join(folder, `snippet${++count}.mjs`);
    const filled = code
      .replace('"sealstone/testnet"', '"./testnet.mjs"')
      .replace('"sealstone"', JSON.stringify(CLIENT))
      .replaceAll('"https://v0.example"', JSON.stringify(first))
      .replaceAll('"https://v1.example"', JSON.stringify(second));
    writeFileSync(file, `${before}\n${filled}`);
    return import(pathToFileURL(file).href) as Promise<Readonly<Record<string, unknown>>>;
  };
  const rpc = createRpc({ baseUrl: first, deadlineMs: 10_000 });
  const chain = await rpc.genesis();
  if (!chain.ok) throw new Error("the node answers");
  const { chainId } = chain.value;
  const before = `import { ${NAMES} } from ${JSON.stringify(CLIENT)};\nconst console = { log: globalThis.shared.say };`;

  t.same((await run(`${snippetWith("README.md", "startTestnet")}\nexport const { urls } = testnet;`)).urls, testnet.urls, "README.md");

  const gateway = (await run(snippetWith("client/GATEWAY.md", "createGateway").replace("…", chainId))).default as typeof globalThis;
  t.match(await (await gateway.fetch(new Request("http://edge/v1/status"))).json(), { proven: { height: Number } }, "the gateway");

  const account = `const account = "${payee.id}";`;
  const following = run(snippetWith("client/README.md", "followEvents"), `${before}\n${account}`).catch(String);
  await pay(rpc, { chainId, payer, payee });
  t.match(await following, /enough/);
  t.match(said.pop(), [/^[0-9a-f]{64}$/, "ok"], "followEvents");

  const asked = `const chainId = "${chainId}"; const rpc = createRpc({ baseUrl: "${first}", deadlineMs: 10000 });
    const chain = await rpc.genesis(); const own = await rpc.account({ account: "${payer.id}", asset: 1 });`;
  await run(snippetWith("client/EXAMPLES.md", "verifyAccount"), `${before}\n${asked}`).catch(String);
  t.match(said.pop(), [/^\d+ after height \d+$/], "verifyAccount");
}

async function pay(
  rpc: ReturnType<typeof createRpc>,
  {
    chainId,
    payer,
    payee,
  }: { readonly chainId: Parameters<typeof signOpen>[0]["chainId"]; readonly payer: TestnetAccount; readonly payee: TestnetAccount },
): Promise<void> {
  const account = accountFromSeed(payer.seed);
  const [status, own] = await Promise.all([rpc.status(), rpc.account({ account: payer.id, asset: 1 })]);
  if (account === undefined || !status.ok || !own.ok) throw new Error("the node answers");
  const { base, used } = own.value.nonces ?? { base: 0, used: [] };
  const operations = [transfer({ to: payee.id, asset: 1, amount: 1n })];
  const expiryHeight = Height.plus(status.value.finalHeight, 300);
  const made = signOpen({ account, chainId, nonce: (used.at(-1) ?? base - 1) + 1, expiryHeight, feeMax: 1_000n, operations });
  if (made.ok) await submitAndFollow(rpc, made.transaction, { deadlineMs: 30_000, pauseMsMin: 20, pauseMsMax: 200 });
}
