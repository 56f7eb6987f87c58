/** A reopened network listens where it did before, also if the configuration lets the system choose the port. */

const WILDCARDS = ["0.0.0.0", "::"];

/** Gives each address of `listen` with port 0 the port of the matching address in `before`. */
export function withKeptPorts(listen: readonly string[], before: readonly string[]): readonly string[] {
  const taken = new Set(listen.map((address) => partsOf(address).port));
  return listen.map((address) => {
    const own = partsOf(address);
    const fits = ({ kind, host, port }: typeof own): boolean =>
      kind === own.kind && (host === own.host || WILDCARDS.includes(own.host)) && !taken.has(port);
    const kept = own.port === "0" ? before.map(partsOf).find(fits) : undefined;
    if (kept === undefined) return address;
    taken.add(kept.port);
    return address.replace("/tcp/0", `/tcp/${kept.port}`);
  });
}

function partsOf(address: string): { readonly kind: string; readonly host: string; readonly port: string } {
  const [, family, host = "", , port = "", transport] = address.split("/");
  return { kind: `${family} ${transport === "ws"}`, host, port };
}
