/** TN45 in Kubernetes: who may connect to closed validators and to a private network, and the one address of their full nodes. */

import type { Ports } from "./placement.ts";

export const LABEL = "app.kubernetes.io/name";
/** Pods with this label reach the validators' peer port, such as builders and new members. */
const PEER_LABELS = { "sealstone/peer": "true" } as const;
/** Pods with this label reach the validators' RPC, such as reporters and Prometheus. */
export const RPC_LABELS = { "sealstone/rpc": "true" } as const;

/** `validators` and `fullNodes` are the values of LABEL on those pods. Validators dial their full nodes, which so need no rule. */
export function closedObjects(
  { validators, fullNodes }: { readonly validators: string; readonly fullNodes: string },
  { port, rpcPort }: Ports,
): readonly unknown[] {
  const ingress = [{ from: [pods({ [LABEL]: validators }), pods(PEER_LABELS)], ports: [{ protocol: "TCP", port }] }, rpcRule(rpcPort)];
  const ports = [
    { name: "p2p", port },
    { name: "rpc", port: rpcPort },
  ];
  return [
    policyOf(validators, ingress),
    { apiVersion: "v1", kind: "Service", metadata: { name: fullNodes }, spec: { selector: { [LABEL]: fullNodes }, ports } },
  ];
}

/** Whoever reaches the RPC of a private network reads its log. The nodes guard their peer port themselves, and other operators need it. */
export const privatePolicy = (group: string, { port, rpcPort }: Ports): unknown =>
  policyOf(group, [{ ports: [{ protocol: "TCP", port }] }, rpcRule(rpcPort)]);

const pods = (matchLabels: object) => ({ podSelector: { matchLabels: { ...matchLabels } } });
const rpcRule = (port: number) => ({ from: [pods(RPC_LABELS)], ports: [{ protocol: "TCP", port }] });

const policyOf = (group: string, ingress: readonly unknown[]): unknown => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name: group },
  spec: { ...pods({ [LABEL]: group }), policyTypes: ["Ingress"], ingress },
});
