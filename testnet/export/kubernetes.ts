/** Kubernetes: what all validators share, and a file for each validator, whose keys no other pod can read. */

import { isMap, parseAllDocuments, stringify } from "yaml";
import { usageFailure } from "../../command/failure.ts";
import { imageCommentOf, imageOf } from "./image.ts";
import { closedObjects, LABEL, privatePolicy, RPC_LABELS } from "./network_policy.ts";
import {
  configurationOf,
  type Engine,
  isArchive,
  isClosed,
  type MergeFile,
  type NetworkParts,
  nameOfValidator,
  nodesOf,
  type PlacedProgram,
  type PlacedService,
  secretsOf,
} from "./parts.ts";
import { type PlacedValidator, prefixOf } from "./placement.ts";

/** `kubectl apply` reads every JSON file of a folder, so a separate operator's manifests have one to themselves. */
export const MANIFESTS = "k8s";

const OWN_LABEL = "app.kubernetes.io/instance";
const SETTINGS = "/etc/sealstone";
const SECRETS = "/run/sealstone";
const STORE = "/var/lib/sealstone";
/** The uid of the image's user `node`. */
const USER = 1_000;
const VOLUME_GIB = 20;
/** An archive grows without limit, so its operator must extend this in time. */
const ARCHIVE_VOLUME_GIB = 100;
/** A checkpoint is tiny, but many storage classes have no smaller volume. */
const PROGRAM_VOLUME_GIB = 1;
/** The rest of the disk is for what `history` does not count: the journal, snapshots, write-ahead logs and the file system itself. */
const HISTORY_SHARE = 0.7;
const HISTORY_GB = Math.floor((HISTORY_SHARE * VOLUME_GIB * 2 ** 30) / 1e9);

const POD_SECURITY = { runAsNonRoot: true, runAsUser: USER, runAsGroup: USER, fsGroup: USER };

export const serviceName = (placed: Pick<PlacedValidator, "validator" | "cluster" | "isFullNode">): string =>
  `sealstone-${nameOfValidator(placed)}`;

/** The label of one cluster's validators. */
const clusterName = (cluster: number | undefined): string => (cluster === undefined ? "sealstone" : `sealstone-c${cluster}`);
const groupName = ({ cluster, isFullNode, program }: PlacedValidator): string =>
  program === undefined ? `${clusterName(cluster)}${isFullNode ? "-full" : ""}` : `sealstone-${program}-node`;
const genesisName = (cluster: number | undefined): string => `sealstone-${prefixOf(cluster)}genesis`;

export const kubernetesFiles: Engine = (parts) => [
  {
    path: "network.yaml",
    text:
      imageCommentOf(parts.peers) +
      yamlText(parts.validators.flatMap(({ validator, cluster }) => (validator === 0 ? sharedObjects(cluster, parts) : []))) +
      policyText(parts),
  },
  ...nodesOf(parts).map((placed) => ({
    path: `${nameOfValidator(placed)}.yaml`,
    text: yamlText(objectsOf(placed, parts)),
    isSecret: true as const,
  })),
  ...[...(parts.services ?? []).map(serviceCommand), ...(parts.programs ?? []).map(programCommand)].map((command) => ({
    path: `${command.name}.yaml`,
    text: yamlText(commandObjects(command, parts)),
    isSecret: true as const,
  })),
];

/** A program's manifest with these files in its Secret. All else stays, and so does a manifest without that Secret. Throws CommandFailure. */
export function withSecrets(
  manifest: string,
  { name, files, merge }: Pick<PlacedProgram, "name" | "files"> & { readonly merge?: MergeFile },
): string {
  const { documents, data } = parseManifest(manifest, { name });
  if (!isMap(data)) return manifest;
  const texts = Object.entries(files).map(
    ([file, wanted]) => [file, merge?.({ name: file, present: String(data.get(file)), wanted }) ?? wanted] as const,
  );
  if (texts.every(([file, text]) => data.get(file) === text)) return manifest;
  for (const [file, text] of texts) data.set(file, text);
  return documents.map((each) => each.toString({ lineWidth: 0 })).join("");
}

/** The text of one file in a program's Secret. Throws CommandFailure. */
export function secretIn(manifest: string, { name, file }: Readonly<Record<"name" | "file", string>>): string | undefined {
  const { data } = parseManifest(manifest, { name });
  return isMap(data) && data.has(file) ? String(data.get(file)) : undefined;
}

