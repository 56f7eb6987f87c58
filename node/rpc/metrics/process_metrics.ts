/** Prometheus's standard metrics of the process. */

import process from "node:process";
import { Counter, collectDefaultMetrics, type Registry } from "prom-client";

const CPU_COUNTERS: readonly (readonly [name: string, help: string, readUs: (usage: NodeJS.CpuUsage) => number])[] = [
  ["process_cpu_user_seconds_total", "Total user CPU time spent in seconds.", ({ user }) => user],
  ["process_cpu_system_seconds_total", "Total system CPU time spent in seconds.", ({ system }) => system],
  ["process_cpu_seconds_total", "Total user and system CPU time spent in seconds.", ({ user, system }) => user + system],
];

/** The library counts processor time from its registration, which is the first scrape, so those counters are replaced. */
export function addProcessMetrics(register: Registry): void {
  collectDefaultMetrics({ register });
  for (const [name, help, readUs] of CPU_COUNTERS) {
    register.removeSingleMetric(name);
    new Counter({
      name,
      help,
      registers: [register],
      collect() {
        this.reset();
        this.inc(readUs(process.cpuUsage()) / 1_000_000);
      },
    });
  }
}
