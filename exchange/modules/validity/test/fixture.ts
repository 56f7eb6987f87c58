/** A rollup on the real ledger, beside rekey, with tokens for proofs. The model follows every block. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { strictAudit } from "../../../../ledger/modules/ledger_audit.ts";
import { accountAt, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { state as rekey } from "../../../../modules/rekey/state/index.ts";
import { REVISION_STATES } from "../../../../modules/revision/state/index.ts";
import { toHex } from "../../../../types/bytes.ts";
import { localErrorsOf } from "../../../../types/modules/result_codes.ts";
import { planOperations, planSigningBytes } from "../../../../types/modules/upgrade_plan.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { buildTransaction } from "../../../../types/transactions/transaction.ts";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { state as markets } from "../../markets/state/index.ts";
import { state as venue } from "../../venue/state/index.ts";
import { validity } from "../api.ts";
import { blindingOf, tagOf, unmaskBalance } from "../crypto/accounts.ts";
import { state as firstState } from "../earlier/version_1.ts";
import { viewOf } from "../sim/chain_view.ts";
import { createTestOracle } from "../sim/test_oracle.ts";
import { tokenOf, verifyToken } from "../sim/tokens.ts";
import { state } from "../state/index.ts";
import { encodeBatch } from "../wire/batch.ts";
import { hexOfElement } from "../wire/elements.ts";

export const PARAMETERS = { accountFee: 5n, proofEveryMs: 100, exitMs: 5_000 };
export const [ASSET, FUNDS] = [2, 2n ** 70n];

export function personOf(index) {
  const seed = new Uint8Array(32).fill(index + 1);
  return { account: toHex(ed25519PublicKeyOf(seed)), key: BigInt(77_000 + index), sign: (message) => signEd25519(seed, message) };
}

/** `operator` is the venue and the validator too. The first `opened` people have accounts with 1,000 units each. */
export function openFixture({
  people: count = 5,
  opened = 4,
  shape = "small",
  verifyProof = verifyToken,
  isModelled = shape === "small",
  others = [],
  revision = LATEST_REVISION,
  version = validity.version,
  parameters = PARAMETERS,
} = {}) {
  const [operator, ...people] = Array.from({ length: 1 + count }, (_, index) => personOf(index));
  const signers = { keys: encodeKeys([operator.account]), threshold: 1, guardian: operator.account, delayMs: 0 };
  const versions = [firstState, state].map((each) => ({ ...each, verifyProof }));
  const first = { state: versions[version === 1 ? 0 : 1], parameters, version };
  const planned = [{ state: rekey }, { state: markets }, { state: venue, parameters: signers }, first];
  const base = openModuleChain([...planned, ...others.map((state) => ({ state }))], { revision }).genesis;
  const genesis = {
    ...base,
    validators: [{ ...base.validators[0], ed25519PublicKey: operator.account }],
    assets: [...base.assets, { asset: ASSET, decimals: 0, issuer: accountAt(999) }],
    balances: [operator, ...people].flatMap(({ account }) => [1, ASSET].map((asset) => ({ account, asset, amount: FUNDS }))),
  };
  const [chainId, nonces] = [chainIdOf(genesis), new Map()];
  const openLedger = (own, audit = undefined) =>
    createLedger({
      audit,
      genesis,
      chainId,
      modules: [rekey, markets, venue, ...own, ...others, ...REVISION_STATES],
      backends: { verifyEd25519 },
    });
  const ledger = openLedger(versions, strictAudit);
  const testOracle = isModelled ? createTestOracle({ ledger, openLedger: (...models) => openLedger(models) }) : undefined;
  const events = [];
  let timeMs = genesis.timeMs;

  function execute(transactions, afterMs) {
    timeMs += afterMs;
    const block = { height: ledger.height + 1, timeMs, rules: genesis.parameters.rules, transactions, opened: [] };
    const result = ledger.execute(block);
    const error = result.moduleFailures?.[0]?.message ?? testOracle?.follow(block, result);
    if (error !== undefined) throw new Error(error);
    for (const { event, payload } of result.moduleEvents?.filter(({ module }) => module === validity.id) ?? []) {
      const layout = Object.values(validity.events)[event];
      events.push({ name: layout.name, height: block.height, fields: layout.decode(payload, 0) });
    }
    return result;
  }

  /** One block. For each transaction, the result of its first slot. */
  function sendAll(plans, afterMs = 1) {
    const transactions = plans.map(([{ account, signingKey: sender = account }, operations]) => {
      const nonce = nonces.get(account) ?? 0;
      nonces.set(account, nonce + 1);
      const payload = { chainId, sender, nonce, expiryHeight: ledger.height + 1, feeMax: 0n, operations };
      return ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
    });
    return execute(transactions, afterMs).receipts.map(
      ({ operationCodes: [code] }, at) => localErrorsOf(plans[at][1], [code], [validity])[0]?.name ?? ledger.describeCode(code),
    );
  }

  const sendSlots = (person, operations, afterMs = 1) => sendAll([[person, operations]], afterMs)[0];
  const send = (person, name, input = {}, afterMs = 1) =>
    sendSlots(person, slotsOf(validity, name, name === "create" ? input : { rollup: 1, ...input }), afterMs);
  const rollup = () => viewOf(ledger).rollups[0];
  const ownerOf = (person) => ({ ...person, ...rollup().accounts.find(({ account }) => account.owner === person.account) });
  const [stream, signed] = [createStream(1, "world"), new Map()];
  const scope = () => ({ chainId, rollup: 1, shape, version: viewOf(ledger).version, isRetired: rollup().isRetired });
  send(operator, "create", { operator: operator.account, asset: ASSET, shape });
  for (const person of people.slice(0, opened)) {
    send(person, "open", { tag: tagOf(person.key), keyNonce: 0n });
    send(person, "deposit", { amount: 1_000n });
  }
  return {
    operator,
    people,
    ledger,
    events,
    send,
    sendSlots,
    sendAll,
    rollup,
    ownerOf,
    means: (named = people.slice(0, opened)) => ({ scope: scope(), stream, signed, nowMs: timeMs, owners: named.map(ownerOf) }),
    settle: (batch, { by = operator, afterMs = PARAMETERS.proofEveryMs, proof = tokenOf(batch), number = rollup().batches + 1 } = {}) =>
      send(by, "settle", { number, batch: encodeBatch({ ...batch, proof }) }, afterMs),
    advance: (ms) => execute([], ms),
    /** To version 2, unless another is named. */
    upgrade(next = 2, planned = parameters) {
      const plan = {
        name: "next",
        sequence: ledger.modules.upgrades.nextSequence,
        height: ledger.height + 2,
        modules: [plannedModuleOf(atVersion(validity, next), planned)],
      };
      const signatures = [{ publicKey: operator.account, signature: operator.sign(planSigningBytes(chainId, plan)) }];
      const result = sendSlots(operator, planOperations({ plan, signatures }));
      execute([], 1);
      return result;
    },
    /** Dispute time passes by at most 2 s in a block. */
    passExitDelay() {
      for (let ms = 0; ms < parameters.exitMs; ms += 1_000) execute([], 1_000);
    },
    /** What `claimBalance` takes. */
    openingOf(person) {
      const { account } = ownerOf(person);
      return { balance: unmaskBalance(person.key, account), blinding: hexOfElement(blindingOf({ key: person.key, salt: account.salt })) };
    },
    balanceOf: (person) => unmaskBalance(person.key, ownerOf(person).account) + ownerOf(person).account.waiting,
  };
}
