/** A node in the test's process, without consensus or sockets: the real ledger, history and RPC, with a block for each transaction. It has
 *  ETH/USD and the perpetuals on BTC and ETH. All have a tick and a lot of 0.01, and the marks begin at 100. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import { margin, markets, testnetAccount } from "../../../../client/index.ts";
import { testnetSeed } from "../../../../client/testnet.ts";
import { signEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { symbols } from "../../../../modules/symbols/api.ts";
import { createRpcApp } from "../../../../node/rpc/app.ts";
import { kernelNode } from "../../../../node/rpc/modules/index.ts";
import { accountResponseOf } from "../../../../node/rpc/readers/account_response.ts";
import { certify, genesisWith, header } from "../../../../test/client/fake_node.ts";
import { BLOCK_HASH, EXPIRED, fakeCore } from "../../../../test/node/rpc/fake_core.ts";
import { hostedWith, STATES } from "../../../../test/support/modules.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { blockHeaderCodec } from "../../../../types/blocks/block.ts";
import { toHex } from "../../../../types/bytes.ts";
import { planOperations, planSigningBytes } from "../../../../types/modules/upgrade_plan.ts";
import { certificateCodec } from "../../../../types/votes/vote.ts";
import { startMargin } from "../../../modules/margin/node/service.ts";
import { COIN, idOf, MarginFixture, USD } from "../../../modules/margin/test/margin_fixture.ts";
import { startMarkets } from "../../../modules/markets/node/service.ts";
import { state as optionsState } from "../../../modules/options/state/index.ts";
import { PARAMETERS } from "../../../modules/options/test/options_fixture.ts";

const NODE_URL = "http://node.invalid";
export const FAST = { prove: false } as const;
export const seedOf = (index: number): string => toHex(testnetSeed(index));

/** The testnet's accounts whose keys the validators sign plans with. */
const VALIDATORS = [20, 21, 22, 23];

class NamedFixture extends MarginFixture {
  override upgrade(...modules) {
    const { ledger } = this;
    const plan = { name: "upgrade", sequence: ledger.modules.upgrades.nextSequence, height: ledger.height + 2, modules };
    const message = planSigningBytes(ledger.chainId, plan);
    const signatures = VALIDATORS.map((index) => ({
      publicKey: testnetAccount(index).id,
      signature: signEd25519(testnetSeed(index), message),
    }));
    this.must(["venue", planOperations({ plan, signatures: signatures.toSorted((a, b) => (a.publicKey < b.publicKey ? -1 : 1)) })]);
    return this.run();
  }

  override create() {
    const { validators, epoch } = genesisWith([]);
    const { balances, plan } = this.genesis;
    const funded = [0, 1, 2, 3, 4, 5, 6, 7].flatMap((index) =>
      [USD, COIN].map((asset) => ({ account: testnetAccount(index).id, asset, amount: 10n ** 15n })),
    );
    const modules = [plannedModuleOf(symbols, { registrar: idOf("venue"), assets: `${USD}=USD,${COIN}=ETH` }), ...plan.modules];
    this.genesis = {
      ...this.genesis,
      validators: validators.map((each, index) => ({ ...each, ed25519PublicKey: testnetAccount(VALIDATORS[index]).id })),
      epoch,
      balances: [...balances, ...funded],
      plan: { ...plan, modules: modules.toSorted((a, b) => a.id - b.id) },
    };
    return createLedger({ genesis: this.genesis, chainId: chainIdOf(this.genesis), modules: STATES });
  }
}

/** Gives the newest state with a certificate of now. */
function certifierOf({ ledger, genesis }: NamedFixture) {
  const states = new Map();
  return () => {
    const { height, root } = ledger;
    if (!states.has(height)) {
      const named = header({ executedHeight: height, height: height + 1, executedRoot: root, timeMs: Date.now() });
      const certificate = certificateCodec.encode(certify(genesis, named, { signers: [0, 1, 2] }));
      states.set(height, { frozen: ledger.query("frozenState"), header: blockHeaderCodec.encode(named), certificate });
    }
    return states.get(height);
  };
}

