/** The models of Porcupine's published histories. */

/** A `:fail` of `:cas` in these logs saw another value, which is a result to check. */
export const withRefusals = (history) =>
  history.map((call) => (call.name === "cas" && call.outcome === "failed" ? { ...call, outcome: "ok", output: "refused" } : call));

export const register = {
  init: () => null,
  step(state, { name, input }) {
    if (name === "read") return { state, output: state };
    if (name === "write") return { state: input, output: input };
    return state === input[0] ? { state: input[1], output: input } : { state, output: "refused" };
  },
};

export const texts = {
  init: () => "",
  keyOf: ({ input }) => input.key,
  step(state, { name, input: { value } }) {
    if (name === "get") return { state, output: state };
    return { state: name === "put" ? value : state + value, output: value };
  },
};
