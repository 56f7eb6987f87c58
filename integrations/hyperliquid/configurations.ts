/** HG2: each client's whole configuration. A URL that is left out would default to the real exchange. */

import { join } from "node:path";
import { addressOf, secp256k1PublicKeyOf } from "../../crypto/secp256k1.ts";
import { fromHex } from "../../types/bytes.ts";
import { HOST } from "./listener.ts";
import { QUOTE_NAME } from "./listing.ts";
import type { Settings } from "./settings.ts";

/** By the name of the client's file, without ".json". */
export function configurationsOf({ botKey, port }: Pick<Settings, "botKey" | "port">) {
  const [url, privateKey] = [`http://${HOST}:${port}`, `0x${botKey}`];
  const walletAddress = addressOf(secp256k1PublicKeyOf(fromHex(botKey)));
  const api = { public: url, private: url, ws: { public: `ws://${HOST}:${port}/ws` } };
  // `set_sandbox_mode` switches to `test`. CCXT's rate limit is Hyperliquid's, and would only delay orders here.
  const common = { urls: { api, test: api }, enableRateLimit: false };
  return {
    sdk: { base_url: url, account_address: walletAddress, secret_key: privateKey },
    ccxt: { walletAddress, privateKey, ...common },
    freqtrade: {
      trading_mode: "futures",
      margin_mode: "cross",
      stake_currency: QUOTE_NAME,
      exchange: { name: "hyperliquid", walletAddress, privateKey, ccxt_config: common },
    },
  };
}

export function describeConfigurations(configurations: ReturnType<typeof configurationsOf>, directory: string): string {
  const pathOf = (name: string): string => join(directory, `${name}.json`);
  const load = (name: string): string => `json.load(open(${JSON.stringify(pathOf(name))}))`;
  const uses = {
    sdk: [
      "Hyperliquid's Python SDK",
      `config = ${load("sdk")}`,
      'info = Info(config["base_url"])',
      'exchange = Exchange(Account.from_key(config["secret_key"]), config["base_url"])',
    ],
    ccxt: ["CCXT, in any language", `exchange = ccxt.hyperliquid(${load("ccxt")})`],
    freqtrade: ["Freqtrade, after your own configuration", `freqtrade trade --config config.json --config ${pathOf("freqtrade")}`],
  };
  const sections = Object.entries(configurations).map(([name, configuration]) => {
    const [title, ...lines] = uses[name as keyof typeof uses];
    return [`${title}: ${pathOf(name)}`, JSON.stringify(configuration, undefined, 2), ...lines.map((line) => `  ${line}`)].join("\n");
  });
  const warning = "A client without these URLs reaches the real Hyperliquid. Never send money to this address, or use this key elsewhere.";
  return [...sections, warning].join("\n\n");
}
