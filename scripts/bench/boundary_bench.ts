/** The cost of a validator set change on a chain with sealed transactions (E3), on real processes and with the operators' commands: a
 *  fifth validator joins, the first leaves, and the second rotates its store. Throughout, a builder bids and transfers arrive, every
 *  fourth sealed to the first epoch's key and sent only once. Run: node scripts/bench/boundary_bench.ts [transactions per second] */

import { execFile } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { type Answer, createRpc, sealTransaction, signOpen, transfer } from "../../client/index.ts";
import type { Rpc } from "../../client/rpc.ts";
import { integerOf } from "../../command/options.ts";
import { printResult } from "../../command/result.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { NO_KEY } from "../../engine/replica/sealing/sealing.ts";
import { writeGenesis } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import type { FundedAccount } from "../../testnet/load/transactions.ts";
import { type NetworkFiles, writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { BUILDER_BOND, FEE_ASSET, PREFUNDED_AMOUNT, parametersFor, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { createSupervisor, describeExit } from "../../testnet/processes/processes.ts";
import { assert } from "../../types/assert.ts";
import { NO_BID } from "../../types/blocks/bid.ts";
import { type BlockHeader, blockHeaderCodec } from "../../types/blocks/block.ts";
import { toHex } from "../../types/bytes.ts";
import { type AccountId, Epoch, Height, type TransactionHash } from "../../types/ids.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../types/members/members.ts";

const NAMES = ["v0", "v1", "v2", "v3", "v4", "b0"];
const SEATS = 4;
const TICK_MS = 50;
const DEADLINE_MS = 60_000;
const ENV = { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE };

const suite = await loadSealingBackend();

function answered<Value>(answer: Answer<Value>): Value {
  if (!answer.ok) throw new Error(JSON.stringify(answer.failure));
  return answer.value;
}

async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + DEADLINE_MS;
  while (!(await isTrue())) {
    if (performance.now() > endMs) throw new Error(`waited in vain for ${what}`);
    await sleep(200);
  }
}

async function sealstone(words: readonly string[], more: Readonly<Record<string, string>> = {}): Promise<string> {
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", words);
  return (await promisify(execFile)(command, args, { env: { ...ENV, ...env, ...more }, timeout: DEADLINE_MS })).stdout;
}

/** Files of five validators, of which genesis names four. */
async function writeFiles(directory: string): Promise<NetworkFiles> {
  const plan = { directory, validators: SEATS + 1, builders: 1, takesBids: true, application: "ledger", accounts: 64 } as const;
  const files = await writeNetworkFiles({
    ...plan,
    parameters: parametersFor("ledger", 1),
    bls: (await loadBlsBackend()).suite,
    sealing: suite,
  });
  const { validators, balances } = files.genesis;
  const owners = validators.map(({ ed25519PublicKey }) => ({
    account: ed25519PublicKey as AccountId,
    asset: FEE_ASSET,
    amount: PREFUNDED_AMOUNT,
  }));
  const members = { ...DEFAULT_MEMBERS_PARAMETERS, epochMsMin: 4_000 };
  const genesis = { ...files.genesis, validators: validators.slice(0, SEATS), balances: [...balances, ...owners], members };
  fs.rmSync(path.join(directory, "genesis.json"));
  await writeGenesis(path.join(directory, "genesis.json"), genesis);
  for (const { configPath } of [...files.validators, ...files.builders]) {
    const config = JSON.parse(fs.readFileSync(configPath, "utf8")) as { readonly peers: readonly { readonly validator: number }[] };
    fs.writeFileSync(configPath, JSON.stringify({ ...config, peers: config.peers.filter(({ validator }) => validator < SEATS) }));
  }
  return { ...files, genesis };
}

/** Returns the sealed transactions that the node accepted. */
async function sendLoad(rpc: Rpc, { genesis, accounts }: NetworkFiles, perSecond: number, signal: AbortSignal): Promise<TransactionHash[]> {
  const sealing = answered(await rpc.sealing());
  assert(sealing.type === "live", "the key was waited for");
  const [chainId, startMs] = [chainIdOf(genesis), performance.now()];
  const taken: TransactionHash[] = [];
  for (let sent = 0; !signal.aborted; await sleep(TICK_MS)) {
    const expiryHeight = Height.plus(answered(await rpc.status()).finalHeight, 500);
    const length = Math.min(perSecond, Math.floor(((performance.now() - startMs) * perSecond) / 1_000) - sent);
    const batch = Array.from({ length }, () => {
      const { account: id, seed, firstNonce } = accounts[1 + (sent % (accounts.length - 1))] as FundedAccount;
      const account = { id, sign: (message: Uint8Array) => signEd25519(seed, message) };
      const operations = [transfer({ to: (accounts[0] as FundedAccount).account, asset: FEE_ASSET, amount: 1n })];
      const common = { account, chainId, nonce: firstNonce + Math.floor(sent / (accounts.length - 1)), expiryHeight, operations };
      const isSealed = sent++ % 4 === 0;
      const made = isSealed
        ? sealTransaction({ ...common, key: sealing.proof.key, gasLimit: 1, fee: 10, suite })
        : signOpen({ ...common, feeMax: 10n });
      assert(made.ok, "a transfer can be signed");
      return { ...made.transaction, isSealed };
    });
    if (length === 0) continue;
    const outcomes = answered(await rpc.submitMany(batch.map(({ bytes }) => bytes)));
    taken.push(...batch.filter(({ isSealed }, at) => isSealed && outcomes[at]?.type === "accepted").map(({ hash }) => hash));
  }
  return taken;
}

async function changeSets(directory: string, rpc: Rpc, address: string): Promise<void> {
  const as = (name: string, ...words: string[]) =>
    sealstone(["validator", ...words, "--config", path.join(directory, name, "config.json")]);
  const untilEpoch = (epoch: number) => until(`epoch ${epoch}`, async () => answered(await rpc.boundaries(Epoch.ZERO)).length >= epoch);
  const { member } = JSON.parse(await as("v4", "register", address)) as { readonly member: string };
  for (const name of ["v0", "v1", "v2"]) await as(name, "approve", member);
  await untilEpoch(1);
  await as("v0", "leave");
  await untilEpoch(2);
  await as("v1", "rotate");
  await untilEpoch(3);
  await sleep(2_000);
}

/** Measures each boundary by header times, from the last header that names the key to the next that does. */
async function boundariesOf(rpc: Rpc) {
  const headers: BlockHeader[] = [];
  const { finalHeight } = answered(await rpc.status());
  for (let height = 1; height < finalHeight; height++) {
    const answer = await rpc.certificate(Height.of(height));
    const header = answer.ok ? blockHeaderCodec.decode(answer.value.header) : undefined;
    if (header?.ok === true) headers.push(header.value);
  }
  const named = headers.filter(({ keyId }) => keyId !== NO_KEY);
  return named.flatMap((after, at) => {
    const before = named[at - 1];
    if (before === undefined || before.epoch === after.epoch) return [];
    const between = headers.filter(({ height }) => height >= before.height && height <= after.height);
    const built = headers.filter(({ epoch, bidHash }) => epoch === after.epoch && bidHash !== NO_BID);
    return {
      withoutLaneMs: after.timeMs - before.timeMs,
      withoutLaneBlocks: after.height - before.height - 1,
      lostViews: after.view - before.view - (after.height - before.height),
      gapMsMax: Math.max(...between.map(({ timeMs }, place) => timeMs - (between[place - 1]?.timeMs ?? timeMs))),
      validatorsThatTookBids: [...new Set(built.map(({ proposer }) => proposer))].sort().join(),
    };
  });
}

async function benchBoundary(directory: string, perSecond: number) {
  const files = await writeFiles(directory);
  const plans = NAMES.map((name, index) => {
    const script = name === "b0" ? "scripts/builder.ts" : "scripts/validator.ts";
    const commandLine = commandLineOf(OWN_RUNTIME, script, ["--config", path.join(directory, name, "config.json")]);
    return { index, name, runtime: OWN_RUNTIME, commandLine, input: "", logPath: path.join(directory, name, "log") };
  });
  const onCrash = (exit: Parameters<typeof describeExit>[0]): void => void process.stderr.write(`${describeExit(exit)}\n`);
  const supervisor = createSupervisor({ plans, cwd: PROJECT_ROOT, env: ENV, onCrash });
  try {
    const [, , stayer, , newcomer] = await Promise.all(plans.map(({ index }) => supervisor.start(index, DEADLINE_MS)));
    assert(stayer !== undefined && newcomer !== undefined, "all have started");
    const rpc = createRpc({ baseUrl: stayer.rpc, deadlineMs: DEADLINE_MS });
    await until("the sealing key", async () => answered(await rpc.sealing()).type === "live");
    await sealstone([
      "builder",
      "register",
      "--config",
      path.join(directory, "b0", "config.json"),
      "--bond",
      `${BUILDER_BOND}`,
      "--rpc",
      stayer.rpc,
    ]);
    const load = new AbortController();
    const changed = changeSets(directory, rpc, newcomer.addresses[0] as string).finally(() => load.abort());
    const [taken] = await Promise.all([sendLoad(rpc, files, perSecond, load.signal), changed]);
    // The command verifies the key across all three boundaries.
    const payment = ["pay", "--sealed", "--to", files.issuer.account, "--amount", "1", "--node", newcomer.rpc];
    await sealstone(payment, { SEALSTONE_SEED: toHex((files.accounts[0] as FundedAccount).seed) });
    let executed = 0;
    for (const hash of taken) {
      const status = answered(await rpc.transaction(hash));
      if (status.type === "executed" && status.code === 0) executed++;
    }
    return { perSecond, sealed: { taken: taken.length, executed }, boundaries: await boundariesOf(rpc) };
  } finally {
    await supervisor.stopAll(5_000);
  }
}

const perSecond = integerOf(process.argv[2], { name: "transactions per second", min: 1, max: 2_000, fallback: 200 });
const directory = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-boundary-"));
process.stderr.write(`files and logs are in ${directory}, and stay there if the run fails\n`);
printResult(await benchBoundary(directory, perSecond), { json: true });
fs.rmSync(directory, { recursive: true });