function parseManifest(manifest: string, { name }: Pick<PlacedProgram, "name">) {
  const documents = [...parseAllDocuments(manifest)];
  // The parser's message would show a line, which may hold a key.
  if (documents.some(({ errors }) => errors.length > 0)) throw usageFailure(`the manifest ${name}.yaml is not valid YAML`);
  const secret = documents.find((each) => each.get("kind") === "Secret" && each.getIn(["metadata", "name"]) === `sealstone-${name}`);
  return { documents, data: secret?.get("stringData") };
}

const yamlText = (objects: readonly unknown[]): string => objects.map((object) => stringify(object, { lineWidth: 0 })).join("---\n");

function policyText(parts: NetworkParts): string {
  const firsts = (parts.fullNodes ?? []).filter(({ validator }) => validator === 0);
  // Policies add up, so a second one would open the peer port of closed validators.
  const exposed = parts.isPrivate === true ? nodesOf(parts).filter(({ isFullNode }) => isFullNode === true || !isClosed(parts)) : [];
  const objects = [
    ...firsts.flatMap((first) => closedObjects({ validators: clusterName(first.cluster), fullNodes: groupName(first) }, first)),
    ...new Map(exposed.map((placed) => [groupName(placed), privatePolicy(groupName(placed), placed)])).values(),
  ];
  return objects.length === 0 ? "" : `---\n${yamlText(objects)}`;
}

/** The disruption budget allows as many validators to be down as the network tolerates. */
function sharedObjects(cluster: number | undefined, { geneses, validators, only }: NetworkParts): readonly unknown[] {
  const spare = Math.floor((validators.length / geneses.length - 1) / 3);
  const genesis = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: genesisName(cluster) },
    data: { "genesis.json": geneses[cluster ?? 0] },
  };
  if (only !== undefined) return [genesis, peerServiceOf(only)];
  return [
    genesis,
    {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name: clusterName(cluster) },
      spec: { maxUnavailable: spare, selector: { matchLabels: { [LABEL]: clusterName(cluster) } } },
    },
  ];
}

/** The other operators are outside the cluster. They get the peer port, and not the RPC. */
function peerServiceOf(placed: PlacedValidator): unknown {
  const name = serviceName(placed);
  const ports = [{ name: "p2p", port: placed.port }];
  const spec = { type: "LoadBalancer", publishNotReadyAddresses: true, selector: { [OWN_LABEL]: name }, ports };
  return { apiVersion: "v1", kind: "Service", metadata: { name: `${name}-peers` }, spec };
}

function objectsOf(placed: PlacedValidator, parts: NetworkParts): readonly unknown[] {
  const { port, rpcPort } = placed;
  const { keys, passphrase } = secretsOf(placed, parts);
  const name = serviceName(placed);
  const labels = { [LABEL]: groupName(placed), [OWN_LABEL]: name };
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
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      stringData: { "keys.json": keys, passphrase },
    },
    // The name resolves to the pod also while that is not ready: no validator becomes ready before it has reached its peers.
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: {
        clusterIP: "None",
        publishNotReadyAddresses: true,
        selector: { [OWN_LABEL]: name },
        ports: [
          { name: "p2p", port },
          { name: "rpc", port: rpcPort },
        ],
      },
    },
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: {
        replicas: 1,
        serviceName: name,
        selector: { matchLabels: { [OWN_LABEL]: name } },
        // Under the default, OrderedReady, a changed template replaces no pod that is not ready.
        podManagementPolicy: "Parallel",
        template: {
          metadata: { labels },
          spec: { ...podOf(placed, { name, image: imageOf(parts.peers) }), ...separationOf(placed.program, parts) },
        },
        volumeClaimTemplates: [
          {
            metadata: { name: "store" },
            spec: {
              accessModes: ["ReadWriteOnce"],
              resources: { requests: { storage: `${isArchive(placed, parts) ? ARCHIVE_VOLUME_GIB : VOLUME_GIB}Gi` } },
            },
          },
        ],
      },
    },
  ];
}

