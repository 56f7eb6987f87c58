/** Makes the certified state lag behind the executed one for certain, as it does for a moment after each block. */

/** Until the test ends, each request of this process for a table's proof gets the response to the previous request for that entry. */
export function delayProofs(t) {
  const current = globalThis.fetch;
  const previous = new Map();
  t.teardown(() => Object.assign(globalThis, { fetch: current }));
  globalThis.fetch = async (url, init) => {
    const response = await current(url, init);
    if (!response.ok || !/\/v1\/modules\/.*\/proof/.test(String(url))) return response;
    const body = await response.text();
    const shown = previous.get(String(url)) ?? body;
    previous.set(String(url), body);
    return new Response(shown, { headers: response.headers });
  };
}
