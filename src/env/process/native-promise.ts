/**
 * The engine's own `Promise`. The build of the library uses it instead of the global one, which the host program can
 * replace with a class that behaves differently. Bluebird's `allSettled`, for example, has other results.
 */
const NativePromise = (async () => {})().constructor

export { NativePromise as Promise }
