/** Gives an application a made-up gas counter. Its replica sees that after the next block (EL2). */

/** `present` returns the counter of the present state. The counter stands in for its own weights. */
export function useGasCounter(application, present): void {
  const { query } = application;
  const withTerms = (counter) => counter && Object.assign(counter, { terms: { weights: counter } });
  application.query = (name, ...rest) => (name === "gasCounter" ? withTerms(present()) : query(name, ...rest));
  application.gasCounterOf = ({ weights }) => weights;
}
