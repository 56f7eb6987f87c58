/** X6: the prices that have resting orders, for all sides of all books, in one pair of typed arrays. Each side is a radix tree with six
 *  levels of 5 bits, and each node has a bitmap of its 32 children. So finding the best or the next price takes constant time. */

const STEP_BITS = 5;
const CHILDREN = 2 ** STEP_BITS;
const DEPTH = 6;
/** The shift of the top level; prices are below 2^30. */
const TOP_SHIFT = STEP_BITS * (DEPTH - 1);

export class PriceTrees {
  /** Node 0 is none. */
  #bits = new Uint32Array(64);
  /** The children of each node. At the last level they are the values stored for the prices, which are never 0. */
  #children = new Uint32Array(64 * CHILDREN);
  #count = 1;
  /** The head of the free list. A free node's first child is the next free node. */
  #free = 0;
  readonly #path = new Uint32Array(DEPTH);

  /** Creates an empty tree and returns its root. */
  create(): number {
    return this.#take();
  }

  /** The value stored for a price; 0 if there is none. */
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

  /** The lowest price; 0 if the tree is empty. No order has the price 0. */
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

  /** Returns the lowest or highest price under a node. `price` holds the bits that lead to the node. */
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
      const bits = this.#bits;
      const children = this.#children;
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
