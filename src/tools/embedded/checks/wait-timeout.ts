/** The default timeout of every wait, in ms. */
export const DEFAULT_WAIT_MS = 10_000
