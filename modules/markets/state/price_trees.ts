/** X6: prices at which orders wait, for all sides of all books in one pair of typed arrays. A tree has six steps of 5 bits each; a node says with one bit for each of its 32 children
 *  whether it is there. So finding the best price, or the next one, costs the same whatever the book holds. */

const STEP_BITS = 5;
const CHILDREN = 2 ** STEP_BITS;
const DEPTH = 6;
/** Shift of the first step; prices are below 2^30. */
const TOP_SHIFT = STEP_BITS * (DEPTH - 1);

export class PriceTrees {
  /** Node 0 is none. */
  #bits = new Uint32Array(64);
  /** Of the last step: what the owner keeps for a price, never 0. */
  #children = new Uint32Array(64 * CHILDREN);
  #count = 1;
  /** Nodes that are free, each naming the next in its first child. */
  #free = 0;
  readonly #path = new Uint32Array(DEPTH);

  /** An empty tree; returns its root. */
  create(): number {
    return this.#take();
  }

  /** 0: nothing waits at this price. */
  get(root: number, price: number): number {
    let node = root;
    for (let shift = TOP_SHIFT; shift >= 0; shift -= STEP_BITS) {
      node = this.#children[node * CHILDREN + ((price >>> shift) & (CHILDREN - 1))] as number;
      if (node === 0) return 0;
    }
    return node;
  }

  set(root: number, price: number, value: number): void {
    let node = root;
    for (let shift = TOP_SHIFT; shift > 0; shift -= STEP_BITS) {
      const at = (price >>> shift) & (CHILDREN - 1);
      let child = this.#children[node * CHILDREN + at] as number;
      if (child === 0) {
        child = this.#take();
        this.#put(node, at, child);
      }
      node = child;
    }
    this.#put(node, price & (CHILDREN - 1), value);
  }

  /** Removes a price that is there, and the nodes that only it needed. */
  remove(root: number, price: number): void {
    this.#walk(root, price);
    for (let step = DEPTH - 1; step >= 0; step--) {
      const node = this.#path[step] as number;
      const at = (price >>> (STEP_BITS * (DEPTH - 1 - step))) & (CHILDREN - 1);
      this.#children[node * CHILDREN + at] = 0;
      this.#bits[node] = (this.#bits[node] as number) & ~(1 << at);
      if (this.#bits[node] !== 0 || step === 0) return;
      this.#children[node * CHILDREN] = this.#free;
      this.#free = node;
    }
  }

  /** 0: the tree is empty. No order has the price 0. */
  lowest(root: number): number {
    return this.#bits[root] === 0 ? 0 : this.#descend({ node: root, price: 0, steps: DEPTH, isUp: true });
  }

  highest(root: number): number {
    return this.#bits[root] === 0 ? 0 : this.#descend({ node: root, price: 0, steps: DEPTH, isUp: false });
  }

  /** The next price above (`isUp`) or below one that is there; 0: there is none. */
  next(root: number, price: number, isUp: boolean): number {
    this.#walk(root, price);
    for (let step = DEPTH - 1; step >= 0; step--) {
      const node = this.#path[step] as number;
      const shift = STEP_BITS * (DEPTH - 1 - step);
      const at = (price >>> shift) & (CHILDREN - 1);
      const beyond = isUp ? ~((2 << at) - 1) : (1 << at) - 1;
      const bits = (this.#bits[node] as number) & beyond;
      if (bits === 0) continue;
      const found = isUp ? lowestBit(bits) : highestBit(bits);
      const prefix = (price >>> (shift + STEP_BITS)) * CHILDREN + found;
      if (step === DEPTH - 1) return prefix;
      return this.#descend({ node: this.#children[node * CHILDREN + found] as number, price: prefix, steps: DEPTH - 1 - step, isUp });
    }
    return 0;
  }

  /** From a node, the outermost price below it. `price`: the bits that lead to the node. */
  #descend(from: { readonly node: number; readonly price: number; readonly steps: number; readonly isUp: boolean }): number {
    let { node, price } = from;
    for (let step = 0; step < from.steps; step++) {
      const bits = this.#bits[node] as number;
      const at = from.isUp ? lowestBit(bits) : highestBit(bits);
      price = price * CHILDREN + at;
      node = this.#children[node * CHILDREN + at] as number;
    }
    return price;
  }

  #walk(root: number, price: number): void {
    let node = root;
    for (let step = 0; step < DEPTH; step++) {
      this.#path[step] = node;
      node = this.#children[node * CHILDREN + ((price >>> (TOP_SHIFT - step * STEP_BITS)) & (CHILDREN - 1))] as number;
    }
  }

  #put(node: number, at: number, child: number): void {
    this.#children[node * CHILDREN + at] = child;
    this.#bits[node] = (this.#bits[node] as number) | (1 << at);
  }

  #take(): number {
    const node = this.#free;
    if (node !== 0) {
      this.#free = this.#children[node * CHILDREN] as number;
      this.#children[node * CHILDREN] = 0;
      return node;
    }
    if (this.#count === this.#bits.length) {
      const [bits, children] = [this.#bits, this.#children];
      this.#bits = new Uint32Array(2 * bits.length);
      this.#bits.set(bits);
      this.#children = new Uint32Array(2 * children.length);
      this.#children.set(children);
    }
    return this.#count++;
  }
}

const lowestBit = (bits: number): number => 31 - Math.clz32(bits & -bits);
const highestBit = (bits: number): number => 31 - Math.clz32(bits);
