/** The page of Prometheus metrics. */

import { code, pageOf, prose, requireDescriptions, sentence, table } from "./markdown.ts";
import { declaredMetrics } from "./node_surface.ts";

const INTRODUCTION = `Every node serves these at \`GET /metrics\`, on its RPC port. A name ends with its unit. Counters and histograms
  restart at 0 with the node. The metrics of sealed transactions, builders and the ledger exist only on chains that have them, and
  those of a signer only on nodes that have one.
  [Monitoring](../operate/monitoring.md) has alert rules and a Grafana dashboard.`;
const PROCESS = `The \`process_\` and \`nodejs_\` metrics are the defaults of [prom-client](https://github.com/siimon/prom-client). The
  event loop delay is measured from the first scrape on.`;

/** A metric belongs to the first section whose pattern fits its name. */
const SECTIONS: readonly (readonly [title: string, pattern: RegExp])[] = [
  ["Perpetuals", /margin_/],
  ["Ledger and markets", /ledger_|markets/],
  ["Storage", /store_|disk_|snapshot|oldest_|history_/],
  ["Builders", /paid|blocks_by_|bids?_/],
  ["Encrypted mempool", /sealed_|unopened_|opening_/],
  ["Network", /peer|queue|round_trip|own_nodes|closed_/],
  ["Consensus and transactions", /./],
];

export async function metricsPage(): Promise<string> {
  const metrics = (await declaredMetrics()).filter(({ name }) => name.startsWith("sealstone_"));
  requireDescriptions(
    "metrics",
    metrics.map(({ name, help }) => [name, help]),
  );
  const groups = Map.groupBy(metrics, ({ name }) => SECTIONS.find(([, pattern]) => pattern.test(name))?.[0]);
  const sections = SECTIONS.toReversed().flatMap(([title]) => {
    const rows = (groups.get(title) ?? []).map(({ name, help, type = "histogram", labelNames = [] }) => {
      const labels = labelNames.length === 0 ? "" : ` Labels: ${labelNames.map(code).join(", ")}.`;
      return [code(name), type, sentence(help) + labels];
    });
    return [`## ${title}`, table(["Metric", "Type", "Description"], rows)];
  });
  return pageOf("Metrics", "node/rpc/metrics/ and the modules", [prose(INTRODUCTION), ...sections, "## Process", prose(PROCESS)]);
}
