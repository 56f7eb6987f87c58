/** HG2: each client's whole configuration. A URL that is left out would default to the real exchange. */

import { join } from "node:path";
import { checksummed } from "../../../crypto/evm_address.ts";
import { addressOf, secp256k1PublicKeyOf } from "../../../crypto/secp256k1.ts";
import { fromHex } from "../../../types/bytes.ts";
import { HOST, V2_PATH } from "./listener.ts";
import { QUOTE_NAME } from "./listing.ts";
import type { Settings } from "./settings.ts";

/** By the name of the client's file, without ".json". */
export function configurationsOf({ botKey, port }: Pick<Settings, "botKey" | "port">) {
  const [url, privateKey] = [`http://${HOST}:${port}`, `0x${botKey}`];
  const walletAddress = addressOf(secp256k1PublicKeyOf(fromHex(botKey)));
  const api = { public: url, private: url, ws: { public: `ws://${HOST}:${port}/ws` } };
  // `set_sandbox_mode` switches to `test`. CCXT's rate limit is Hyperliquid's, and would only delay orders here.
  const common = { urls: { api, test: api }, enableRateLimit: false };
  // Python's clients compare this text with the address of the key, to tell an owner from an agent.
  const address = checksummed(walletAddress);
  const http = `${url}${V2_PATH}`;
  const ws = `ws://${HOST}:${port}${V2_PATH}/ws`;
  const nautilus = { base_url_http: `${http}/info`, base_url_ws: ws };
  return {
    sdk: { base_url: url, account_address: address, secret_key: privateKey },
    ccxt: { walletAddress, privateKey, ...common },
    freqtrade: {
      trading_mode: "futures",
      margin_mode: "cross",
      stake_currency: QUOTE_NAME,
      exchange: { name: "hyperliquid", walletAddress, privateKey, ccxt_config: common },
    },
    hummingbot: { base_url: http, ws_url: ws, address, secret_key: privateKey },
    nautilus: { data: nautilus, execution: { ...nautilus, base_url_exchange: `${http}/exchange`, private_key: privateKey } },
    nktkas: { http: { apiUrl: http, rpcUrl: http }, webSocket: { url: ws }, privateKey },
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
    hummingbot: [
      "Hummingbot",
      'Its URLs are constants in its source. The manual\'s page "Python and existing bots" shows how to set them.',
    ],
    nautilus: [
      "NautilusTrader 2",
      `config = ${load("nautilus")}`,
      'HyperliquidDataClientConfig(**config["data"]), HyperliquidExecutionClientConfig(**config["execution"])',
    ],
    nktkas: ["@nktkas/hyperliquid", "new HttpTransport(config.http), new WebSocketTransport(config.webSocket)"],
  };
  const sections = Object.entries(configurations).map(([name, configuration]) => {
    const [title, ...lines] = uses[name as keyof typeof uses];
    return [`${title}: ${pathOf(name)}`, JSON.stringify(configuration, undefined, 2), ...lines.map((line) => `  ${line}`)].join("\n");
  });
  const warning = "A client without these URLs reaches the real Hyperliquid. Never send money to this address, or use this key elsewhere.";
  return [...sections, warning].join("\n\n");
}
