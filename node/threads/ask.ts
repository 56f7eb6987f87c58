/** TH10: uses a stub's blocking method without blocking. On any other object these are plain calls, and make no promise. */

type Method = (...input: never[]) => unknown;

const questions = new WeakMap<Method, Method>();

/** Gives `ask` the question that stands for a blocking method. Returns the method. */
export function withQuestion<Blocking extends Method>(blocking: Blocking, question: (...input: unknown[]) => Promise<unknown>): Blocking {
  questions.set(blocking, question);
  return blocking;
}

export const isBlocking = <Name extends string>(object: Record<NoInfer<Name>, Method>, name: Name): boolean => questions.has(object[name]);

/** Like `object[name](...input)`. */
export function ask<Name extends string, Target extends Record<Name, Method>>(
  object: Target,
  name: Name,
  ...input: Parameters<Target[Name]>
): ReturnType<Target[Name]> | Promise<ReturnType<Target[Name]>> {
  return Reflect.apply(questions.get(object[name]) ?? object[name], object, input) as ReturnType<Target[Name]>;
}

/** Like `then`, but a value that is no promise is used at once. */
export function whenReady<Value, Result>(value: Value | Promise<Value>, use: (value: Value) => Result): Result | Promise<Result> {
  return value instanceof Promise ? value.then(use) : use(value);
}

/** Keeps at most `openMax` calls open. The others wait in order, and their callers bound their number. */
export function fewAtATime<Input extends unknown[], Result>(
  openMax: number,
  call: (...input: Input) => Promise<Result>,
): (...input: Input) => Promise<Result> {
  const latest: Promise<unknown>[] = [];
  return (...input) => {
    const earlier = latest.length < openMax ? undefined : latest.shift();
    const result = earlier?.then(() => call(...input)) ?? call(...input);
    latest.push(Promise.allSettled([result]).then(() => undefined));
    return result;
  };
}
