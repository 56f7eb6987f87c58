/** The container image of a network. One with optional peers has a tag of its own, so that no host runs a cached image that lacks them. */

export const imageOf = (peers: readonly string[] = []): string =>
  peers.length === 0 ? "sealstone" : `sealstone:${peers.map((name) => name.replace("@", "").replace("/", "-")).join("_")}`;

/** Runs in a checkout. */
export function buildCommandOf(peers: readonly string[] = []): string {
  const argument = peers.length === 0 ? "" : ` --build-arg PEERS='${peers.join(" ")}'`;
  return `docker build -t ${imageOf(peers)}${argument} -f testnet/export/Dockerfile .`;
}

/** The first line of a YAML file that names an image with peers. */
export const imageCommentOf = (peers: readonly string[] = []): string =>
  peers.length === 0 ? "" : `# Build the image in a checkout of Sealstone: ${buildCommandOf(peers)}\n`;
