/** What `sealstone program build` compiles into every program (VM24): the allocator, and the checks of integer arithmetic. */

// The allocator hands out each byte once. A call's memory starts as zeros, so every block does, also after `sort` has freed its buffer.

/** Before each block stand its size, and for an object four more fields that the standard library reads. */
const SIZE_BYTES: usize = 4;
const OBJECT_BYTES: usize = 16;
const MEMORY_BYTES: usize = 1 << 20;

@lazy let used: usize = __heap_base;

@global @unsafe function __alloc(size: usize): usize {
  const start = (used + SIZE_BYTES + 15) & ~15;
  if (size > MEMORY_BYTES || start + size > MEMORY_BYTES) abort("the call's memory is full", null, 0, 0);
  store<usize>(start - SIZE_BYTES, size);
  used = start + size;
  return start;
}

@global @unsafe function __realloc(start: usize, size: usize): usize {
  const oldSize = load<usize>(start - SIZE_BYTES);
  if (size <= oldSize) return start;
  const moved = __alloc(max(size, min(2 * oldSize, MEMORY_BYTES / 8)));
  memory.copy(moved, start, oldSize);
  return moved;
}

@global @unsafe function __new(size: usize, id: u32): usize {
  const start = __alloc(OBJECT_BYTES + min(size, MEMORY_BYTES)) + OBJECT_BYTES;
  store<u32>(start - 8, id);
  store<usize>(start - 4, size);
  return start;
}

@global @unsafe function __renew(start: usize, size: usize): usize {
  const renewed = __new(size, load<u32>(start - 8));
  memory.copy(renewed, start, min(size, load<usize>(start - 4)));
  return renewed;
}

@global @unsafe @inline function __free(start: usize): void {}
@global @unsafe @inline function __link(parent: usize, child: usize, isOneOfMany: bool): void {}
@global @unsafe @inline function __visit(start: usize, cookie: u32): void {}

// The compiler calls these in place of the operators, with the type that it has found (commands/checked_arithmetic.ts).

function requireFit(fits: bool): void {
  if (!fits) abort("an integer does not fit its type", null, 0, 0);
}

@global function __checkedAdd<T>(left: T, right: T): T {
  const sum = <T>(left + right);
  requireFit(right < 0 ? sum < left : sum >= left);
  return sum;
}

@global function __checkedSub<T>(left: T, right: T): T {
  const difference = <T>(left - right);
  requireFit(right < 0 ? difference > left : difference <= left);
  return difference;
}

@global function __checkedMul<T>(left: T, right: T): T {
  if (isSigned<T>() && left == <T>-1) return __checkedSub<T>(0, right);
  const product = <T>(left * right);
  requireFit(left == 0 || product / left == right);
  return product;
}

@global function __checkedDiv<T>(left: T, right: T): T {
  return isSigned<T>() && right == <T>-1 ? __checkedSub<T>(0, left) : <T>(left / right);
}

@global function __checkedPow<T>(base: T, exponent: T): T {
  requireFit(exponent >= 0);
  if (exponent == 0) return 1;
  const root = __checkedPow<T>(base, exponent >> 1);
  const square = __checkedMul<T>(root, root);
  return exponent & 1 ? __checkedMul<T>(square, base) : square;
}

/** For the result of `-value`. Only 0 has a negation without a sign, and the lowest signed value has none. */
@global function __checkedNegation<T>(result: T): T {
  __checkedSub<T>(0, result);
  return result;
}

/** For the result of `abs`, and the signed side of a conversion that the source does not ask for. */
@global function __checkedSign<T>(value: T): T {
  requireFit(value >= 0);
  return value;
}
