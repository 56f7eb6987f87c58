/** The SDK's wallets and operator on the ledger of fixture.ts, in one thread. It records all that each party can see. A proof is random
 *  bytes, which hold if the secrets that were handed to the prover satisfy the circuit. */

import { Buffer } from "node:buffer";
import { activeOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { toHex } from "../../../../types/bytes.ts";
import { usableVersionsOf } from "../../../../types/modules/versions.ts";
import { validity } from "../api.ts";
import { privateTransfers } from "../client/index.ts";
import { isSatisfied } from "../crypto/circuit.ts";
import { decodeJob } from "../crypto/statement.ts";
import { proofBytesOf, SHAPES } from "../wire/shapes.ts";
import { ASSET, openFixture, PARAMETERS } from "./fixture.ts";

export const OPERATOR_URL = "https://operator.invalid";

const idOf = (proof) => toHex(proof.subarray(0, 32));
const mapValues = (record, map) => Object.fromEntries(Object.keys(record).map((name) => [name, map(name)]));

/** `t` ends the operator. Random bytes are seeded until then. */
export async function openStage(t, { version, people = 10 }) {
  const [secrets, stream] = [new Map(), createStream(1, "proofs")];
  function verifyProof(bytes) {
    const job = decodeJob(bytes);
    return isSatisfied(job, { inputs: job.inputs, secrets: secrets.get(idOf(job.proof)) });
  }
  const fixture = openFixture({ people, opened: 0, version, verifyProof, isModelled: false });
  const stage = {
    fixture,
    transactions: [],
    reads: [],
    requests: [],
    store: new Map(),
    events: [],
    operator: undefined,
    onRead: undefined,
    onProve: undefined,
  };
  let [random, ended, stopping] = [createStream(1, "stage"), Promise.resolve(), new AbortController()];
  const { getRandomValues } = crypto;
  crypto.getRandomValues = (array) => Object.assign(array, random.bytes(array.length));
  const stop = () => Promise.all([stopping.abort(), ended]);
  async function close() {
    await stop();
    crypto.getRandomValues = getRandomValues;
  }
  t.teardown(close);
  const walletOf = (person, chains = {}) => privateTransfers.extend(...clientOf(stage, person, chains));
  const venue = walletOf(fixture.operator);

  async function prove(values) {
    stage.onProve?.();
    const proof = stream.bytes(proofBytesOf(SHAPES.small));
    secrets.set(idOf(proof), values.secrets);
    return proof;
  }

  async function restart() {
    await stop();
    stage.operator = await venue.operate({ store: stage.store });
    await stage.operator.setUrl(OPERATOR_URL);
  }

  /** Runs the operator until `isDone`. Throws if it fails, or looks at the chain five times and does nothing. */
  async function runUntil(isDone) {
    stopping = new AbortController();
    let looks = 0;
    stage.onRead = (name) => name === "status" && ++looks === 5 && onEvent({ type: "failed", message: "the operator is idle" });
    function onEvent(event) {
      looks = 0;
      stage.events.push(event);
      if (event.type === "failed" || isDone(event)) stopping.abort();
    }
    ended = stage.operator.run({ prover: { prove }, signal: stopping.signal, gatherMs: 0, onEvent });
    await ended;
    stage.onRead = undefined;
    if (stage.events.at(-1).type === "failed") throw new Error(stage.events.at(-1).message);
  }

  await restart();
  return Object.assign(stage, {
    walletOf,
    restart,
    runUntil,
    close,
    /** So that a person has the same view key in each history. */
    reseed(name) {
      random = createStream(1, name);
    },
    /** Runs the operator until so many transfer batches are settled. */
    settle(count = 1) {
      let left = count;
      return runUntil(({ type, sheets }) => {
        if (type === "proving") left -= sheets;
        return type === "settled" && left <= 0;
      });
    },
    post: async (body) => (await stage.operator.fetch(new Request(`${OPERATOR_URL}/v1/sheets`, { method: "POST", body }))).json(),
  });
}

/** What `extend` takes: a client and a session. With another `chainId`, the ledger stands for that chain's copy of itself. */
function clientOf(stage, person, { chainId = stage.fixture.ledger.chainId, earlierChain }) {
  const { fixture } = stage;
  const { ledger } = fixture;
  const answer = (value) => ({ ok: true, value });
  const rpc = { account: async (key) => answer({ available: ledger.query("account", key).record?.available }) };
  const keyOf = async (key) => answer(activeOf(ledger, { name: "rekey" }).tables.accounts.get(key));
  const client = {
    account: person.account,
    asset: async () => ({ asset: ASSET, symbol: "USD", decimals: 0 }),
    chain: async () => ({ chainId, genesis: { parameters: { feeAsset: 1 } } }),
    read: async (ask) =>
      (await ask(rpc, async () => answer({ configured: [], modules: ledger.modules.active.map(({ api }) => api) }))).value,
    use: (api) => (api.name === "rekey" ? { rekey: { accounts: { get: keyOf } } } : { validity: moduleOf(stage, api, person) }),
    async send(operations) {
      const slots = operations.flatMap((each) => (each.api ? slotsOf(each.api, each.name, each.input) : [each]));
      const reason = fixture.sendSlots(person, slots, PARAMETERS.proofEveryMs);
      for (const { name = "openAccount", input } of operations) stage.transactions.push({ sender: person.account, name, input });
      if (reason !== "ok") throw new ClientError(reason, { type: "failed", reason, advice: "" });
      return { height: ledger.height };
    },
  };
  async function fetch(_, init) {
    const body = Buffer.from(init.body).toString();
    const response = await stage.post(body);
    stage.requests.push({ sender: person.account, body, response });
    return Response.json(response);
  }
  return [client, { signer: { ...person, id: person.account }, options: { fetch, earlierChain } }];
}

function moduleOf(stage, api, person) {
  const { ledger, events } = stage.fixture;
  async function read(name, key, pick) {
    stage.reads.push({ sender: person.account, name, key });
    await stage.onRead?.(name, key);
    const active = ledger.modules.active.find((each) => each.api.id === validity.id);
    if (!usableVersionsOf(api).includes(active.api)) return { ok: false, reason: "otherDeclaration", advice: "" };
    return { ok: true, value: pick(active), height: ledger.height };
  }
  const tableOf = (name) => {
    const get = (key) => read(name, key, ({ tables }) => tables[name].get(key));
    return { get, prove: get };
  };
  const pageOf = ({ owner }) => ({
    events: events.filter(({ name, fields }) => name === "withdrawn" && fields.owner === owner).toReversed(),
    fromHeight: 0,
  });
  return {
    ...mapValues(api.tables, tableOf),
    operations: mapValues(api.operations, (name) => (input) => ({ api, name, input })),
    status: () => read("status", {}, (active) => active.query("status", {}).output),
    events: { withdrawn: ({ where }) => read("withdrawn", where, () => pageOf(where)) },
  };
}
