/** `sealstone program show` and `list`. */

import { fetchAssetCatalog } from "../../../../client/catalog.ts";
import { describeUnits } from "../../../../client/modules/assets.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, succeeded, type TrustChoice } from "../../../../command/sdk/client.ts";
import { programs } from "../api.ts";
import { program } from "../client/index.ts";
import { formatFields, type MethodDescription } from "../wire/arguments.ts";

export type ReadChoice = TrustChoice & JsonChoice;

/** A node lists no account's assets, so `show` asks for each of the first so many. */
const ASSETS_MAX = 32;
/** A Date holds no later time. */
const DATE_MS_MAX = 8.64e15;

const timeOf = (timeMs: number | undefined): string =>
  timeMs === undefined ? "none" : timeMs > DATE_MS_MAX ? `${timeMs} ms` : new Date(timeMs).toISOString();

function signatureOf([name, method]: readonly [string, MethodDescription | undefined]): string {
  if (method === undefined) return name;
  return `${name}(${formatFields(method.input)})${method.output.length === 0 ? "" : ` -> (${formatFields(method.output)})`}`;
}

export async function show(name: string, choice: ReadChoice): Promise<void> {
  const client = clientOf(choice).use(program);
  const record = await client.program.show(name);
  if (record === undefined) throw usageFailure(`there is no program "${name}"; see: sealstone program list`);
  const methods = [...(await client.program.methods(name))].map(signatureOf);
  const { assets } = await client.read((rpc) => fetchAssetCatalog(rpc.call));
  const balances = [];
  for (const asset of assets.slice(0, ASSETS_MAX)) {
    const { available } = await client.read((rpc) => rpc.account({ account: record.account, asset: asset.asset }, { nonces: 0 }));
    if (available !== undefined) balances.push(describeUnits(available, asset));
  }
  const rows = [
    ["account", record.account],
    ["code", record.code],
    ["deployed by", record.deployer],
    ["cells", `${record.cells}`],
    ["timer", timeOf(record.timerMs)],
    ["proven at", `block ${record.height}`],
    ["balances", balances.join(", ")],
    ...methods.map((method, at) => [at === 0 ? "methods" : "", method]),
  ];
  printResult(
    { ...record, timerMs: record.timerMs ?? null, balances, methods },
    { json: choice.json, text: formatTable(rows), pipe: "text" },
  );
}

export async function list(choice: ReadChoice): Promise<void> {
  const client = clientOf(choice).use(program).use(programs);
  const found = await client.program.list();
  const { isOpen = false, deployers = [] } = succeeded(await client.programs.status({})).value ?? {};
  const rows = found.map(({ name, code, cells, timerMs }) => [name, code.slice(0, 8), `${cells}`, timeOf(timerMs)]);
  const table =
    found.length === 0 ? "No program is deployed." : formatTable([["program", "code", "cells", "timer"], ...rows], { right: [2] });
  const who = isOpen
    ? "Anybody may deploy."
    : deployers.length === 0
      ? "Nobody may deploy."
      : `These may deploy:\n  ${deployers.join("\n  ")}`;
  const listed = found.map((record) => ({ ...record, timerMs: record.timerMs ?? null }));
  printResult({ programs: listed, isOpen, deployers }, { json: choice.json, text: `${table}\n${who}`, pipe: "text" });
}