/** With `certifies` it has proofs of its state. `version` is that of margin. `later` and `more` are further options of the fixture. */
export function openVenue(t: Test, { revision = 0, version = 1, limits = {}, later = [], certifies = false, ...more } = {}) {
  const fixture = new NamedFixture({
    ...more,
    revision,
    version,
    limits,
    fees: { takerPpm: 500, makerPpm: 100 },
    later: [{ state: optionsState, parameters: PARAMETERS }, ...later],
  });
  const { ledger, genesis } = fixture;
  const { chainId } = ledger;
  const folder = mkdtempSync(join(tmpdir(), "sealstone-ccxt-"));
  const store = { oldestHeight: 1, finality: (height) => ({ blockHash: height.toString(16).padStart(64, "0") }) };
  // The fixture has executed its first blocks before the histories begin, which they rightly name as a gap.
  const log = { info() {}, warn: (...reported) => reported[0]?.fromHeight === 1 || t.fail(JSON.stringify(reported)) };
  const certified = certifies ? certifierOf(fixture) : () => undefined;
  const context = { chainId, ledger, genesis, certified, dataDirectory: folder, keepsHistory: true, store, log };
  const services = { kernel: kernelNode.start(context), markets: startMarkets(context), margin: startMargin(context) };
  t.teardown(() => [...Object.values(services).map((service) => service.stop()), rmSync(folder, { recursive: true })]);

  /** `held`: while it is a list, submitted transactions wait in it. `answer` may respond in the node's place, and `rewrite` changes
   *  the text of a subaccount. `progress` replaces what the headers say. */
  const faults = { held: undefined, answer: undefined, rewrite: undefined, progress: undefined };
  const statuses = new Map();
  const executePlainly = ledger.execute.bind(ledger);
  ledger.execute = (block) => {
    for (const service of Object.values(services)) service.beforeBlock?.(block.height);
    const result = executePlainly(block);
    for (const service of Object.values(services)) service.onExecuted(block, result);
    services.markets.onFinal();
    for (const [index, { hash, code, operationCodes }] of result.receipts.entries())
      statuses.set(hash, {
        status: "final",
        height: block.height,
        index,
        place: { lane: "open", position: index, paid: 0n },
        blockHash: BLOCK_HASH,
        code,
        operationCodes,
      });
    return result;
  };
  const execute = (transactions) => void ledger.execute({ ...fixture.block([]), transactions });

  function submit(bytes: Uint8Array) {
    const { transaction } = ledger.parse(bytes);
    const known = statuses.get(transaction.hash);
    if (known === undefined) {
      statuses.set(transaction.hash, { status: "pending" });
      if (faults.held === undefined) execute([transaction]);
      else faults.held.push(transaction);
    }
    return { hash: transaction.hash, refusal: known?.refusal };
  }

  const plain = fakeCore();
  const core = {
    ...plain,
    chainId,
    genesis,
    declared: ledger.modules,
    revision: () => revision,
    progress: () => ({ height: ledger.height, isLate: false, ...faults.progress }),
    submit: async (transactions) => transactions.map(submit),
    transaction: (hash) => statuses.get(hash) ?? plain.transaction(hash),
    blockAt: () => undefined,
    certified,
    account: (query) => accountResponseOf(query, { ledger, certified: certified(), waitingNonces: [] }),
    assets: (page) => ledger.query("assets", page),
    describeCode: (code) => ledger.describeCode(code),
    get replica() {
      return { ...plain.replica, finalHeight: ledger.height, executedHeight: ledger.height, provenHeight: ledger.height };
    },
  };
  const modules = hostedWith(services);
  const app = createRpcApp({ core, modules, requestsMax: 100, onError: (error) => t.error(error) });
  async function fetch(url: string, init: RequestInit): Promise<Response> {
    const response = (await faults.answer?.(url, init)) ?? (await app.request(url, init));
    return faults.rewrite && /subaccounts\/\d+(\?|$)/.test(url) ? new Response(faults.rewrite(await response.text()), response) : response;
  }

  return {
    fixture,
    faults,
    fetch,
    /** For the exchange class. Nothing is certified here, so nothing can be proven. */
    configOf: (index: number | undefined, more = {}) => ({
      secret: index === undefined ? undefined : seedOf(index),
      urls: { api: NODE_URL },
      enableRateLimit: false,
      options: { ...FAST, client: { fetch } },
      ...more,
    }),
    clientOf: (index: number, more = {}) =>
      createNativeClient({ url: NODE_URL, account: testnetAccount(index), fetch, ...more })
        .use(markets)
        .use(margin),
    /** As after a state sync, the node knows none of the transactions so far. */
    skipBlocks(): void {
      core.oldestHeight = ledger.height + 1;
      for (const hash of statuses.keys()) statuses.set(hash, { status: "unknown", refusal: EXPIRED });
    },
    /** Ends the holding back: the transactions are executed, or else they expire. */
    release({ executes }: { readonly executes: boolean }): void {
      const { held } = faults;
      faults.held = undefined;
      if (executes) execute(held);
      else for (const { hash } of held) statuses.set(hash, { status: "unknown", refusal: EXPIRED });
    },
  };
}
