/** Z3: which client address holds how much of a bounded resource, so that one address cannot keep the others out. An address may use
 *  all that is free, since a proxy is one address with many clients. */

const IPV6_GROUPS = 8;
const IPV6_NETWORK_GROUPS = 4;
const NONE: ReadonlySet<never> = new Set();

export class AddressShares<Holder> {
  readonly #addresses = new Map<Holder, string>();
  readonly #holders = new Map<string, Set<Holder>>();

  get size(): number {
    return this.#addresses.size;
  }

  /** The holders of the address that has the most, least recently used first. */
  get largest(): ReadonlySet<Holder> {
    let largest: ReadonlySet<Holder> = NONE;
    for (const holders of this.#holders.values()) if (holders.size > largest.size) largest = holders;
    return largest;
  }

  add(holder: Holder, address: string): void {
    this.#addresses.set(holder, address);
    this.#holders.set(address, (this.#holders.get(address) ?? new Set<Holder>()).add(holder));
  }

  /** Makes it the last of its address to be replaced. */
  noteUsed(holder: Holder): void {
    const holders = this.#holders.get(this.#addresses.get(holder) ?? "");
    if (holders?.delete(holder) === true) holders.add(holder);
  }

  delete(holder: Holder): void {
    const address = this.#addresses.get(holder);
    if (address === undefined) return;
    this.#addresses.delete(holder);
    const holders = this.#holders.get(address);
    holders?.delete(holder);
    if (holders?.size === 0) this.#holders.delete(address);
  }

  holdersOf(address: string): ReadonlySet<Holder> {
    return this.#holders.get(address) ?? NONE;
  }

  /** The holder that a newcomer from `address` may replace at the limit. Its address has at least two more, or the two addresses would
   *  replace each other for ever. */
  replaceableBy(address: string): Holder | undefined {
    const { largest } = this;
    return largest.size >= this.holdersOf(address).size + 2 ? largest.values().next().value : undefined;
  }
}

/** The address that an IP host counts as. That of an IPv6 host is its /64, since one client usually has all of it. */
export function addressOfHost(host: string): string {
  if (host.includes(".")) return host.slice(host.lastIndexOf(":") + 1);
  if (!host.includes(":")) return host;
  const [head = [], tail = []] = host.split("::").map((part) => part.split(":").filter((group) => group !== ""));
  const zeros = new Array<string>(Math.max(0, IPV6_GROUPS - head.length - tail.length)).fill("0");
  return [...head, ...zeros, ...tail].slice(0, IPV6_NETWORK_GROUPS).join(":");
}
