import type { Clock } from '../../src/env/time/clock.js'
import type { Exchange, Proceed } from '../../src/network/interceptor.js'
import { ApiKey } from '../../src/protocol/api-keys.js'
import type { FetchRequest } from '../../src/protocol/schema/fetch.js'
import { FetchTracker } from '../../src/tools/diagnostics/history/fetch-tracker.js'
import { FetchWatch } from '../../src/tools/diagnostics/watch/fetch-watch.js'

/** A FetchWatch without a broker. It feeds the trackers itself. */
export class StandaloneWatch extends FetchWatch {
  constructor(clock: Clock, topicName: (id: string) => string | undefined = () => undefined) {
    const trackers = new Map<object, FetchTracker>()
    const fetchesOf = (_: number, peer: object) => {
      if (!trackers.has(peer)) trackers.set(peer, new FetchTracker())
      return trackers.get(peer)!
    }
    super({ clock, topicName, fetchesOf })
  }

  override intercept(exchange: Exchange, proceed: Proceed) {
    const { context, request, nodeId } = exchange
    if (context.apiKey === ApiKey.Fetch) {
      this.options.fetchesOf(nodeId, context.peer).requested(request as FetchRequest, this.tracking)
    }
    return super.intercept(exchange, proceed)
  }
}
