/** X183: turns the pairs that a file names at one preset into a source and its selectors. */

import { meantHint } from "../../../../../types/near.ts";
import { isFeedSymbol } from "../../wire/feeds.ts";
import type { GivenPreset, Refuse } from "./config_schema.ts";
import { PAIRS_MAX, PRESETS, type Preset } from "./presets.ts";
import type { Definition } from "./source_config.ts";

/** Reads "binance:BTC/USDT", in any case. */
export function parsePresetPair(text: string, refuse: Refuse): { readonly source: string; readonly pair: string } {
  const [name = "", given = "", ...rest] = text.split(":").map((part) => part.trim());
  const [source, pair] = [name.toLowerCase(), given.toUpperCase()];
  if (!/^[A-Z\d]+\/[A-Z\d]+$/.test(pair) || !isFeedSymbol(pair) || rest.length > 0)
    // X89: the text may be an address with a key.
    refuse(
      `${/^[\w :/,-]{0,60}$/.test(text) && !text.includes("//") ? `"${text}"` : "an entry"} is not a preset and a pair, such as "kraken:BTC/USD"`,
    );
  presetOf(source, refuse);
  return { source, pair };
}

export function presetOf(name: string, refuse: Refuse): Preset {
  const names = [...PRESETS.keys()];
  return PRESETS.get(name) ?? refuse(`there is no preset ${JSON.stringify(name)}${meantHint(name, names)}; there are ${names.join(", ")}`);
}

/** `uses` has the pair for each feed. */
export function definePreset(
  name: string,
  {
    uses,
    settings: { url, headers, heartbeatMsMax, ids },
    environment,
    refuse,
  }: Pick<Definition, "environment" | "refuse"> & {
    readonly uses: readonly (readonly [symbol: string, pair: string])[];
    readonly settings: GivenPreset;
  },
): Pick<Definition, "given" | "selectors" | "pairs"> {
  const preset = presetOf(name, refuse);
  if (ids !== undefined && name !== "pyth") refuse('"ids" goes with "pyth" only');
  const givenIds = new Map(Object.entries(ids ?? {}).map(([pair, id]) => [pair.toUpperCase(), id.toLowerCase().replace(/^0x/, "")]));
  const nameOf = (pair: string): string =>
    givenIds.get(pair) ?? preset.nameOf(pair) ?? refuse(`give the price feed id of ${pair}, as in "ids": { "${pair}": "0x…" }`);
  const pairs = [...new Set(uses.map(([, pair]) => pair))];
  const names = pairs.map(nameOf);
  if (pairs.length > PAIRS_MAX) refuse(`name at most ${PAIRS_MAX} pairs`);
  const scheme = preset.url.startsWith("ws") ? "ws" : "http";
  if (url !== undefined && !new RegExp(`^(${scheme}s?://|\\$\\{)`, "i").test(url))
    refuse(`"url" must begin with ${scheme}:// or ${scheme}s://`);
  const [, base = "", query = ""] = /^([^?]*?)\/*(\?.*)?$/s.exec(url ?? preset.url) ?? [];
  const { keyVariable } = preset;
  // Another provider of the same protocol needs no key, and must not get this one.
  const needsKey = keyVariable !== undefined && url === undefined && headers === undefined;
  if (needsKey && !environment[keyVariable]) refuse(`put its API key into the environment variable ${keyVariable}`);
  const given = {
    ...preset.source(`${base}${base.endsWith(preset.path) ? "" : preset.path}${query}`, names),
    headers: needsKey ? { Authorization: `Bearer \${${keyVariable}}` } : headers,
    ...(heartbeatMsMax !== undefined && { heartbeatMsMax }),
  };
  return {
    given,
    selectors: uses.map(([symbol, pair]) => [symbol, preset.selector(nameOf(pair))]),
    pairs: new Map(pairs.map((pair) => [nameOf(pair).toLowerCase(), pair])),
  };
}