function podOf(placed: PlacedValidator, { name, image }: { readonly name: string; readonly image: string }): object {
  const { cluster, port, rpcPort } = placed;
  const sources = [{ configMap: { name: genesisName(cluster) } }, { configMap: { name } }];
  return {
    terminationGracePeriodSeconds: 30,
    securityContext: POD_SECURITY,
    // Two validators on one machine fail together.
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: "kubernetes.io/hostname",
        whenUnsatisfiable: "ScheduleAnyway",
        labelSelector: { matchLabels: { [LABEL]: groupName(placed) } },
      },
    ],
    containers: [
      {
        name: "validator",
        image,
        imagePullPolicy: "IfNotPresent",
        args: ["--config", `${SETTINGS}/config.json`, "--passphrase-file", `${SECRETS}/passphrase`],
        ports: [
          { name: "p2p", containerPort: port },
          { name: "rpc", containerPort: rpcPort },
        ],
        // There is no liveness or startup probe: a restart helps neither without a quorum nor on a full disk, and is forbidden after exit code 129.
        // The disruption budget counts ready pods, so a validator is ready only while it votes (Z20).
        readinessProbe: { httpGet: { path: placed.isFullNode ? "/ready" : "/voting", port: "rpc" }, timeoutSeconds: 5 },
        resources: { requests: { cpu: "500m", memory: "1Gi" } },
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

/** A program with a host of its own, and its node, share no machine with a validator or with the programs beside one. */
function separationOf(program: string | undefined, { validators, programs = [], programNodes = [] }: NetworkParts): object {
  const owner = programs.find(({ name }) => name === program)?.beside ?? program;
  if (!programNodes.some((node) => node.program === owner)) return {};
  const beside = programs.filter(({ node }) => node.program === undefined).map(({ name }) => `sealstone-${name}`);
  const matchExpressions = [{ key: OWN_LABEL, operator: "In", values: [...validators.map(serviceName), ...beside] }];
  const rule = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchExpressions } };
  return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [rule] } } };
}

/** A command of `sealstone` that keeps only a checkpoint (CL41). */
interface PodCommand {
  readonly name: string;
  readonly args: readonly string[];
  /** The files in SECRETS. */
  readonly secrets: Readonly<Record<string, string>>;
  readonly envFrom?: readonly unknown[];
  readonly ports?: readonly unknown[];
}

const urlOf = (placed: PlacedValidator): string => `http://${serviceName(placed)}:${placed.rpcPort}`;

function serviceCommand({ name, seed, nodes, argumentsOf }: PlacedService): PodCommand {
  return { name, args: argumentsOf({ nodes: nodes.map(urlOf), seedFile: `${SECRETS}/seed` }), secrets: { seed } };
}

function programCommand({ name, files, node, metricsPort, argumentsOf }: PlacedProgram): PodCommand {
  const envFrom = [{ secretRef: { name: `sealstone-${name}-environment`, optional: true } }];
  const args = argumentsOf({ folder: SECRETS, url: urlOf(node), listenHost: "0.0.0.0" });
  return {
    name,
    args,
    secrets: files,
    envFrom,
    ...(metricsPort !== undefined && { ports: [{ name: "metrics", containerPort: metricsPort }] }),
  };
}

function commandObjects({ name: own, secrets, ...command }: PodCommand, parts: NetworkParts): readonly unknown[] {
  const name = `sealstone-${own}`;
  const labels = { [OWN_LABEL]: name, ...((isClosed(parts) || parts.isPrivate === true) && RPC_LABELS) };
  const container = {
    name: own,
    image: imageOf(parts.peers),
    imagePullPolicy: "IfNotPresent",
    command: ["node", "scripts/sealstone.ts"],
    ...command,
    resources: { requests: { cpu: "100m", memory: "256Mi" } },
    env: [{ name: "XDG_STATE_HOME", value: STORE }],
    volumeMounts: [
      { name: "secrets", mountPath: SECRETS, readOnly: true },
      { name: "state", mountPath: STORE },
    ],
  };
  const volumes = [
    { name: "secrets", secret: { secretName: name, defaultMode: 0o440 } },
    { name: "state", persistentVolumeClaim: { claimName: name } },
  ];
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: `${PROGRAM_VOLUME_GIB}Gi` } } };
  const template = {
    metadata: { labels },
    spec: { securityContext: POD_SECURITY, containers: [container], volumes, ...separationOf(own, parts) },
  };
  // Two pods with one account would take each other's nonces.
  const spec = { replicas: 1, strategy: { type: "Recreate" }, selector: { matchLabels: labels }, template };
  return [
    { apiVersion: "v1", kind: "Secret", metadata: { name, labels: { ...labels } }, stringData: secrets },
    { apiVersion: "apps/v1", kind: "Deployment", metadata: { name, labels: { ...labels } }, spec },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, labels: { ...labels } }, spec: claim },
  ];
}
