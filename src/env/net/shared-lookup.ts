import type { LookupFunction } from 'node:net'

type Callback = Parameters<LookupFunction>[2]

/**
 * Lets concurrent lookups of a host share one call. A lookup cannot be cancelled, and Node runs only a few at a
 * time. Without this, the retries to a host whose DNS query hangs would delay the connections to all others.
 */
export function shareLookups(lookup: LookupFunction): LookupFunction {
  const inFlight = new Map<string, Callback[]>()
  return (host, options, callback) => {
    const key = JSON.stringify([host, options])
    const existing = inFlight.get(key)
    if (existing !== undefined) return void existing.push(callback)
    const callbacks = [callback]
    let isComplete = false
    lookup(host, options, (...result) => {
      isComplete = true
      inFlight.delete(key)
      for (const each of callbacks) each(...result)
    })
    if (!isComplete) inFlight.set(key, callbacks)
  }
}
