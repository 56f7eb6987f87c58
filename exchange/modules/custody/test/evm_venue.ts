/** A venue for tests: the real module on a ledger without validators, the real contract on anvil, and the real programs between them. The
 *  programs' client is replaced by direct calls to that ledger, and a test runs their tasks one at a time. */

import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { FREE_NONCE_MIN } from "../../../../types/sealing/key_holder.ts";
import { custody } from "../api.ts";
import { amountOf } from "../client/context.ts";
import type { Anvil } from "../commands/evm/anvil.ts";
import { auditCustody } from "../commands/evm/audit.ts";
import { createRelayer } from "../commands/evm/relayer.ts";
import { addressOfSigner, evmSigner } from "../commands/evm/signer.ts";
import { createWatcher } from "../commands/evm/watcher.ts";
import { createWitness } from "../commands/evm/witness.ts";
import { CustodyChain, idOf } from "../sim/chain.ts";
import { SETTINGS, VENUE } from "../sim/fixture.ts";
import { messageOf, openOf, stateOf } from "../sim/reads.ts";
import { deficitOf, uncoveredOf } from "../wire/books.ts";
import { encodeEntries } from "../wire/log.ts";
import { parametersOf } from "../wire/parameters.ts";
import { addressBytesOf, addressOf } from "../wire/terms.ts";
import { reportSequenceOf, signatureSequenceOf } from "../wire/votes.ts";
import { deploy, TERMS } from "./evm_fixture.ts";

export const signal = new AbortController().signal;
export const unreachable = () => Promise.reject(new ClientError("No node responds.", { type: "read", reason: "unanswered", advice: "" }));
export const listOf = (signers) => signers.map((signer) => ({ account: idOf(signer.address), address: addressOfSigner(signer) }));

const USD = { asset: 1, symbol: "USD", decimals: 6 };

export function clientOn(chain: CustodyChain, account?) {
  const recordOf = (id: string) => openOf(chain.ledger).find((each) => each.id === id);
  function sendFree(name, input, sequence: number) {
    const result = chain.send(account, slotsOf(custody, name, input), FREE_NONCE_MIN + sequence);
    if (result !== "ok") throw new Error(`${name} has failed: ${result}`);
    return "sent";
  }
  async function status() {
    const state = stateOf(chain.ledger);
    const witnesses = state.witnesses.map((each) => ({ ...each, address: addressOf(each.address) }));
    const amounts = {
      withdrawalMax: amountOf(USD, state.withdrawalMax),
      liabilities: amountOf(USD, state.supply + state.waiting + state.unpaid),
      deficit: amountOf(USD, uncoveredOf(state)),
    };
    const token = state.token.length === 0 ? undefined : addressOf(state.token);
    return {
      ...state,
      ...USD,
      ...amounts,
      witnesses,
      token,
      stoppedBy: [],
      contract: addressOf(state.contract),
      height: chain.ledger.height,
    };
  }
  return {
    status,
    terms: status,
    logHashAt: async (count) => rowsOf(chain.ledger, custody, "entries").find(({ entry }) => entry === count)?.logHash,
    proveWithdrawal: async (id) => ({ value: recordOf(id) && messageOf(recordOf(id)), timeMs: Date.now() }),
    proveDeficit: async () => ({ value: deficitOf(stateOf(chain.ledger)), timeMs: Date.now() }),
    async *open({ unsignedBy }) {
      for (const record of openOf(chain.ledger, unsignedBy))
        yield { ...messageOf(record), signatures: record.signatures.map(({ signature }) => ({ signature: `0x${toHex(signature)}` })) };
    },
    // evm_bad_days.test.ts has voids and stops, on a real node.
    voids: () => [],
    async report({ count, logHash, entries }) {
      const last = count + entries.length;
      if (stateOf(chain.ledger).witnesses.find((each) => each.account === account).reported >= last) return "known";
      return sendFree("report", { count, logHash, entries: encodeEntries(entries) }, reportSequenceOf(last));
    },
    sign: async ({ id, round, signature }) =>
      sendFree("sign", { id, round, signature: fromHex(signature.slice(2)) }, signatureSequenceOf(recordOf(id).number)),
  };
}

export async function openVenue(anvil: Anvil, options = {}) {
  const side = await deploy(anvil, options);
  const { evm, deployment } = side;
  const settings = { ...SETTINGS, ...deployment, withdrawalMax: TERMS.dailyLimit, witnesses: listOf(side.witnesses) };
  const plannedOf = (change = {}) => [
    plannedModuleOf(atVersion(custody, options.moduleVersion ?? custody.version), parametersOf({ ...settings, ...change })),
  ];
  const chain = new CustodyChain({ modules: plannedOf() });
  const lines: string[] = [];
  const common = { evm, custody: clientOn(chain), log: (line: string) => void lines.push(line) };
  const venue = {
    ...side,
    chain,
    lines,
    client: common.custody,
    /** `change` may replace the `evm` provider, or wrap the `custody` client. */
    witnessOf(signer, { wrap = (client) => client, ...change } = {}) {
      const account = idOf(signer.address);
      return createWitness({ ...common, signer, account, custody: wrap(clientOn(chain, account)), ...change });
    },
    relayerOf: (change = {}) => createRelayer({ ...common, signer: evmSigner(anvil.wallets[4].privateKey), retryMs: 0, ...change }),
    watcherOf: (change = {}) => createWatcher({ ...common, signer: evmSigner(anvil.wallets[2].privateKey), ...change }),
    audit: () => auditCustody(common),
    plan: (change) => chain.upgrade(VENUE, plannedOf(change)),
    /** Returns the record. */
    withdraw(account, to: string, amount: bigint) {
      const result = chain.send(account, slotsOf(custody, "withdraw", { to: addressBytesOf(to), amount }));
      if (result !== "ok") throw new Error(`the withdrawal has failed: ${result}`);
      return messageOf(openOf(chain.ledger).find(({ number }) => number === stateOf(chain.ledger).lastWithdrawal));
    },
    async witness(task: "report" | "sign", signers = side.witnesses): Promise<void> {
      for (const signer of signers) await venue.witnessOf(signer).tasks[task](signal);
    },
    relay: () => venue.relayerOf().tasks.relay(signal),
    async credit(account, amount: bigint): Promise<void> {
      await side.deposit(account, amount);
      await side.finalize();
      await venue.witness("report");
    },
    /** Takes each open withdrawal as far as it can go. */
    async settle(signers = side.witnesses): Promise<void> {
      await venue.witness("sign", signers);
      await venue.relay();
      await side.advance(TERMS.payDelayMs);
      await venue.relay();
      await side.finalize();
      await venue.witness("report", signers);
    },
  };
  await venue.credit(VENUE, 100_000_000n);
  return venue;
}
