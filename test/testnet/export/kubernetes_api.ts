/** Kubernetes' own API server on loopback, without any machine behind it: it checks objects exactly as a cluster would. */

import { generateKeyPairSync, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ProcessResult, runProcess } from "../../../scripts/gate/processes.ts";
import { chooseFreePorts } from "../../../testnet/network/ports.ts";
import { findProgram, startProgram } from "./programs.ts";

export interface KubernetesApi {
  kubectl(...args: readonly string[]): Promise<ProcessResult>;
  stop(): Promise<void>;
}

export const KUBERNETES_PROGRAMS = ["etcd", "kube-apiserver", "kubectl"] as const;
const READY_MS_MAX = 90_000;
const LOOK_INTERVAL_MS = 500;

/** Its files go into `directory`. */
export async function startKubernetesApi(directory: string): Promise<KubernetesApi> {
  const [client, peer, port] = await chooseFreePorts(3);
  const token = randomBytes(16).toString("hex");
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  writeFileSync(join(directory, "sa.key"), privateKey.export({ type: "pkcs1", format: "pem" }), { mode: 0o600 });
  writeFileSync(join(directory, "tokens"), `${token},tester,1,"system:masters"\n`, { mode: 0o600 });
  const [clients, peers] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
  const etcd = startProgram(
    "etcd",
    [
      ...["--data-dir", "etcd", "--listen-client-urls", clients, "--advertise-client-urls", clients],
      ...["--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", `default=${peers}`],
    ],
    directory,
  );
  const server = startProgram(
    "kube-apiserver",
    [
      ...["--etcd-servers", clients, "--bind-address", "127.0.0.1", "--secure-port", String(port), "--cert-dir", "certificates"],
      ...["--service-account-issuer", "https://sealstone.test", "--service-account-signing-key-file", "sa.key"],
      ...["--service-account-key-file", "sa.key", "--token-auth-file", "tokens", "--service-cluster-ip-range", "10.0.0.0/24"],
      ...["--disable-admission-plugins", "ServiceAccount"],
    ],
    directory,
  );
  const kubectl = (...args: readonly string[]): Promise<ProcessResult> =>
    runProcess({
      command: findProgram("kubectl") ?? "kubectl",
      args: [`--server=https://127.0.0.1:${port}`, "--insecure-skip-tls-verify", `--token=${token}`, "--cache-dir=cache", ...args],
      cwd: directory,
      env: {},
      deadlineMs: 60_000,
    });
  const untilMs = performance.now() + READY_MS_MAX;
  while ((await kubectl("get", "namespace", "default")).exitCode !== 0 && performance.now() < untilMs) {
    await new Promise((resolve) => setTimeout(resolve, LOOK_INTERVAL_MS));
  }
  return {
    kubectl,
    async stop() {
      await server.stop();
      await etcd.stop();
    },
  };
}
