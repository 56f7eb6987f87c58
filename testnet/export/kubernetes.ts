/** Kubernetes: what all validators share, and a file for each validator, whose keys no other pod can read. */

import { stringify } from "yaml";
import { configurationOf, type Engine, type NetworkParts, nameOfValidator } from "./parts.ts";
import type { PlacedValidator } from "./placement.ts";

const LABEL = "app.kubernetes.io/name";
const OWN_LABEL = "app.kubernetes.io/instance";
const SETTINGS = "/etc/sealstone";
const SECRETS = "/run/sealstone";
const STORE = "/var/lib/sealstone";
/** The uid of the image's user `node`. */
const USER = 1_000;
const VOLUME_GIB = 20;
/** The rest of the disk is for what `history` does not count: the journal, snapshots, write-ahead logs and the file system itself. */
const HISTORY_SHARE = 0.7;
const HISTORY_GB = Math.floor((HISTORY_SHARE * VOLUME_GIB * 2 ** 30) / 1e9);

export const serviceName = (validator: number): string => `sealstone-${nameOfValidator(validator)}`;

export const kubernetesFiles: Engine = (parts) => [
  { path: "network.yaml", text: yamlText(sharedObjects(parts)) },
  ...parts.validators.map((placed) => ({
    path: `${nameOfValidator(placed.validator)}.yaml`,
    text: yamlText(objectsOf(placed, parts)),
    isSecret: true as const,
  })),
];

const yamlText = (objects: readonly unknown[]): string => objects.map((object) => stringify(object, { lineWidth: 0 })).join("---\n");

/** The disruption budget allows as many validators to be down as the network tolerates. */
function sharedObjects({ genesis, validators }: NetworkParts): readonly unknown[] {
  const spare = Math.floor((validators.length - 1) / 3);
  return [
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "sealstone-genesis" }, data: { "genesis.json": genesis } },
    {
      ...{ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "sealstone" } },
      spec: { maxUnavailable: spare, selector: { matchLabels: { [LABEL]: "sealstone" } } },
    },
  ];
}

function objectsOf(placed: PlacedValidator, parts: NetworkParts): readonly unknown[] {
  const { validator, port, rpcPort } = placed;
  const name = serviceName(validator);
  const labels = { [LABEL]: "sealstone", [OWN_LABEL]: name };
  const metadata = { name, labels };
  const settings = {
    genesis: `${SETTINGS}/genesis.json`,
    keyFile: `${SECRETS}/keys.json`,
    dataDirectory: `${STORE}/store`,
    rpcHost: parts.usesIpv6 ? "::" : "0.0.0.0",
    historyGb: HISTORY_GB,
  };
  return [
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "config.json": configurationOf(placed, parts, settings) } },
    {
      ...{ apiVersion: "v1", kind: "Secret", metadata },
      stringData: { "keys.json": parts.keys[validator] ?? "", passphrase: parts.passphrases[validator] ?? "" },
    },
    // The name resolves to the pod also while that is not ready: no validator becomes ready before it has reached its peers.
    {
      ...{ apiVersion: "v1", kind: "Service", metadata },
      spec: {
        ...{ clusterIP: "None", publishNotReadyAddresses: true, selector: { [OWN_LABEL]: name } },
        ports: [
          { name: "p2p", port },
          { name: "rpc", port: rpcPort },
        ],
      },
    },
    {
      ...{ apiVersion: "apps/v1", kind: "StatefulSet", metadata },
      spec: {
        ...{ replicas: 1, serviceName: name, selector: { matchLabels: { [OWN_LABEL]: name } } },
        // Under the default, OrderedReady, a changed template replaces no pod that is not ready.
        podManagementPolicy: "Parallel",
        template: { metadata: { labels }, spec: podOf(placed, name) },
        volumeClaimTemplates: [
          {
            metadata: { name: "store" },
            spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: `${VOLUME_GIB}Gi` } } },
          },
        ],
      },
    },
  ];
}

function podOf({ port, rpcPort }: PlacedValidator, name: string): unknown {
  const sources = [{ configMap: { name: "sealstone-genesis" } }, { configMap: { name } }];
  return {
    terminationGracePeriodSeconds: 30,
    securityContext: { runAsNonRoot: true, runAsUser: USER, runAsGroup: USER, fsGroup: USER },
    // Two validators on one machine fail together.
    topologySpreadConstraints: [
      {
        ...{ maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway" },
        labelSelector: { matchLabels: { [LABEL]: "sealstone" } },
      },
    ],
    containers: [
      {
        ...{ name: "validator", image: "sealstone", imagePullPolicy: "IfNotPresent" },
        args: ["--config", `${SETTINGS}/config.json`, "--passphrase-file", `${SECRETS}/passphrase`],
        ports: [
          { name: "p2p", containerPort: port },
          { name: "rpc", containerPort: rpcPort },
        ],
        // There is no liveness or startup probe: a restart helps neither without a quorum nor on a full disk, and is forbidden after exit code 129.
        readinessProbe: { httpGet: { path: "/ready", port: "rpc" }, timeoutSeconds: 5 },
        resources: { requests: { cpu: "500m", memory: "512Mi" } },
        volumeMounts: [
          { name: "settings", mountPath: SETTINGS, readOnly: true },
          { name: "secrets", mountPath: SECRETS, readOnly: true },
          { name: "store", mountPath: STORE },
        ],
      },
    ],
    volumes: [
      { name: "settings", projected: { sources } },
      { name: "secrets", secret: { secretName: name, defaultMode: 0o440 } },
    ],
  };
}
