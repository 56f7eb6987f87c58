/** Fuzz targets for the text that a node and the simulator read: the JSON reader, transactions, configuration, genesis, key and scenario files. */

import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import type { z } from "zod";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { readScenario, type ScenarioFormat } from "../../chaos/scenario/read.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { publicKeysInKeyFile } from "../../crypto/key_file.ts";
import { venueTemplateSchema } from "../../exchange/venue_file/template_markets.ts";
import { configSchema } from "../../node/config/config.ts";
import { genesisSchema, genesisToJson } from "../../node/config/genesis_file.ts";
import { describeIssues } from "../../node/config/json_file.ts";
import { readJson } from "../../node/config/json_text.ts";
import { decodeText } from "../../node/config/text_file.ts";
import { transactionFromJson } from "../../node/rpc/routes/transaction_json.ts";
import { assert } from "../../types/assert.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../types/members/members.ts";
import { signedTransactionCodec } from "../../types/transactions/transaction.ts";
import { toJson } from "../conformance/golden.ts";
import * as samples from "../conformance/samples.ts";
import { listLibrary } from "../support/simulator.ts";
import { type Check, roundTrip, type Target, textTarget } from "./target.ts";

export const GENESIS_FILES = [
  samples.genesis,
  samples.marketsGenesis,
  { ...samples.laterGenesis, members: DEFAULT_MEMBERS_PARAMETERS },
].map((genesis) => genesisToJson(genesis));

export function textTargets(): readonly Target[] {
  const geneses = GENESIS_FILES.map((json) => JSON.stringify(json));
  const templates = GENESIS_FILES.map(({ parameters, assets, balances, markets, members }) =>
    JSON.stringify({ parameters, assets, balances, markets, members }),
  );
  const config = JSON.stringify(CONFIG, undefined, 1);
  const transaction = JSON.stringify(toJson(samples.signedTransaction));
  const keyFile = JSON.parse(readFileSync(new URL("../conformance/key_file.json", import.meta.url), "utf8")) as { readonly text: string };
  const scenarios = listLibrary().map(({ file }) => readFileSync(file, "utf8"));
  const scenariosAsJson = scenarios.slice(0, 12).map((text) => JSON.stringify(parse(text)));
  return [
    textTarget("text/json", [config, transaction, COMMENTED], asText(checkJson)),
    textTarget("text/transaction", [transaction], asText(checkTransaction)),
    textTarget("text/configuration", [config], schemaCheck(configSchema)),
    textTarget("text/genesis", geneses, schemaCheck(genesisSchema)),
    textTarget("text/genesis-template", templates, schemaCheck(venueTemplateSchema)),
    textTarget(
      "text/key-file",
      [keyFile.text],
      asText((text) => publicKeysInKeyFile(text) !== undefined),
    ),
    { ...textTarget("text/scenario-yaml", scenarios, scenarioCheck("yaml")), cases: 40 },
    { ...textTarget("text/scenario-json", scenariosAsJson, scenarioCheck("json")), cases: 40 },
  ];
}

const COMMENTED = '// note\n{ /* note */ "a": [1, -2.5e3, 18446744073709551616, "\\u00e9\\n\\"", null,], "b": { "c": true }, }';
const CONFIG = {
  genesis: "genesis.json",
  keyFile: "keys.json",
  dataDirectory: "data",
  listen: ["/ip4/127.0.0.1/tcp/0", "/ip6/::/tcp/4001/ws"],
  peers: [{ validator: 1, addresses: ["/dns4/host.example/tcp/4001"] }],
  rpc: { port: 8080, origins: ["https://wallet.example"], archives: ["https://archive.example"] },
  history: 64,
  returnedLanes: { fromHeight: 5, toHeight: 6 },
  checkpoint: { height: 7, hash: samples.CHAIN_ID },
  builder: { strategy: "plain", endpoint: { address: "203.0.113.7", port: 80 } },
};

/** The bytes are decoded as every text file is. */
function asText(check: (text: string) => boolean): Check {
  return (bytes) => {
    const decoded = decodeText(bytes);
    return decoded.ok && check(decoded.text);
  };
}

/** The runtime's parser is the reference: what it accepts is read alike, apart from exact integers and the limit of nesting. */
function checkJson(text: string): boolean {
  const read = readJson(text);
  let expected: unknown;
  try {
    expected = JSON.parse(text);
  } catch {
    // Comments and last commas are ours alone.
    return read.ok;
  }
  assert(read.ok || read.message.includes("deep at most"), "standard JSON is accepted");
  if (!read.ok) return false;
  const rounded = (value: unknown): string => JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? Number(each) : each));
  assert(isDeepStrictEqual(rounded(read.value), rounded(expected)), "standard JSON is read as the runtime reads it");
  return true;
}

function checkTransaction(text: string): boolean {
  const read = transactionFromJson(text);
  if (!read.ok) return false;
  const decoded = signedTransactionCodec.decode(read.bytes);
  assert(decoded.ok, "a transaction in JSON has an encoding");
  assert(isDeepStrictEqual(transactionFromJson(JSON.stringify(toJson(decoded.value))), read), "it is equal when it is written again");
  return true;
}

function schemaCheck(schema: z.ZodType): Check {
  return asText((text) => {
    const json = readJson(text);
    const parsed = json.ok ? schema.safeParse(json.value) : undefined;
    if (parsed?.success === false) assert(describeIssues(parsed.error).length > 0, "a refusal names a mistake");
    return parsed?.success === true;
  });
}

function scenarioCheck(format: ScenarioFormat): Check {
  const textOf = (scenario: Scenario): string =>
    format === "yaml" ? writeScenario(scenario) : JSON.stringify(parse(writeScenario(scenario)));
  const decode = (bytes: Uint8Array) => {
    const decoded = decodeText(bytes);
    const read = decoded.ok ? readScenario(decoded.text, { format }) : undefined;
    return read?.ok === true ? read.scenario : undefined;
  };
  return roundTrip(decode, (scenario) => new TextEncoder().encode(textOf(scenario)));
}
