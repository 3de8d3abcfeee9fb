// Helpers for tests that make requests fail with `route`.

/**
 * Lets requests that match `url` reach the server again. Use this instead of `unroute`: removing the last route turns interception
 * off, and a request that the page starts at that moment, such as a prefetch, never finishes.
 */
export const letThrough = (pageOrContext, url) => pageOrContext.route(url, (route) => route.continue());
