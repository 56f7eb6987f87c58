/** `sealstone bridge show`, `claim`, and the venue's `open`, `route`, `limit` and `freeze`. */

import type { Command } from "commander";
import { type BridgeSummary, type BridgeView, bridges } from "../../../../client/index.ts";
import { durationOf, formatDuration } from "../../../../command/duration.ts";
import { integerOf } from "../../../../command/options.ts";
import { formatTable, type JsonChoice } from "../../../../command/result.ts";
import { clientOf, withTrustOptions } from "../../../../command/sdk/client.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import { readSigner, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { print } from "../../../command/sdk/trading.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import { explained, type PeerChoice, peerOf, withKey } from "./options.ts";
import { withPeer } from "./peer_options.ts";

type Options = PeerChoice & SignerChoice & JsonChoice;
type LimitOptions = Options & { readonly limit: string; readonly refill?: string };
type RouteOptions = LimitOptions & Partial<Readonly<Record<"voucher" | "minimum" | "number", string>>>;

const NAME = ["<name>", "the bridge"] as const;
const UNPROVEN = { prove: false } as const;

const signerOf = async (options: Options) => clientOf(options, await readSigner(options)).use(bridges).bridges;
const withLimit = (command: Command): Command =>
  withKey(command)
    .requiredOption("--limit <amount>", "the most that can arrive at once without a hold")
    .option("--refill <time>", "in which an exhausted limit refills (default: 1d, but a lower limit refills no faster than before)");
const refillMsOf = (refill: string): number =>
  Math.ceil(durationOf(refill, { name: "--refill", plainUnit: "s", minMs: 1_000, maxMs: 365 * 86_400_000 }));
const limitOf = ({ limit, refill }: LimitOptions) => ({ limit, refillMs: refill === undefined ? undefined : refillMsOf(refill) });

export function addReading(parent: Command): void {
  withTrustOptions(parent.command("show"))
    .description("list the bridges, or show one with its routes and claims")
    .argument("[name]", NAME[1])
    .action(async (name: string | undefined, options: Options) => {
      const client = clientOf(options).use(bridges).bridges;
      if (name !== undefined) return explained(client.show(name)).then((view) => print(options, view, describeBridge(view)));
      const list = await explained(client.list());
      print(options, { bridges: list }, list.length === 0 ? "The chain has no bridges." : describeList(list));
    });
  withKey(parent.command("claim"))
    .description("have a due claim paid to its payee; relayers do that too")
    .argument(...NAME)
    .argument("<claim>", "its number")
    .action(async (name: string, text: string, options: Options) => {
      const claim = integerOf(text, { name: "the claim", min: 0, max: Number.MAX_SAFE_INTEGER, fallback: 0 });
      printReceipt(await explained((await signerOf(options)).claim(name, claim)), `paid claim ${claim}`, options, { claim });
    });
}

export function addVenue(parent: Command): void {
  withKey(withPeer(parent.command("open")))
    .description("for the venue: open this end of a bridge; it trusts the peer's validators")
    .argument("<name>", "the same at both ends")
    .option("--peer-chain <id>", "refuse any other chain as the peer; needed with --peer")
    .action(async (name: string, options: Options & { readonly peerChain?: string }) => {
      const peer = await peerOf({ ...options, chain: options.peerChain }, { chain: options.peerChain });
      // Without --peer it is the other cluster of this machine's testnet.
      const peerChain = options.peer === undefined ? (await explained(peer.chain())).chainId : undefined;
      const opened = await explained((await signerOf(options)).open({ name, peer, peerChain }, UNPROVEN));
      reportGoverned(options, opened, ["opened", "to open"], `the bridge ${name} to chain ${opened.peerChain}`);
    });
  withLimit(withPeer(parent.command("route")))
    .description("for the venue: let an asset cross; run it at the asset's home, and with --voucher on the other chain")
    .argument(...NAME)
    .argument("<asset>", "as its home chain calls it")
    .option("--voucher <symbol>", "the peer is the asset's home; this chain gets a new asset with this symbol")
    .option("--number <number>", "the voucher's asset number; default: the lowest free one")
    .option("--minimum <amount>", "the least transfer; default: the smallest unit")
    .action(route);
  withLimit(parent.command("limit"))
    .description("for the venue or its guardian: change a route's limit; a higher one applies after 48 hours")
    .argument(...NAME)
    .argument("<asset>", "as this chain calls it")
    .action(async (bridge: string, asset: string, options: LimitOptions) => {
      const changed = await explained((await signerOf(options)).limit({ bridge, asset, ...limitOf(options) }));
      reportGoverned(
        options,
        changed,
        ["set", "to set"],
        `the limit of ${bridge} to ${options.limit} ${asset} (a raise applies after 48 hours)`,
      );
    });
  withKey(parent.command("freeze"))
    .description("for the guardian or the venue: stop this end until a plan thaws it")
    .argument(...NAME)
    .action(async (name: string, options: Options) => {
      reportGoverned(options, await explained((await signerOf(options)).freeze(name)), ["froze", "to freeze"], name);
    });
}

async function route(bridge: string, asset: string, options: RouteOptions): Promise<void> {
  const { voucher: symbol, minimum } = options;
  const number =
    options.number === undefined ? undefined : integerOf(options.number, { name: "--number", min: 0, max: 2 ** 32 - 1, fallback: 0 });
  const client = await signerOf(options);
  const home = symbol === undefined ? undefined : await peerOf(options, { chain: (await explained(client.show(bridge))).peerChain });
  const routed = await explained(client.route({ bridge, asset, home, symbol, number, minimum, ...limitOf(options) }, UNPROVEN));
  const voucher = symbol === undefined ? "" : `, as asset ${routed.asset}`;
  reportGoverned(options, routed, ["routed", "to route"], `${asset} over ${bridge}${voucher}`);
  if (routed.unnamed !== undefined) warn(`${routed.unnamed} The registrar names it with: sealstone asset name ${routed.asset} ${symbol}`);
  if (symbol !== undefined && routed.announcement !== undefined)
    warn(`Another asset may take that number. Before you name or list the voucher, check: sealstone bridge show ${bridge} --json`);
}

function describeList(list: readonly BridgeSummary[]): string {
  const rows = list.map((end) => [
    end.bridge,
    end.state,
    ...[end.sent, end.sent - end.settled, end.received, end.openClaims].map(String),
    end.peerChain,
  ]);
  return formatTable([["bridge", "state", "sent", "waiting", "received", "claims", "peer"], ...rows], { right: [2, 3, 4, 5] });
}

function describeBridge(view: BridgeView): string {
  const routes = view.routes.map((each) => [
    each.symbol,
    each.isHome ? "here" : "peer",
    each.held,
    each.leaving,
    each.available,
    each.limit,
  ]);
  const claims = view.claims.map(({ claim, amount, dueInMs, isDue, to }) => {
    const afterHold = isDue ? "now" : "after a raise";
    return [`${claim}`, amount, dueInMs === 0 ? afterHold : `in ${formatDuration(1_000 * Math.ceil(dueInMs / 1_000))}`, to];
  });
  return [
    describeList([view]),
    ...(routes.length === 0
      ? []
      : [formatTable([["asset", "home", "held", "leaving", "can arrive", "limit"], ...routes], { right: [2, 3, 4, 5] })]),
    ...(claims.length === 0 ? [] : [formatTable([["claim", "amount", "due", "to"], ...claims], { right: [0, 1] })]),
  ].join("\n\n");
}
